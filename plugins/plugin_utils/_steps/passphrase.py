# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The end of the generated passphrase, once all etcd hosts have a copy that is sealed with the user's own."""

from __future__ import annotations

from .._pki.passphrases import Passphrases
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run.steps import PathName, Result


def run(task: Task, *, state_dir: PathName) -> Result:
    """Rename its file. It still opens older backups."""
    passphrases = Passphrases.of(StateDirectory(state_dir), task.variables, task.templar)
    is_replaced = passphrases.generated not in ("", passphrases.present)
    if is_replaced and not task.check_mode:
        passphrases.retire()
    return {"changed": is_replaced}
