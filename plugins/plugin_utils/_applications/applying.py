# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies the objects of an application that is no release."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils._base.waiting import attempts
from ...module_utils._kubernetes.api import ApiError, Object, Request, title
from .._api import objects
from .._api.object_set import POLL_SECONDS
from . import plan, pruning, readiness
from .cluster import Cluster, Refusal, Refused
from .writing import ONLY_WHOLE


def require_schema(cluster: Cluster, things: Sequence[Object]) -> None:
    """Raise Refused if objects of built-in kinds have unknown fields or wrong types. Changes nothing."""
    checked = list(filter(plan.is_built_in, things))
    refusals = [
        Refusal(thing, ApiError(Request("patch", title(thing)), reason, status))
        for thing, (status, reason) in zip(
            checked, cluster.objects.in_parallel(cluster.objection, checked), strict=True
        )
        if status == 400 and not ONLY_WHOLE.search(reason) and "admission webhook" not in reason
    ]
    if refusals:
        raise Refused(refusals)


def apply(cluster: Cluster, step: Sequence[Object], leaving: Sequence[Object], deadline: int) -> None:
    """Apply objects, and wait for their pods. leaving: what will be pruned. Raises PlainkubeError."""
    if deadline:
        readiness.require_admission_of_new(cluster, step)
    things = _delete_old_jobs(cluster, step)
    refusals: list[Refusal] = []
    for phase in objects.in_phases(things):
        refusals += cluster.offer(phase)
        _require_hope(refusals, leaving)
    for last in attempts(deadline, POLL_SECONDS) if refusals else ():
        pruning.delete(cluster, [old for one in refusals for old in plan.predecessors(one.error.reason, leaving)])
        if cluster.check:
            cluster.outcome.created += [one.thing for one in refusals if not cluster.live(one.thing)]
            cluster.notes += [f"{title(thing)} cannot be compared yet: {error.reason}" for thing, error in refusals]
            return
        if not (refusals := cluster.offer([one.thing for one in refusals])):
            break
        _require_hope(refusals, ())
        if last:
            # A pod that does not start is the likely cause.
            readiness.wait(cluster, things, min(deadline, 1))
            raise Refused(refusals)
    readiness.wait(cluster, things, deadline)


def _require_hope(refusals: Sequence[Refusal], leaving: Sequence[Object]) -> None:
    """Raise Refused for what neither a running webhook nor the end of a predecessor would admit."""
    final = [
        one
        for one in refusals
        if not (plan.NO_WEBHOOK.search(one.error.reason) or plan.predecessors(one.error.reason, leaving))
    ]
    if final:
        raise Refused(final)


def _delete_old_jobs(cluster: Cluster, step: Sequence[Object]) -> list[Object]:
    """Delete the Jobs that must run again, and return what can be applied then."""
    things = list(step)
    for job in filter(plan.is_job, step):
        if (live := cluster.live(job)) and plan.must_run_again(job, live):
            cluster.api.delete(objects.identity(live), dry_run=cluster.check)
            if cluster.check:
                cluster.outcome.created.append(job)
                things.remove(job)
    return things
