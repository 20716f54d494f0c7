# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _old_names: warns about the old name of a playbook or role, or about those of a role's inputs."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._old_names import variables
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names.notice import notice
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction, Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"old": {"type": "str"}, "new": {"type": "str"}, "inputs_of": {"type": "str"}}


class ActionModule(BaseAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS, required_together=[("old", "new")])
        role = arguments["inputs_of"]
        used = [name for name in variables.of_role(role) if name in task_vars] if role else []
        # Rendering fails for a value that refers to an undefined variable. The role would use its default instead.
        values = {name: self._templar.template(task_vars[name]) for name in used}
        for new in map(variables.new_name, used):
            if new in task_vars and not variables.is_fallback(task_vars[new]):
                values[new] = self._templar.template(task_vars[new])
        if faults := list(variables.conflicts({task_vars["inventory_hostname"]: values})):
            raise Faults(f"The inputs of the role {role} contradict each other.", faults)
        named = [notice(arguments["old"], arguments["new"])] if arguments["old"] else []
        return {"changed": False, "warnings": [*named, *variables.warnings(used)]}
