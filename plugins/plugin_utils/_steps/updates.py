# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists or installs a host's updates, and says whether it needs a reboot or restarts of services."""

from __future__ import annotations

from functools import partial
from typing import Any, Literal

from ...module_utils._components.records import lasting_units
from ...module_utils._lifecycle import host_services
from ...module_utils._lifecycle.host_checks import reboot_due
from ...module_utils._packages.installing import pending_updates, update
from .._procedures.task import Task
from .._run.steps import Result


def run(task: Task, *, state: Literal["listed", "installed"]) -> Result:
    """Return the packages that have or had an update. Check mode uses the package lists that the host has."""
    installs, real = state == "installed", not task.check_mode
    first = partial(update) if installs and real else partial(pending_updates, real)
    calls: dict[str, partial[Any]] = {
        "packages": first,
        "reboot": partial(reboot_due),
        "outdated": partial(host_services.outdated, lasting_units()),
        "handed_over": partial(host_services.has_handed_over),
    }
    found = dict(zip(calls, task.call(*calls.values()), strict=True))
    return {"changed": installs and bool(found["packages"]), **found}
