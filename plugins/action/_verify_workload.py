# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _verify_workload: runs the module with a route to the API."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._api.api_action import ApiModuleAction


class ActionModule(ApiModuleAction):
    MODULE = "_verify_workload"
    _supports_async = True

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        # In check mode, the module does not use the API.
        if self._task.check_mode:
            return self.on_host(self.MODULE, self._task.args, task_vars)
        return super().answer(task_vars)
