# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What applications share: namespaces with their Pod Security levels, and CRDs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Api, Conflict, Object, title
from .._api import objects
from . import fields
from .cluster import Cluster
from .sources import Application

LEVEL = "pod-security.kubernetes.io/enforce"
# With its own manager, the label comes and goes without a change to the others.
MANAGER = "plainkube-pod-security"


def named(name: str, level: str = "") -> Object:
    """Return a namespace."""
    labels = {"labels": {LEVEL: level}} if level else {}
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, **labels}}


def levels(applications: Sequence[Application]) -> dict[str, str]:
    """Return the level of each namespace for which an application names one."""
    return {one["namespace"]: one["pod_security"] for one in applications if one.get("pod_security")}


def shared(things: Iterable[Object]) -> dict[objects.Key, Object]:
    """Return one form of each shared object: the last of a CRD, and else all labels. Raises PlainkubeError."""
    found: dict[objects.Key, Object] = {}
    for thing in (thing for thing in things if thing["kind"] in objects.SHARED):
        earlier = {} if thing["kind"] == "CustomResourceDefinition" else found.get(objects.key(thing), {})
        if earlier and len({_level(earlier), _level(thing)} - {""}) > 1:
            raise PlainkubeError(
                f"{title(thing)} is given two Pod Security levels, {_level(earlier)} and {_level(thing)}. Choose one."
            )
        found[objects.key(thing)] = fields.merged(earlier, fields.without_nulls(thing)) if earlier else thing
    return found


def _level(namespace: Object) -> str:
    return str((namespace["metadata"].get("labels") or {}).get(LEVEL, ""))


def level_in(api: Api, name: str) -> str:
    """Return the level that a namespace has now, or nothing if it has the cluster's default."""
    return _level(api.get(RESOURCES["Namespace"].path(name=name)) or named(name))


def set_level(cluster: Cluster, name: str, level: str) -> None:
    """Label a namespace that exists. Without a level, remove the label that this has set. Raises PlainkubeError."""
    if live := cluster.live(named(name)):
        try:
            after, _word = cluster.api.apply(named(name, level), MANAGER, dry_run=cluster.check, live=live)
        except Conflict as error:
            raise PlainkubeError(
                f"pod_security is {level}, but {' and '.join(error.managers)} has set the namespace {name} to "
                f"{_level(live)}. Change it there, or run: kubectl label namespace {name} {LEVEL}-"
            ) from None
        cluster.note_change(live, after)


def leave_level(cluster: Cluster, name: str) -> None:
    """Keep the level of a namespace for good, because an application that runs there is let go."""

    def successor(entry: Object) -> str:
        return f"{MANAGER}-unmanaged" if entry.get("manager") == MANAGER else ""

    if not cluster.check and (live := cluster.live(named(name))) and any(map(successor, fields.entries(live))):
        cluster.update(live, lambda now: fields.renamed(now, successor))


def remove_other_levels(cluster: Cluster, wanted: Mapping[str, str]) -> None:
    """Remove the levels that no application names any more."""
    for live in cluster.api.list_metadata(RESOURCES["Namespace"].path(), labelSelector=LEVEL):
        name = live["metadata"]["name"]
        if name not in wanted and any(entry.get("manager") == MANAGER for entry in fields.entries(live)):
            set_level(cluster, name, "")
