# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action reset: tells its module what components leave on a host according to their records."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import cleanups
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.on_host("reset", {"leavings": cleanups(), **self._task.args}, task_vars)
