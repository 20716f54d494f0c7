# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _packages: installs the missing packages of the distribution on a host."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._host.installing_io import install
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"packages": {"type": "list", "elements": "dict", "required": True}}


class ActionModule(BaseAction):
    """The packages of one host."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        lists = validated(self._task.args, ARGUMENTS)["packages"]
        [names] = self.call(task_vars, partial(install, lists, self._task.check_mode))
        answer = {
            "changed": bool(names),
            "changes": [{"what": f"package {name}", "reasons": ["new"]} for name in names],
        }
        if names and self._task.diff:
            after = "".join(f"{name}\n" for name in names)
            answer["diff"] = {"before_header": "packages", "after_header": "packages", "before": "", "after": after}
        return answer
