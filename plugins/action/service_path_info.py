# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action service_path_info: adds the text to the data that its module returns."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._base.errors import printable
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._text import service_text


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self._task.args
        result = self.on_host("service_path_info", arguments, task_vars)
        if "ways" in result:
            whole, enforced = (boolean(arguments.get(name, True)) for name in ("whole", "policies_enforced"))
            view = arguments.get("view") or {}
            text = service_text.text(arguments["service"], view, arguments["node"], result, whole, enforced)
            result["text"] = printable(text)
        return result
