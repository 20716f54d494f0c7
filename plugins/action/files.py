# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action files: renders templates on the controller and sends all files to the host in one module call."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..module_utils._host.files import FilesError, completed
from ..module_utils._host.files_io import apply
from ..plugin_utils._run import facts_cache
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.host_calls import HostError
from ..plugin_utils._run.host_programs import expanded
from ..plugin_utils._run.rendering import Renderer
from ..plugin_utils._run.templates import render

ARGUMENTS = {"items": {"type": "list", "elements": "dict", "required": True}}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        checked = ArgumentSpecValidator(ARGUMENTS).validate(self._task.args)
        if checked.error_messages:
            raise FilesError("; ".join(checked.error_messages))
        items = completed(expanded(self._task.args["items"]))
        render(self, items, Renderer(self._templar, task_vars))
        if not items:
            return {"changed": False, "files": []}
        answer: dict[str, Any]
        try:
            [answer] = self.call(task_vars, partial(apply, items, self._task.check_mode, self._task.diff))
        except HostError as error:
            answer = {"failed": True, "msg": str(error), "faults": error.faults}
        facts_cache.forget_if_changed(answer, task_vars)
        return answer
