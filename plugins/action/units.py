# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action units: checks all hosts in parallel. Hosts that must interrupt a running process act one after the other."""

from __future__ import annotations

from typing import Any

from ansible import constants as C
from ansible.utils.display import Display

from ..module_utils._host.units import ARGUMENTS, UnitError, wanted_units
from ..plugin_utils._components.check_definitions import named_definitions
from ..plugin_utils._run import facts_cache
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.rolling_locks import rolling_lock
from ..plugin_utils._run.task_arguments import validated

display = Display()


class _TurnFailed(UnitError):
    """Passes a module's failure through the turn, which has to know about it."""

    def __init__(self, answer: dict[str, Any]) -> None:
        super().__init__(str(answer.get("msg", "")))
        self.answer = answer


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            found = self._bring_up(task_vars)
        except _TurnFailed as error:
            found = error.answer
        facts_cache.forget_if_changed(found, task_vars)
        return found

    def _bring_up(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        names = [name for unit in wanted_units(arguments["items"]) for name in unit.checks]
        arguments["definitions"] = named_definitions(arguments["definitions"], names, self._templar, task_vars)
        if not arguments["take_turns"] or self._task.check_mode:
            return self.on_host("units", arguments, task_vars)

        found = self.on_host("units", {**arguments, "look": True}, task_vars)
        units = found.get("units", [])
        if found.get("failed") or arguments["look"] or not any(unit["changed"] or unit["waits"] for unit in units):
            return found
        if not any(unit["interrupts"] for unit in units):
            return self.on_host("units", arguments, task_vars)

        host = task_vars["inventory_hostname"]
        display.v(f"{host} waits for its turn in '{arguments['take_turns']}'")
        with rolling_lock(C.DEFAULT_LOCAL_TMP, arguments["take_turns"], self._task._uuid, host):
            answer = self.on_host("units", arguments, task_vars)
            if answer.get("failed") or answer.get("unreachable"):
                raise _TurnFailed(answer)
        return answer
