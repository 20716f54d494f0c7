# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Says which files on the controller an AWX job would lose."""

from __future__ import annotations

from .._procedures.task import Task
from .._run import jobs
from .._run.steps import Result


def run(task: Task, *, inputs: list[str]) -> Result:
    """Warn about the paths in these inputs of a role. Empty ones write nothing."""
    warnings = jobs.loss_warnings({name: task.variable(name) for name in inputs}, task.variables)
    return {"changed": False, "warnings": warnings}
