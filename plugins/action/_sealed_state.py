# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _sealed_state: encrypts and decrypts the cluster's state on the controller. Hosts keep encrypted copies."""

from __future__ import annotations

from typing import Any

from ..module_utils._base.errors import accept
from ..module_utils._host.sealed_copies import ARGUMENTS
from ..plugin_utils._pki.passphrases import Passphrases
from ..plugin_utils._pki.sealed_state import SealedStateError, Undecryptable, unseal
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
        state_dir, cluster = (
            argument_or_variable(arguments[option], f"plainkube_{option}", option, self._templar, task_vars)
            for option in ("state_dir", "cluster_name")
        )
        passphrases = Passphrases.of(StateDirectory(state_dir), task_vars, self._templar)
        work = self._open if arguments["state"] == "opened" else self._seal
        result = work(passphrases, cluster, arguments, task_vars)
        return {**result, "_reminder": passphrases.reminder}

    def _open(
        self, passphrases: Passphrases, cluster: str, arguments: dict[str, Any], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        if not passphrases.present:
            raise SealedStateError("plainkube_state_passphrase is not set, but is needed to decrypt the state")
        directory = passphrases.sealing(cluster)
        directory.finish()
        there = self._on_host(arguments, task_vars)
        if there.get("name"):
            try:
                # Not a change, not even of an empty directory: jobs of AWX always start with one.
                directory.take(there.pop("text"), _place(arguments, there, task_vars))
            except Undecryptable:
                # The directory with a generated passphrase has its own keys. Sealing them decides about that copy.
                if passphrases.given and not arguments["replace"]:
                    raise
                return {**there, "name": ""}
        return there

    def _seal(
        self, passphrases: Passphrases, cluster: str, arguments: dict[str, Any], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        is_foreign = not arguments["known"] and self._has_foreign_copy(passphrases, arguments, task_vars)
        if not passphrases.present:
            if self._task.check_mode:
                return {"changed": True, "name": ""}
            if passphrases.generate():
                self._display.display(passphrases.reminder, stderr=True)
        name, text = passphrases.sealing(cluster).sealed(self._task.check_mode)
        if name == arguments["known"]:
            return {"changed": False, "name": name}
        # A former passphrase may have leaked.
        keep = 0 if len(passphrases.every) > 1 else arguments["keep"]
        order = {"keep": keep, "replace": is_foreign, "copy": {"name": name, "text": text}}
        return self._on_host({**arguments, **order}, task_vars)

    def _has_foreign_copy(self, passphrases: Passphrases, arguments: dict[str, Any], task_vars: dict[str, Any]) -> bool:
        """Return whether no passphrase opens the host's copy. Raises SealedStateError unless it may be replaced."""
        there = self._on_host({**arguments, "state": "opened"}, task_vars)
        if not there.get("name") or unseal(there["text"], passphrases.every):
            return False
        if not arguments["replace"]:
            raise SealedStateError(
                f"{_place(arguments, there, task_vars)} is encrypted with a passphrase that this run does not have. "
                "Set plainkube_state_passphrase. If you have never chosen one, it is in the file passphrase of the "
                f"state directory of the controller that sealed it. If it is lost, add {accept('lost_passphrase')}."
            )
        return True

    def _on_host(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        with without_logging(self._connection):
            answer = self.on_host("_sealed_state", arguments, task_vars)
        answer.pop("invocation", None)
        return answer


def _place(arguments: dict[str, Any], there: dict[str, Any], task_vars: dict[str, Any]) -> str:
    return f"{arguments['folder']}/{there['name']}.vault on {task_vars['inventory_hostname']}"
