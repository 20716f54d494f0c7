# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys for a restore: getting them from a backup, and proving that they open a snapshot's Secrets."""

from __future__ import annotations

import base64
import shlex
import tempfile
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants as C
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

from ...module_utils._base.errors import EtcdError, PlainkubeError
from ...module_utils._base.user_files import read_bytes
from ...module_utils._etcd import secret_keys
from ...module_utils._etcd_backup import condition
from ...module_utils._etcd_backup.backup import KEYS_NAME
from .._pki import backup_file
from .._pki.passphrases import Passphrases
from .._pki.sealed_state import unseal
from .._pki.state_directory import ENCRYPTION_KEY, WAS_RESET, StateDirectory
from .._procedures.task import Task
from .._run.host_calls import HostError
from .._run.steps import PathName, Result


def unreadable(samples: Mapping[str, str], keys: Mapping[str, str]) -> list[str]:
    """Return the names of the keys whose sample is not opened by the key of that name. All values are in base64."""

    def opens(name: str) -> bool:
        try:
            SecretBox(base64.b64decode(keys[name])).decrypt(base64.b64decode(samples[name]))
        except KeyError, CryptoError:
            return False
        return True

    return sorted(name for name in samples if not opens(name))


def prove(task: Task, *, snapshot: str, state_dir: PathName, on_controller: bool = False) -> Result:
    """Fail if the state directory does not decrypt a Secret of each key in a snapshot."""
    try:
        samples = (
            secret_keys.samples(snapshot) if on_controller else task.call(partial(secret_keys.samples, snapshot))[0]
        )
    except (EtcdError, HostError, OSError) as error:
        # The next step verifies the file, and says better what is wrong with it. A dry run may have no file.
        return {"changed": False, "unproven": str(error)}
    directory = StateDirectory(state_dir)
    keys = directory.encryption_keys(trusted=False) if directory.exists(ENCRYPTION_KEY) else {}
    if names := unreadable(samples, keys):
        raise PlainkubeError(
            f"The Secrets in this snapshot are encrypted with a key ({', '.join(names)}) that {state_dir} does not "
            "have, so no API server would start. If the snapshot is from a lost cluster, these hosts need its keys: "
            "run plainkube.cluster.reset -e reset_remove_state=true, and then plainkube.cluster.restore_keys"
        )
    return {"changed": False}


def unpack(task: Task, *, snapshot: PathName, state_dir: PathName) -> Result:
    """Decrypt the snapshot in a backup file for this run, and return its path."""
    passphrases = Passphrases.of(StateDirectory(state_dir), task.variables, task.templar)
    # Ansible removes this private directory when the run ends.
    folder = Path(tempfile.mkdtemp(dir=C.DEFAULT_LOCAL_TMP))
    return {"changed": False, "path": str(backup_file.unpack(Path(snapshot), folder, passphrases.every))}


def take(
    task: Task, *, backup: str, in_repository: bool, folder: PathName, state_dir: PathName, cluster: str
) -> Result:
    """Fill the state directory from a backup, and return the commands that follow."""
    passphrases = Passphrases.of(StateDirectory(state_dir), task.variables, task.templar)
    if not passphrases.present:
        raise PlainkubeError(
            "Set plainkube_state_passphrase. If you have never chosen one, it is the content of the file passphrase "
            "in the lost state directory."
        )
    if in_repository and task.check_mode:
        return {
            "changed": False,
            "lines": ["A dry run does not read the repository, for which it would install restic."],
        }
    if in_repository:
        [found] = task.call(partial(condition.keys_in_repository, backup or "newest"))
        text, snapshot = found["keys"], found["id"][:8]
    else:
        text, snapshot, found = _from_file(
            Path(backup).expanduser() if backup not in ("", "newest") else _newest(Path(folder))
        )
    directory, title = passphrases.sealing(cluster), f"The backup {snapshot}"
    before = directory.files()
    if task.check_mode:
        if not (state := unseal(text, passphrases.every)):
            raise PlainkubeError(f"{title} cannot be decrypted with plainkube_state_passphrase.")
        changed = state.files != before
    else:
        directory.take(text, title)
        # Whoever asks for the keys wants the cluster that had them.
        directory.directory.file(WAS_RESET).unlink(missing_ok=True)
        changed = directory.files() != before
    restore = f"-e confirm={cluster} -e {shlex.quote(f'etcd_restore_snapshot={snapshot}')}"
    restore += f" -e etcd_restore_cluster_id={found['cluster_id']}" if found else ""
    lines = [
        f"{state_dir} {'would have' if task.check_mode else 'has'} the keys of the backup {snapshot}.",
        "To create an empty cluster with them, run plainkube.cluster.site",
        f"To get its data back, then run plainkube.cluster.restore_etcd {restore}",
    ]
    return {"changed": changed, "lines": lines}


def _newest(folder: Path) -> Path:
    """Return the newest backup in a folder. Raises PlainkubeError if there is none, or several clusters have some."""
    newest = {stored.tag("kube-system"): path for stored, path in backup_file.listed(folder).items()}
    if len(newest) == 1:
        return next(iter(newest.values()))
    found = f"The newest ones of {len(newest)} clusters are {', '.join(map(str, newest.values()))}"
    raise PlainkubeError(
        f"{found if newest else f'{folder} has no backup'}. Name one with -e etcd_restore_snapshot=FILE."
    )


def _from_file(path: Path) -> tuple[str, str, dict[str, Any]]:
    """Return the sealed state, the snapshot's path and its description. A local snapshot has its keys beside it."""
    if path.suffix == backup_file.SUFFIX:
        return backup_file.text_in(path, KEYS_NAME), str(path), backup_file.described(path).described()
    keys = path.with_name(KEYS_NAME)
    return read_bytes(str(keys), f"the sealed state of {path}").decode(), str(path), {}
