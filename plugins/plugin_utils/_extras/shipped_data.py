# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of action plugins that send the collection's data files to their modules."""

from __future__ import annotations

import shlex
from abc import abstractmethod
from pathlib import Path
from typing import Any

from .._api.api_action import ApiModuleAction


class ShippedDataAction(ApiModuleAction):
    """Sends shipped data to a module as arguments. A task can override them."""

    @abstractmethod
    def shipped(self) -> dict[str, Any]:
        """Return the data as arguments of the module."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        shipped = self.shipped()
        answer = self.run_module({**shipped, **self._task.args}, task_vars)
        # Remove the data from the output, where it would hide the task's own arguments.
        for name in shipped:
            answer.get("invocation", {}).get("module_args", {}).pop(name, None)
        return answer

    def directory(self) -> str:
        """Return where ansible-playbook was started. The playbook may be in an installed collection."""
        return str(Path.cwd())

    def _low_level_execute_command(self, *arguments: Any, **options: Any) -> dict[str, Any]:
        """Run a command. On the controller, relative paths begin in directory()."""
        if self._connection.transport == "local":
            options = {"chdir": shlex.quote(self.directory()), **options}
        answer: dict[str, Any] = super()._low_level_execute_command(*arguments, **options)
        return answer
