# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action service_info: runs the module with a route to the API."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._api.api_action import ApiModuleAction
from ..plugin_utils._api.cluster_api import NoRoute


class ActionModule(ApiModuleAction):
    MODULE = "service_info"
    _supports_async = True

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            return super().answer(task_vars)
        except NoRoute as error:
            return {"changed": False, "service": {}, "nodes": {}, "unreadable": [f"the API: {error}"]}
