# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _drain: drains nodes, or releases those that it has cordoned."""

from __future__ import annotations

from typing import Any

from ansible.utils.display import Display
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain_io
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import ProcedureAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.orphans import end_if_orphaned
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "nodes": {"type": "list", "elements": "str", "required": True},
    "state": {"type": "str", "choices": ["drained", "released"], "required": True},
    "reason": {"type": "str", "default": "maintenance"},
}


def say(words: str) -> None:
    end_if_orphaned()
    Display().display(printable(words))


class ActionModule(ProcedureAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        nodes = arguments["nodes"]
        if self._task.check_mode or not nodes:
            return {"changed": bool(nodes)}
        with self.api(task_vars) as api:
            if arguments["state"] == "released":
                return {"changed": bool(drain_io.release(api, nodes))}
            discard, seconds = (self.variable(task_vars, f"plainkube_drain_{name}") for name in ("discard", "seconds"))
            evicted = drain_io.empty(api, nodes, arguments["reason"], discard, int(seconds), say)
            return {"changed": api.writes > 0, "evicted": evicted}
