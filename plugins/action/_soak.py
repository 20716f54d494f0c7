# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _soak: waits until a host's units have run for some time without a fault."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.host_io import soak
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.check_definitions import named_definitions
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "units": {"type": "list", "elements": "str", "required": True},
    "checks": {"type": "list", "elements": "str", "required": True},
    "seconds": {"type": "int", "required": True},
    "deadline": {"type": "int", "default": 120},
}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        definitions = named_definitions(None, given["checks"], self._templar, task_vars)
        self.call(task_vars, partial(soak, given["units"], definitions, given["seconds"], given["deadline"]))
        return {"changed": False}
