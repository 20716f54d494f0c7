# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _reset_info: tells its module where components keep the certificates of CAs according to their records."""

from __future__ import annotations

from typing import Any

from ..module_utils._components.records import authority_files
from ..plugin_utils._run.base_action import BaseAction


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.on_host("_reset_info", {"authority_files": authority_files(), **self._task.args}, task_vars)
