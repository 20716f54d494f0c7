# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads on a host what decides whether its node is Ready."""

from __future__ import annotations

from functools import partial

from ...module_utils._checks.health import failures_and_warnings
from ...module_utils._explain.node_io import facts
from .._components.check_definitions import named_definitions
from .._procedures.task import Task
from .._run.steps import Result

# A pod that has just started has no rules yet.
CHECK_SECONDS = 3


def run(task: Task, *, name: str, api_url: str, health_port: int, api_servers: list[str], checks: list[str]) -> Result:
    """Return the facts, with the flaws of these health checks. The key `unreadable` says which facts are missing."""
    definitions = named_definitions(None, checks, task.templar, task.variables)
    found, flawed = task.call(
        partial(facts, name, api_url, health_port, api_servers),
        partial(failures_and_warnings, definitions, CHECK_SECONDS),
    )
    return {"changed": False, "node": {**found, "flaws": {**flawed["warnings"], **flawed["failed"]}}}
