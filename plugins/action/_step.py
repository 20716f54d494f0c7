# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _step: calls a typed function of plugin_utils/_steps by its name."""

from __future__ import annotations

from inspect import getmodule
from typing import Any

from ..module_utils._components.hooks import call
from ..plugin_utils._procedures.task import ProcedureAction, Task
from ..plugin_utils._run.steps import Result, function_named, specification
from ..plugin_utils._run.task_arguments import validated


class ActionModule(ProcedureAction):
    def answer(self, task_vars: dict[str, Any]) -> Result:
        given, task = dict(self._task.args), Task(self, task_vars)
        function = function_named(str(given.pop("do", None)))
        arguments = validated(given, specification(function))
        if task.check_mode and (substitute := getattr(getmodule(function), "in_check_mode", None)):
            return dict(call(substitute, task=task, **arguments))
        return function(task, **arguments)
