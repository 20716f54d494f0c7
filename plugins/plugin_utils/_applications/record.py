# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a cluster remembers of its applications, to find them when they have left the inventory."""

from __future__ import annotations

import json
from typing import NamedTuple

from ...module_utils._kubernetes.api import RESOURCES, Api, Object, Resource, path_of
from .._api.objects import FIELD_MANAGER

RECORD: Object = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "plainkube-applications", "namespace": "kube-system"},
}


class Unfinished(NamedTuple):
    """A change of a release whose pods no run has seen ready. previous: the revision before it, or 0."""

    previous: int
    is_compared: bool


class Record:
    """kinds: those that applications have had. Without them, every kind in the cluster would have to be searched.

    releases: for each namespace/name, in order, the cluster whose inventory has listed it. A twin has another's.
    unfinished: by namespace/name. leaving: by UID, what has left a release and is still to be deleted.
    definitions: for each CRD from a chart's crds/, the application that has last changed it.
    kept: by UID, the claims and Secrets that have outlived their application, so that delete_data still finds them.
    """

    def __init__(self, api: Api, read_only: bool) -> None:
        self._api, self._read_only = api, read_only
        data = (api.get(path_of(RECORD)) or {}).get("data") or {}
        kinds = json.loads(data.get("kinds", "{}"))
        self.kinds = {kind: Resource(kind.rpartition("/")[0], *rest) for kind, rest in kinds.items()}
        self.releases: dict[str, str] = json.loads(data.get("releases", "{}"))
        self.unfinished = {name: Unfinished(*one) for name, one in json.loads(data.get("unfinished", "{}")).items()}
        self.leaving: dict[str, Object] = json.loads(data.get("leaving", "{}"))
        self.kept: dict[str, Object] = json.loads(data.get("kept", "{}"))
        self.definitions: dict[str, str] = json.loads(data.get("definitions", "{}"))
        self.cluster: str = (api.get(RESOURCES["Namespace"].path(name="kube-system")) or {})["metadata"]["uid"]
        self._saved = self._data()

    def _data(self) -> dict[str, str]:
        kinds = {kind: [resource.plural, resource.namespaced] for kind, resource in sorted(self.kinds.items())}
        more = {
            "unfinished": self.unfinished,
            "leaving": self.leaving,
            "definitions": self.definitions,
            "kept": self.kept,
        }
        parts = {"kinds": kinds, "releases": self.releases, **{name: one for name, one in more.items() if one}}
        return {name: json.dumps(part) for name, part in parts.items()}

    def save(self) -> None:
        """Store it, if it has changed. Raises ApiError."""
        if not self._read_only and self._data() != self._saved:
            self._saved = self._data()
            self._api.apply({**RECORD, "data": self._saved}, FIELD_MANAGER, force=True)


def kind_of(thing: Object) -> str:
    """Return an object's key in kinds."""
    return f"{thing['apiVersion']}/{thing['kind']}"


def object_of(kind: str) -> Object:
    """Return the apiVersion and kind of a key in kinds."""
    api_version, _slash, name = kind.rpartition("/")
    return {"apiVersion": api_version, "kind": name}
