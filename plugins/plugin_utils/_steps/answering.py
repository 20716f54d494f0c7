# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds out whether a host answers."""

from __future__ import annotations

from .._procedures.task import Task
from .._run.silent_hosts import require_answer
from .._run.steps import Result


def run(task: Task) -> Result:
    """Make the host unreachable unless it answers. For playbooks that only read."""
    require_answer(task.host, task.connection, task.variables)
    return {"changed": False}
