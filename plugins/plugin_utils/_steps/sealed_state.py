# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Encrypts and decrypts the cluster's state on the controller. Hosts keep encrypted copies."""

from __future__ import annotations

from functools import partial
from typing import Any, Literal

from ansible.utils.display import Display

from ...module_utils._base.errors import accept
from ...module_utils._host import sealed_copies
from .._pki.passphrases import Passphrases
from .._pki.sealed_state import SealedStateError, Undecryptable, unseal
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run.no_log import without_logging
from .._run.steps import Result

FORMER_COPIES = 9


def run(
    task: Task,
    *,
    state: Literal["opened", "sealed"],
    folder: str,
    state_dir: str,
    cluster_name: str,
    known: str = "",
    replace: bool = False,
) -> Result:
    """Copy the state from the host to the controller's directory, or from the directory to the host.

    known: the name of the copy that this run has opened on the host. replace: give up a copy that no passphrase opens.
    """
    passphrases = Passphrases.of(StateDirectory(state_dir), task.variables, task.templar)
    if state == "opened":
        result = _open(task, passphrases, cluster_name, folder, replace)
    else:
        result = _seal(task, passphrases, cluster_name, folder, known, replace)
    return {**result, "_reminder": passphrases.reminder}


def remove(task: Task, *, folder: str) -> Result:
    """Remove the host's copies."""
    return {"changed": _on_host(task, partial(sealed_copies.remove, folder, task.check_mode))}


def _open(task: Task, passphrases: Passphrases, cluster: str, folder: str, replace: bool) -> Result:
    if not passphrases.present:
        raise SealedStateError("plainkube_state_passphrase is not set, but is needed to decrypt the state")
    directory = passphrases.sealing(cluster)
    directory.finish()
    there = _on_host(task, partial(sealed_copies.newest, folder))
    if there["name"]:
        try:
            directory.take(there["text"], _place(task, folder, there))
        except Undecryptable:
            # The directory with a generated passphrase has its own keys. Sealing them decides about that copy.
            if passphrases.given and not replace:
                raise
            return {"changed": False, "name": ""}
    # Not a change, not even of an empty directory: jobs of AWX always start with one.
    return {"changed": False, "name": there["name"]}


def _seal(task: Task, passphrases: Passphrases, cluster: str, folder: str, known: str, replace: bool) -> Result:
    is_foreign = not known and _has_foreign_copy(task, passphrases, folder, replace)
    if not passphrases.present:
        if task.check_mode:
            return {"changed": True, "name": ""}
        if passphrases.generate():
            Display().display(passphrases.reminder, stderr=True)
    name, text = passphrases.sealing(cluster).sealed(task.check_mode)
    if name == known:
        return {"changed": False, "name": name}
    # A former passphrase may have leaked.
    former = 0 if len(passphrases.every) > 1 else FORMER_COPIES
    store = partial(sealed_copies.store, folder, name, text, former, is_foreign, task.check_mode)
    return {"changed": _on_host(task, store), "name": name}


def _has_foreign_copy(task: Task, passphrases: Passphrases, folder: str, replace: bool) -> bool:
    """Return whether no passphrase opens the host's copy. Raises SealedStateError unless it may be replaced."""
    there = _on_host(task, partial(sealed_copies.newest, folder))
    if not there["name"] or unseal(there["text"], passphrases.every):
        return False
    if not replace:
        raise SealedStateError(
            f"{_place(task, folder, there)} is encrypted with a passphrase that this run does not have. "
            "Set plainkube_state_passphrase. If you have never chosen one, it is in the file passphrase of the "
            f"state directory of the controller that sealed it. If it is lost, add {accept('lost_passphrase')}."
        )
    return True


def _on_host(task: Task, call: partial[Any]) -> Any:
    with without_logging(task.connection):
        return task.call(call)[0]


def _place(task: Task, folder: str, there: dict[str, Any]) -> str:
    return f"{folder}/{there['name']}.vault on {task.host}"
