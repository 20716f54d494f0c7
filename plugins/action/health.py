# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action health: renders the definitions of the named checks for this host and runs them there."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils._checks.checks import pick, require_valid
from ..module_utils._checks.health import report
from ..plugin_utils._components.check_definitions import named_definitions
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "checks": {"type": "list", "elements": "str", "required": True},
    "deadline": {"type": "int", "default": 60},
    "definitions": {"type": "dict"},
}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        known = named_definitions(arguments["definitions"], arguments["checks"], self._templar, task_vars)
        definitions = pick(known, arguments["checks"])
        require_valid(definitions)
        [answer] = self.call(task_vars, partial(report, definitions, arguments["deadline"], self._task.check_mode))
        return dict(answer)
