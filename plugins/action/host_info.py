# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action host_info: tells its module what the host should have, and adds the text to the result."""

from __future__ import annotations

from typing import Any

from ..module_utils._base.errors import printable
from ..module_utils._components.host_ports import expected_on
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._text import host_text


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self._task.args
        if "_states" in (cluster := arguments.get("cluster") or {}):
            arguments = {"expected": expected_on(cluster, arguments.get("name")), **arguments}
        result = self.on_host("host_info", arguments, task_vars)
        if "host" in result:
            text = host_text.text({**result, **result["host"]}, arguments["name"], arguments["address"])
            result["text"] = printable(text)
        return result
