# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _claim: claims a host for this run, in playbooks that change a cluster without the module component."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible import constants as C
from ansible_collections.plainkube.cluster.plugins.module_utils._host.runs_io import enter, latest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import this_run
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"step": {"type": "str", "choices": ["read", "take"], "required": True}}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        folder, host = C.DEFAULT_LOCAL_TMP, task_vars["inventory_hostname"]
        if validated(self._task.args, ARGUMENTS)["step"] == "read":
            this_run.has_seen(folder, host, *self.call(task_vars, partial(latest)))
            return {"changed": False}
        if self._task.check_mode:
            return {"changed": False, "claim": ""}
        run = this_run.identity(folder, host, task_vars)
        self.call(task_vars, partial(enter, run))
        this_run.has_entered(folder, host)
        return {"changed": False, "claim": run["id"]}
