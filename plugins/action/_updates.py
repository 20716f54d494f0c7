# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _updates: lists or installs a host's updates, and says whether it needs a reboot."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._host.installing_io import pending_updates, update
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.host_io import reboot_due
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"state": {"type": "str", "choices": ["listed", "installed"], "required": True}}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        installs, real = validated(self._task.args, ARGUMENTS)["state"] == "installed", not self._task.check_mode
        first = partial(update) if installs and real else partial(pending_updates, real)
        packages, reboot = self.call(task_vars, first, partial(reboot_due))
        return {"changed": installs and bool(packages), "packages": packages, "reboot": reboot}
