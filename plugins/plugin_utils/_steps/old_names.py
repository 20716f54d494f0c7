# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refuses removed inputs in the roles that run without the validation of the inventory."""

from __future__ import annotations

from .._inputs import old_names
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.steps import Result


def run(task: Task, *, foreign: list[str]) -> Result:
    """Fail if a removed input is set. foreign: the names and patterns of other software's variables."""
    if faults := list(old_names.faults({task.host: task.variables}, foreign)):
        raise Faults("Some variables were removed from plainkube.cluster; nothing was changed.", faults)
    return {"changed": False}
