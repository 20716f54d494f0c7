# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _node_facts: reads on a host what decides whether its node is Ready."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._explain.node_io import facts
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "name": {"type": "str", "required": True},
    "api_url": {"type": "str", "required": True},
    "health_port": {"type": "int", "required": True},
    "api_servers": {"type": "list", "elements": "str", "required": True},
}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        [found] = self.call(task_vars, partial(facts, *(given[name] for name in ARGUMENTS)))
        return {"changed": False, "node": found}
