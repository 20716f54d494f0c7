# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a refresh writes and deletes, and when a refresh or an activation is refused."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field

from ...module_utils._kubernetes.api import Object, title
from .._api import objects
from .._api.objects import Key, key
from .._api.owners import claims_by_owner
from . import holding, portable, record
from .portable import COPY, MANAGER, cleaned, without_managers
from .record import Record

HOME: Object = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": portable.NAMESPACE}}
# The cluster has objects of its own in them.
NEVER_DELETED = ("Namespace default", "Namespace kube-*", "Namespace plainkube-*")


@dataclass
class Plan:
    """steps: objects to write, each step before the next. kept: what stays different from the backup, and why."""

    steps: list[list[Object]] = field(default_factory=list)
    unwanted: list[Object] = field(default_factory=list)
    # Deleted last, when they own nothing any more.
    now_held: list[Object] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)


def is_copy(thing: Object) -> bool:
    """Return whether a refresh has written an object. Others inherit its label, such as a Service's endpoints."""
    return portable.labels(thing).get(COPY) == portable.digest(thing)


def may_replace(thing: Object) -> bool:
    """Return whether a refresh may write over an object: its own copy, or one that is only a name."""
    return is_copy(thing) or portable.is_bare(cleaned(thing))


def has_data(thing: Object) -> bool:
    """Return whether this is a claim with a volume."""
    return portable.is_a(thing, "", "PersistentVolumeClaim") and thing.get("status", {}).get("phase") != "Pending"


def plan(wanted: dict[Key, Object], things: Sequence[Object], unknown: Collection[str] = ()) -> Plan:
    """Return how a twin with these objects becomes a copy. unknown: kinds that the backup may have too."""
    live = {key(thing): thing for thing in things}
    unconverted = holding.unconverted(wanted)
    releases = {_release_of(thing) for thing in things if not is_copy(thing)} - {None}
    # Helm would take revisions of the other cluster for those of the twin's own release, such as its pod network.
    wanted = {
        name: _free_of(unconverted, thing) for name, thing in wanted.items() if _release_of(thing) not in releases
    }
    own = {name for name in wanted if name in live and not may_replace(live[name])}
    found = Plan()
    found.kept = [
        f"{title(live[name])} is the twin's own, and differs."
        for name in sorted(own)
        if without_managers(cleaned(live[name])) != without_managers(wanted[name])
    ]
    copies = {name: holding.held(thing, name in unconverted) for name, thing in wanted.items() if name not in own}
    steps: dict[tuple[bool, bool, int], list[Object]] = {}
    for name, thing in {key(HOME): HOME, **copies}.items():
        if key(thing) not in live or not _is_current(live[key(thing)], thing):
            # Kubernetes deletes a token whose account does not exist yet.
            step = (thing["kind"] not in objects.FIRST, portable.is_token(thing), _depth(name, wanted))
            steps.setdefault(step, []).append(thing)
    found.steps = [steps[step] for step in sorted(steps)]
    needed = {key(HOME), *map(key, copies.values())}
    gone = {
        name: thing
        for name, thing in live.items()
        if is_copy(thing) and name not in needed and "deletionTimestamp" not in thing["metadata"]
        if holding.released(thing)["kind"] not in unknown and not portable.matches(title(thing), NEVER_DELETED)
    }
    staying = [live[name] for name in portable.selected(things) if name not in gone] + list(filter(has_data, things))
    by_uid = {thing["metadata"]["uid"]: thing for thing in things}
    claims = claims_by_owner(filter(has_data, things), lambda reference, _namespace: by_uid.get(reference["uid"]))
    for thing in gone.values():
        if reason := _reason_to_keep(thing, staying, claims):
            found.kept.append(f"{title(thing)} is not in the backup, but stays: {reason}.")
        else:
            (found.now_held if key(thing) in unconverted else found.unwanted).append(thing)
    return found


def _release_of(thing: Object) -> tuple[str, str] | None:
    is_revision = portable.is_a(thing, "", "Secret") and portable.labels(thing).get("owner") == "helm"
    return (key(thing)[2], portable.labels(thing).get("name", "")) if is_revision else None


def _free_of(absent: Collection[Key], thing: Object) -> Object:
    """Return an object without its references to these owners."""
    names = {(kind, name) for _group, kind, namespace, name in absent if namespace in ("", key(thing)[2])}
    metadata = dict(thing["metadata"])
    if owners := [one for one in metadata.pop("ownerReferences", ()) if (one["kind"], one["name"]) not in names]:
        metadata["ownerReferences"] = owners
    return {**thing, "metadata": metadata}


def _is_current(live: Object, wanted: Object) -> bool:
    # The managers are written in a second request, which a killed run may not have sent.
    writers = {entry.get("manager") for entry in live["metadata"].get("managedFields") or ()}
    has_managers = MANAGER not in writers or not portable.managers(wanted)
    return is_copy(live) and has_managers and without_managers(cleaned(live)) == without_managers(wanted)


def _depth(name: Key, wanted: dict[Key, Object], below: tuple[Key, ...] = ()) -> int:
    """Return the length of the longest chain of owners above an object."""
    owners = portable.owners(wanted[name], wanted) if name in wanted else []
    return max((1 + _depth(owner, wanted, (*below, name)) for owner in owners if owner not in below), default=0)


def _reason_to_keep(thing: Object, staying: Sequence[Object], claims: dict[str, Object]) -> str:
    if has_data(thing):
        return "it has a volume"
    if claim := claims.get(thing["metadata"]["uid"]):
        return f"{title(claim)} would be deleted with it"
    defined = portable.defined_by(thing) if thing["kind"] == "CustomResourceDefinition" else None
    for other in staying:
        if portable.namespace_of(other) == key(thing) or key(other)[:2] == defined:
            return f"{title(other)} would be deleted with it"
    return ""


def cluster_refusals(name: str, known: Record, pods: Sequence[Object], running: Sequence[str]) -> Iterator[str]:
    """Yield why a cluster must not be refreshed. running: the namespaces in which a twin may have pods."""
    used = sorted({pod["metadata"]["namespace"] for pod in pods})
    if known.state == record.ACTIVE:
        yield (
            f"{name} was activated, so its objects are newer than any backup of {known.of}. To get a twin again, reset "
            "it or use other hosts."
        )
    elif foreign := [namespace for namespace in used if not holding.may_run(namespace, running)]:
        yield (
            f"{name} has pods in {', '.join(foreign)}, so it is in use. Check that this is the twin's inventory. If a "
            "twin needs these pods, as for its pod network, list their namespaces in twin_running_namespaces."
        )


def uid_among(things: Sequence[Object]) -> str:
    """Return the UID of kube-system, which identifies a cluster."""
    return next(str(thing["metadata"]["uid"]) for thing in things if title(thing) == "Namespace kube-system")


def backup_refusals(source: Object, new: Record, known: Record, own_uid: str, is_chosen: bool) -> Iterator[str]:
    """Yield why a backup must not be copied. is_chosen: whether the user has named it by its ID."""
    if new.uid == own_uid:
        yield f"The {new.words}, is of this very cluster, or of the one that it was restored from."
    elif (theirs := record.among(source["things"])).state in (record.HELD, record.INCOMPLETE):
        yield f"{new.of} is itself a twin of {theirs.of}, and was not activated. The direction is wrong."
    elif known.uid not in ("", new.uid) and not is_chosen:
        yield (
            f"The {new.words}, is of another cluster than the one that was copied so far. If that is intended, add "
            f"-e twin_snapshot={new.backup}."
        )


def version_refusals(kubelets: Sequence[str], own: str) -> Iterator[str]:
    """Yield a refusal if the twin's API server is older than the other cluster: it would drop unknown fields."""
    if (newest := max(kubelets, key=_minor, default=own)) and _minor(newest) > _minor(own):
        yield f"The backup is of Kubernetes {newest}, but the twin runs {own}. Upgrade the twin first."


def _minor(version: str) -> tuple[int, ...]:
    return tuple(map(int, re.findall(r"\d+", version)[:2]))


def activation_refusals(name: str, known: Record, accept_incomplete: bool) -> Iterator[str]:
    """Yield why a cluster cannot be activated."""
    if not known.state:
        yield f"{name} is no twin, or was never refreshed. Check the inventory, and run plainkube.cluster.refresh_twin."
    elif known.state == record.INCOMPLETE and not accept_incomplete:
        yield (
            "The last refresh is still running, or has not copied everything. Run plainkube.cluster.refresh_twin "
            "again, which only needs the backups. To start with what the twin has, add -e twin_accept_incomplete=true."
        )
