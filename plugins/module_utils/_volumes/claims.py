# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The claims of the class local, where their data is, and whether it is backed up. Pure functions on API objects."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from .._base.plain_text import duration
from .._etcd_backup.stored import parse_moment
from .._kubernetes.metadata import controller_of

Object = Mapping[str, Any]

CLASS = "local"
HOSTNAME = "kubernetes.io/hostname"
# On a claim.
SKIP = "backup.plainkube.io/skip"
# On a volume: the nodes whose repositories may have older backups of its claim.
FORMER_NODES = "plainkube.io/former-nodes"
# The label of the policies that keep pods away during a move or restore, and their annotation with its journal.
JOURNAL = "plainkube.io/volume-switch"
# The report on a claim that its node has not seen yet.
UNSEEN: Object = {"last_run": 0, "last_success": 0, "ok": False, "reason": "", "trial": ""}


class Volume(NamedTuple):
    """A claim that is or was bound. Without a PersistentVolume on one node, node and path are empty.

    claim: namespace/name. name: of the PersistentVolume. since: when that was created. nodes: its node and its former
    ones. owner: the kind of the claim's controller. skipped: it needs no backup.
    """

    claim: str
    uid: str
    name: str
    node: str
    path: str
    since: float
    nodes: list[str]
    owner: str
    skipped: bool
    capacity: str
    modes: list[str]


class State(NamedTuple):
    """The backups of a claim. age: in seconds, None without a good backup. fault: empty if all is well."""

    claim: str
    node: str
    age: float | None
    fault: str
    said: str


def title(thing: Object) -> str:
    """Return namespace/name."""
    return f"{thing['metadata']['namespace']}/{thing['metadata']['name']}"


def notes_of(thing: Object) -> dict[str, str]:
    """Return the annotations of an object."""
    return dict(thing.get("metadata", {}).get("annotations") or {})


def place_of(volume: Object) -> tuple[str, str]:
    """Return node and directory of a PersistentVolume, empty if it is not a directory of one node."""
    spec = volume.get("spec", {})
    terms = spec.get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms", ())
    rules = [rule for term in terms for rule in term.get("matchExpressions", ()) if rule["key"] == HOSTNAME]
    nodes = [node for rule in rules if rule["operator"] == "In" for node in rule["values"]]
    path = (spec.get("local") or spec.get("hostPath") or {}).get("path", "")
    return (nodes[0], path) if path and len(nodes) == 1 else ("", "")


def former_nodes(volume: Object) -> list[str]:
    """Return the node of a PersistentVolume, and those that had its data before."""
    return list(dict.fromkeys(filter(None, [place_of(volume)[0], *notes_of(volume).get(FORMER_NODES, "").split()])))


def volumes_among(claims: Iterable[Object], volumes: Iterable[Object]) -> list[Volume]:
    """Return the claims of the class that have been given a volume, by name."""
    by_name, found = {volume["metadata"]["name"]: volume for volume in volumes}, []
    for claim in claims:
        spec, uid = claim["spec"], claim["metadata"]["uid"]
        volume = by_name.get(spec.get("volumeName"), {})
        # A claim can name any volume, also that of another namespace.
        if volume.get("spec", {}).get("claimRef", {}).get("uid") != uid:
            volume = {}
        was_bound = volume or claim.get("status", {}).get("phase") in ("Bound", "Lost")
        if not was_bound or volume.get("spec", spec).get("storageClassName") != CLASS:
            continue
        owner, (node, path) = (controller_of(claim["metadata"]) or {}).get("kind", ""), place_of(volume)
        found.append(
            Volume(
                claim=title(claim),
                uid=uid,
                name=spec["volumeName"],
                node=node,
                path=path,
                since=parse_moment((volume or claim)["metadata"]["creationTimestamp"]).timestamp(),
                nodes=former_nodes(volume),
                owner=owner,
                # An ephemeral volume ends with its pod.
                skipped=owner == "Pod" or notes_of(claim).get(SKIP) == "true",
                capacity=(volume["spec"]["capacity"] if volume else spec["resources"]["requests"])["storage"],
                modes=list(volume.get("spec", spec)["accessModes"]),
            )
        )
    return sorted(found)


def states(volumes: Iterable[Volume], reports: Mapping[str, Object], now: float, hours: float) -> list[State]:
    """Return the age of the last good backup of each claim that needs one, and what is wrong.

    reports: what node_backups.report() has returned, by node. A node without one has not answered.
    """
    found = []
    for volume in (volume for volume in volumes if not volume.skipped):
        report = reports[volume.node].get(volume.uid, UNSEEN) if volume.node in reports else None
        age = max(0.0, now - report["last_success"]) if report and report["last_success"] else None
        fault = _fault(volume, report, now - volume.since if age is None else age, hours)
        found.append(State(volume.claim, volume.node, age, fault, report["reason"] if report else ""))
    return found


def _fault(volume: Volume, report: Object | None, waiting: float, hours: float) -> str:
    if not volume.node:
        return f"its volume {volume.name} is missing, or is no directory of one node"
    if report is None:
        return f"its backups are unknown, because {volume.node} has not answered"
    if report["last_run"] and not report["ok"]:
        return f"its last backup has failed: {report['reason']}"
    if report["trial"]:
        return f"its last restore on trial has failed: {report['trial']}"
    if waiting <= hours * 3600:
        return ""
    return f"its last backup is {duration(waiting)} old" if report["last_success"] else "it has never been backed up"
