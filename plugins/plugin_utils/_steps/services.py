# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restarts the outdated services of a host, and moves its shared addresses away and back."""

from __future__ import annotations

from functools import partial

from ...module_utils._components.records import address_units, lasting_units
from ...module_utils._lifecycle import host_services
from .._procedures.task import Task
from .._run.steps import Result


def in_check_mode(task: Task) -> Result:
    """Do nothing. The plan has the dry run."""
    return {"changed": False}


def restart(task: Task) -> Result:
    """Restart our services that still use files that an update has replaced."""
    [units] = task.call(partial(host_services.restart_outdated, lasting_units()))
    return {"changed": bool(units), "units": units}


def hand_over(task: Task) -> Result:
    """Let the other hosts take the shared addresses."""
    [units] = task.call(partial(host_services.hand_over, address_units()))
    return {"changed": bool(units)}


def take_back(task: Task) -> Result:
    """Let this host hold shared addresses again."""
    [units] = task.call(partial(host_services.take_back))
    return {"changed": bool(units)}
