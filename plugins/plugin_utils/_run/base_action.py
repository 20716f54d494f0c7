# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of this collection's action plugins."""

from __future__ import annotations

import gc
import multiprocessing
from abc import abstractmethod
from collections.abc import Iterable
from functools import partial
from typing import Any

from ansible.errors import AnsibleAction, AnsibleActionFail
from ansible.plugins.action import ActionBase

from ...module_utils._base.errors import PlainkubeError, printable
from ...module_utils._contract.booleans import is_true
from ...module_utils._host.certificates import DUE_AT, OVERDUE_AT
from .._text.new_things import shortened
from . import found_work
from .host_calls import HostError, packed, sources_of
from .orphans import end_if_orphaned, end_with_playbook
from .silent_hosts import require_answer


class Faults(AnsibleAction):
    """Fails the task and prints all faults, each on its own line.

    AWX prints results as JSON, where a text with several lines becomes a single one. So the result has them as a list.
    """

    def __init__(self, summary: str, faults: Iterable[object]) -> None:
        listed = [printable(str(fault)) for fault in faults]
        result = {"msg": summary, "faults": listed, "_ansible_verbose_always": True}  # print each item on its own line
        super().__init__("\n".join([summary, *(f"- {fault}" for fault in listed)]), result=result)


class BaseAction(ActionBase):
    """Returns answer() as the result of the task. A PlainkubeError fails the task with its message."""

    @abstractmethod
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task. Raises PlainkubeError."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        end_with_playbook()
        if multiprocessing.parent_process():
            # Otherwise a garbage collection goes through all that this worker has inherited, and so copies its memory.
            gc.freeze()
        result: dict[str, Any] = super().run(tmp, task_vars)
        self._discovered: dict[str, Any] = {}
        drift_fails = (task_vars or {}).get("plainkube_fail_on_drift")
        if drift_fails and self._task.check_mode and is_true(self._templar.template(drift_fails)):
            DUE_AT.set(OVERDUE_AT)
        try:
            result.update(self.answer(task_vars or {}))
        except PlainkubeError as error:
            raise AnsibleActionFail(str(error)) from error
        if result.get("changed"):
            found_work.note_change()
        if result.get("changed") and self._requires_connection:
            found_work.forget(str((task_vars or {}).get("inventory_hostname", "")))
        if result.get("diff") and not self._display.verbosity:
            result["diff"] = shortened(result["diff"])
        if self._discovered:
            result["ansible_facts"] = {**self._discovered, **result.get("ansible_facts", {})}
        # Ansible shows the message of a failed task as it is.
        if result.get("failed") and "msg" in result:
            result["msg"] = printable(str(result["msg"]))
        return result

    def on_host(self, module: str, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run a module of this collection on the host and return its result, even if it failed."""
        end_if_orphaned()
        require_answer(self._task.delegate_to or task_vars.get("inventory_hostname", ""), self._connection, task_vars)
        answer: dict[str, Any] = self._execute_module(
            module_name=f"plainkube.cluster.{module}", module_args=arguments, task_vars=task_vars
        )
        return answer

    def call(self, task_vars: dict[str, Any], *calls: partial[Any], modules: Iterable[str] = ()) -> list[Any]:
        """Call functions of module_utils on the host in one round trip, and return their answers. Raises HostError.

        modules: those that the functions import by name.
        """
        sources = sources_of([*(call.func.__module__ for call in calls), *modules])
        result = self.on_host("_call", {"calls": packed(calls), "sources": sources}, task_vars)
        # Where Ansible has found Python. Otherwise it would search again for each task.
        self._discovered |= result.get("ansible_facts", {})
        if "answers" not in result:
            raise HostError(result)
        answers: list[Any] = result["answers"]
        return answers
