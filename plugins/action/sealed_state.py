# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action sealed_state: encrypts and decrypts the cluster's state on the controller. Hosts keep encrypted copies."""

from __future__ import annotations

from typing import Any

from ..module_utils._host.sealed_copies import ARGUMENTS
from ..plugin_utils._pki.sealed_state import SealedDirectory, SealedStateError, passphrases_of
from ..plugin_utils._pki.state_directory import StateDirectory
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.no_log import without_logging
from ..plugin_utils._run.task_arguments import argument_or_variable, validated


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Copy the state from the host to the controller's directory, or from the directory to the host."""
        arguments = validated(self._task.args, ARGUMENTS)
        if arguments["state"] == "absent":
            return self._on_host(arguments, task_vars)
        passphrase, former = passphrases_of(task_vars, self._templar)
        if not passphrase:
            raise SealedStateError(
                "plainkube_state_passphrase is not set, but is needed to encrypt or decrypt the state"
            )
        state_dir, cluster = (
            argument_or_variable(arguments[option], f"plainkube_{option}", option, self._templar, task_vars)
            for option in ("state_dir", "cluster_name")
        )
        directory = SealedDirectory(StateDirectory(state_dir), cluster, passphrase, former)
        if arguments["state"] == "opened":
            directory.finish()
            there = self._on_host(arguments, task_vars)
            if there.get("name"):
                where = f"{arguments['folder']}/{there['name']}.vault on {task_vars['inventory_hostname']}"
                # Not a change, not even of an empty directory: jobs of AWX always start with one.
                directory.take(there.pop("text"), where)
            return there
        name, text = directory.sealed(self._task.check_mode)
        if name == arguments["known"]:
            return {"changed": False, "name": name}
        keep = 0 if former else arguments["keep"]
        return self._on_host({**arguments, "keep": keep, "copy": {"name": name, "text": text}}, task_vars)

    def _on_host(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        with without_logging(self._connection):
            answer = self.on_host("sealed_state", arguments, task_vars)
        answer.pop("invocation", None)
        return answer
