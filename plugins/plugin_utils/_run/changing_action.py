# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base of actions that change a host under the run lock."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible import constants as C

from ...module_utils._host.run_lock import acquire
from . import this_run
from .base_action import BaseAction


class ChangingAction(BaseAction):
    """An action whose calls end if a later run has taken the host's lock."""

    def run_of(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return this run, as the task's host knows it."""
        return this_run.identity(C.DEFAULT_LOCAL_TMP, str(task_vars.get("inventory_hostname", "")), task_vars)

    def locked_call(self, task_vars: dict[str, Any], *calls: partial[Any]) -> list[Any]:
        """Call functions on the host and return their answers. Unless in check mode, this run registers there first."""
        if self._task.check_mode:
            return self.call(task_vars, *calls)
        run = self.run_of(task_vars)
        _entered, *answers = self.call(task_vars, partial(acquire, run), *calls)
        if run["begins"]:
            this_run.note_acquired(C.DEFAULT_LOCAL_TMP, str(task_vars.get("inventory_hostname", "")))
        return answers
