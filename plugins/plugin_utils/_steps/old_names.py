# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warns about the old name of a playbook or role, or about those of a role's inputs."""

from __future__ import annotations

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._old_names import variables
from ...module_utils._old_names.notice import notice
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.steps import Result


def run(task: Task, *, old: str | None = None, new: str | None = None, inputs_of: str | None = None) -> Result:
    """Return the warnings. Fails if an input of the role `inputs_of` has different values under its two names."""
    if bool(old) != bool(new):
        raise PlainkubeError("parameters are required together: old, new")
    role = inputs_of
    used = [name for name in variables.of_role(role) if name in task.variables] if role else []
    # Rendering fails for a value that refers to an undefined variable. The role would use its default instead.
    values = {name: task.variable(name) for name in used}
    for successor in map(variables.new_name, used):
        if successor in task.variables and not variables.is_fallback(task.variables[successor]):
            values[successor] = task.variable(successor)
    if faults := list(variables.conflicts({task.host: values})):
        raise Faults(f"The inputs of the role {role} contradict each other.", faults)
    named = [notice(old, new)] if old and new else []
    return {"changed": False, "warnings": [*named, *variables.warnings(used)]}
