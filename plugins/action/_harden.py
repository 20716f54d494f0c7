# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardens the operating system of a host."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible import constants as C
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening import hardening_io
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.controls import turned_on
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.survey_io import COMPONENT, survey
from ansible_collections.plainkube.cluster.plugins.module_utils._host.installing_io import install
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.confirmation import confirm
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import shipped
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import facts_cache
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.changing_action import ChangingAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.turns import growing_turn

ARGUMENTS = {
    "skip": {"type": "list", "elements": "str", "default": []},
    "ssh_groups": {"type": "list", "elements": "str", "default": []},
    "conditions": {"type": "dict", "default": {}},
    "confirm_within": {"type": "int", "required": True},
    "look": {"type": "bool", "default": False},
}


class ActionModule(ChangingAction):
    """The controls on one host."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        arguments = validated(self._task.args, ARGUMENTS)
        conditions = {**arguments["conditions"], "no_ssh_groups": not arguments["ssh_groups"]}
        order = {
            "controls": turned_on(shipped("controls"), arguments["skip"]),
            "files": shipped("files"),
            "conditions": [name for name, holds in conditions.items() if holds],
            "inputs": {"ssh_groups": arguments["ssh_groups"]},
        }
        [found] = self.call(task_vars, partial(survey, order, self._task.diff and not arguments["look"]))
        host = task_vars["inventory_hostname"]
        units: list[dict[str, Any]] = []
        has_work = bool(found["changes"] or found["needs_switch"])
        if has_work and not (arguments["look"] or self._task.check_mode):
            units = self._change(task_vars, order, found, arguments["confirm_within"])
            [found["findings"]] = self.claimed_call(task_vars, partial(hardening_io.finish, order))
        return {
            "changed": bool(found["changes"]) and not arguments["look"],
            "has_work": has_work,
            # The task that changes the host warns about what is left afterwards.
            "warnings": [] if has_work and arguments["look"] else [f"{host}: {text}" for text in found["findings"]],
            "units": units,
            "controls": [name for name in order["controls"] if name not in found["left_out"]],
            **{key: found[key] for key in ("changes", "diff", "findings", "left_out")},
        }

    def _change(
        self, task_vars: dict[str, Any], order: dict[str, Any], found: dict[str, Any], seconds: int
    ) -> list[Any]:
        """Install packages and change the files in this host's turn. Return what the units needed."""
        if not (found["packages"] or found["needs_switch"]):
            return []
        host, run = str(task_vars["inventory_hostname"]), self.run_of(task_vars)["id"]
        facts_cache.forget(host)
        most = max(1, len(task_vars["ansible_play_hosts"]) // 4)
        # Packages can change how logins work too, so they belong into the turn.
        with growing_turn(C.DEFAULT_LOCAL_TMP, COMPONENT, self._task._uuid, host, most):
            steps: list[partial[Any]] = [
                partial(install, [{"Debian": found["packages"]}], False),
                partial(hardening_io.switch, order, run, seconds),
            ]
            units: list[Any] = self.claimed_call(task_vars, *steps)[-1]
            confirm(self._connection, partial(self.call, task_vars), COMPONENT, run, seconds)
        return units
