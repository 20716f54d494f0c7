# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Starts the workloads that a twin has held."""

from __future__ import annotations

from collections import Counter

from ...module_utils._base.plain_text import number_of
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle.obstacles import is_ready
from .._components.reset_permission import how_to_confirm
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.steps import Result
from .._twin import plan, procedures, record


def run(task: Task, *, cluster_name: str, confirm: str, accept_incomplete: bool, deadline: int) -> Result:
    """Activate the twin. It only uses the twin's API, so the other cluster and its backups may be gone."""
    with task.api() as api:
        known = record.read(api)
        refuse("The activation", list(plan.activation_refusals(cluster_name, known, accept_incomplete)))
        things = procedures.waiting(api)
        kinds = Counter(thing["kind"] for thing in things)
        held = ", ".join(number_of(count, kind) for kind, count in kinds.items()) or "nothing"
        nodes = number_of(sum(map(is_ready, api.list(RESOURCES["Node"].path()))), "ready node")
        outlook = f"{cluster_name} would start {held} on {nodes}, from {known.words}. Volumes start empty."
        if task.check_mode:
            return {"changed": bool(kinds) or known.state != record.ACTIVE, "report": [outlook]}
        if confirm != cluster_name:
            advice = how_to_confirm(cluster_name, confirm, "awx_job_id" in task.variables)
            raise Faults(f"{outlook} Make sure that {known.of} is switched off.", [advice])
        writer, unready = procedures.activate(api, known, things, deadline)
    if faults := [*writer.problems, *unready]:
        raise Faults(f"{cluster_name} is active, but not everything runs. Correct this, and run this again.", faults)
    report = f"{cluster_name} is active, and its workloads are ready. They are from {known.words}."
    return {"changed": bool(writer.changes), "report": [report]}
