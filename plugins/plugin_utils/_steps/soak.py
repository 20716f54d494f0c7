# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waits until a host's units have run for some time without a fault."""

from __future__ import annotations

from functools import partial

from ...module_utils._lifecycle.host_checks import soak
from .._components.check_definitions import named_definitions
from .._procedures.task import Task
from .._run.steps import Result


def run(task: Task, *, units: list[str], checks: list[str], seconds: int, deadline: int = 120) -> Result:
    """Fail if a unit crashes within `seconds` of its start. deadline: until the checks must first pass."""
    definitions = named_definitions(None, checks, task.templar, task.variables)
    task.call(partial(soak, units, definitions, seconds, deadline))
    return {"changed": False}
