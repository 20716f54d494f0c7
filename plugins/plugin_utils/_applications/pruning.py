# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deletes objects that have left their application, unless that could lose data."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Object, title
from .._api import objects
from .._api.object_set import POLL_SECONDS
from . import plan
from .cluster import Cluster
from .stored_data import StoredData

FINALIZER_SECONDS = 300


def deletable(
    cluster: Cluster, things: Sequence[Object], kept: Mapping[objects.Key, str], owner_of: Callable[[Object], str]
) -> list[Object]:
    """Return those of these stored objects that may be deleted, and note why the others stay."""
    owners = {objects.key(thing): owner for thing in things if (owner := owner_of(thing))}
    reasons = {name: f"{reason}. Delete it with kubectl" for name, reason in kept.items()}
    reasons |= {name: f"it belongs to {owner}" for name, owner in owners.items()}
    notes = [
        f"{title(thing)} is in no application, but stays: {reasons[objects.key(thing)]}."
        for thing in things
        if objects.key(thing) in reasons and thing["kind"] not in objects.SHARED
    ]
    cluster.notes += [note for note in notes if note not in cluster.notes]
    return [thing for thing in things if objects.key(thing) not in reasons]


def harmless(cluster: Cluster, things: Sequence[Object], owner_of: Callable[[Object], str]) -> list[Object]:
    """Like deletable(), without what needs a backup first. That is left to the end of a run."""
    data = StoredData(cluster)
    found = deletable(cluster, things, data.reasons_to_keep(things), owner_of)
    return [thing for thing in found if not data.needs_backup(thing)]


def delete_custom(cluster: Cluster, things: Sequence[Object]) -> None:
    """Delete the custom resources among these, and wait for their finalizers, which need their operator."""
    custom = [thing for thing in things if not plan.is_built_in(thing)]
    _delete(cluster, custom)
    if not cluster.check and (left := wait_for(lambda: _left(cluster, custom), FINALIZER_SECONDS, POLL_SECONDS)):
        raise PlainkubeError(
            f"{title(left[0])} still waits for {', '.join(left[0]['metadata'].get('finalizers', ()))} after "
            f"{FINALIZER_SECONDS} s, so nothing more was deleted. Look at the log of its operator, and run this again."
        )


def _left(cluster: Cluster, things: Sequence[Object]) -> list[Object]:
    return [live for live in cluster.existing(things).values() if "deletionTimestamp" in live["metadata"]]


def delete(cluster: Cluster, things: Sequence[Object]) -> None:
    """Delete stored objects, each before what it needs. Raises PlainkubeError."""
    delete_custom(cluster, things)
    for phase in reversed(objects.in_phases(filter(plan.is_built_in, things))):
        _delete(cluster, phase)


def _delete(cluster: Cluster, things: Iterable[Object]) -> None:
    done = {thing["metadata"].get("uid") for thing in cluster.outcome.removed}
    for thing in things:
        if "deletionTimestamp" not in thing["metadata"] and thing["metadata"]["uid"] not in done:
            cluster.api.delete(objects.identity(thing), cluster.check, path=cluster.path(thing))
            cluster.outcome.removed.append(thing)
