# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists or installs a host's updates, and says whether it needs a reboot."""

from __future__ import annotations

from functools import partial
from typing import Literal

from ansible_collections.plainkube.cluster.plugins.module_utils._host.installing_io import pending_updates, update
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.host_io import reboot_due
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Result


def run(task: Task, *, state: Literal["listed", "installed"]) -> Result:
    """Return the packages that have or had an update. Check mode uses the package lists that the host has."""
    installs, real = state == "installed", not task.check_mode
    first = partial(update) if installs and real else partial(pending_updates, real)
    packages, reboot = task.call(first, partial(reboot_due))
    return {"changed": installs and bool(packages), "packages": packages, "reboot": reboot}
