# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies a chart's crds/, which Helm never updates, and which other charts or the cluster may have too."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Object, title
from .._api import objects
from .._api.objects import key
from . import fields
from .cluster import Cluster, Refused
from .record import Record
from .sources import Application

GATEWAY_API = ".gateway.networking.k8s.io"


def lost(live: Object, wanted: Object) -> list[str]:
    """Return the versions and fields that a CRD would no longer serve."""
    return sorted(set(_offered(live)) - set(_offered(wanted)))


def _offered(definition: Object) -> Iterator[str]:
    for version in (definition.get("spec") or {}).get("versions") or ():
        if version.get("served"):
            yield from _paths(version["name"], (version.get("schema") or {}).get("openAPIV3Schema"))


def _paths(path: str, schema: Any) -> Iterator[str]:
    yield path
    if isinstance(schema, dict):
        for name, inner in (schema.get("properties") or {}).items():
            yield from _paths(f"{path}.{name}", inner)
        for part in ("items", "additionalProperties"):
            yield from _paths(path, schema[part]) if part in schema else ()


class Definitions:
    """The rule for crds/: only the application that has last changed a CRD may take something away from it.

    owner_of: returns who else has a stored object, be it another application.
    """

    def __init__(self, cluster: Cluster, record: Record, owner_of: Callable[[Object], str]) -> None:
        self._cluster, self._record, self._owner_of = cluster, record, owner_of

    def apply(self, application: Application, things: Sequence[Object], is_only_user: Callable[[str], bool]) -> None:
        """Apply those that harm nobody. is_only_user: for CRDs that the record lacks. Raises PlainkubeError."""
        cluster, name, live = self._cluster, application["name"], self._cluster.existing(things)
        chosen = []
        for thing in things:
            if key(thing) in live and (reason := self._objection(application, live[key(thing)], thing, is_only_user)):
                cluster.notes.append(f"Application {name}: {title(thing)} from its crds/ was left out: {reason}.")
            else:
                chosen.append(thing)
        try:
            cluster.apply(chosen)
        except Refused as error:
            raise PlainkubeError(f"{error}\nIf it does not need its crds/, set skip_crds: true.") from error
        for kind, after in cluster.existing(chosen).items():
            if kind not in live or after.get("spec") != live[kind].get("spec"):
                self._record.definitions[after["metadata"]["name"]] = name
        self._record.save()

    def _objection(
        self, application: Application, live: Object, thing: Object, is_only_user: Callable[[str], bool]
    ) -> str:
        name = live["metadata"]["name"]
        if objects.cluster_set(live) or (name.endswith(GATEWAY_API) and self._has_own_gateways()):
            return "it belongs to the cluster itself"
        if application.get("take_over"):
            return ""
        if owner := self._owner_of(live):
            return f"it belongs to {owner}"
        if author := self._record.definitions.get(name):
            is_own = author == application["name"]
        else:
            is_own = is_only_user(name) and not any(map(_has_set_spec_by_hand, fields.entries(live)))
        if not is_own and (gone := lost(live, thing)):
            return f"the one in the cluster would lose {gone[0]}. To apply it anyway, set take_over: true"
        return ""

    def _has_own_gateways(self) -> bool:
        classes = self._cluster.listed(RESOURCES["GatewayClass"], objects.PART_OF)
        return any(map(objects.cluster_set, classes))


def _has_set_spec_by_hand(entry: Object) -> bool:
    return fields.is_by_hand(entry) and "f:spec" in entry.get("fieldsV1", {})
