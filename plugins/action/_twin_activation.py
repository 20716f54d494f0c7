# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _twin_activation: starts the workloads that a twin has held."""

from __future__ import annotations

from collections import Counter
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.obstacles import is_ready
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import ProcedureAction, refuse
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.reset_permission import how_to_confirm
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import plan, procedures, record

ARGUMENTS = {
    "confirm": {"type": "str", "required": True},
    "accept_incomplete": {"type": "bool", "required": True},
    "deadline": {"type": "int", "required": True},
}


class ActionModule(ProcedureAction):
    """It only uses the twin's API, so the other cluster and its backups may be gone."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        given, name = validated(self._task.args, ARGUMENTS), self.variable(task_vars, "plainkube_cluster_name")
        with self.api(task_vars) as api:
            known = record.read(api)
            refuse("The activation", list(plan.activation_refusals(name, known, given["accept_incomplete"])))
            kinds = Counter(thing["kind"] for thing in procedures.waiting(api))
            held = ", ".join(number_of(count, kind) for kind, count in kinds.items()) or "nothing"
            nodes = number_of(sum(map(is_ready, api.list(RESOURCES["Node"].path()))), "ready node")
            outlook = f"{name} would start {held} on {nodes}, from {known.words}. Volumes start empty."
            if self._task.check_mode:
                return {"changed": bool(kinds) or known.state != record.ACTIVE, "report": [outlook]}
            if given["confirm"] != name:
                advice = how_to_confirm(name, given["confirm"], "awx_job_id" in task_vars)
                raise Faults(f"{outlook} Make sure that {known.of} is switched off.", [advice])
            writer, unready = procedures.activate(api, known, given["deadline"])
        if faults := [*writer.problems, *unready]:
            raise Faults(f"{name} is active, but not everything runs. Correct this, and run this again.", faults)
        report = f"{name} is active, and its workloads are ready. They are from {known.words}."
        return {"changed": bool(writer.changes), "report": [report]}
