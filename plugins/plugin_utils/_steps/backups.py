# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a run does for backups: it takes the one that is missing, and keeps an encrypted copy on the controller."""

from __future__ import annotations

import base64
import hashlib
import json
import math
import zlib
from collections.abc import Iterator
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._etcd_backup import condition, retention
from ...module_utils._etcd_backup.local_repository import NOTE
from ...module_utils._etcd_backup.stored import Cluster, Lineage, Stored, stored_from
from .._pki import backup_file
from .._pki.passphrases import Passphrases
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run import git_ignore, jobs
from .._run.no_log import without_logging
from .._run.steps import PathName, Result


def ensure(task: Task, *, calendar: str, hours: int) -> Result:
    """Take a backup if the host's last one is missing, has failed, or is old or outdated. Warn if that fails."""
    [found] = task.call(partial(condition.inspect, calendar, hours))
    fault, result = found["fault"], {"changed": False}
    if not task.check_mode and (fault or found["is_outdated"]):
        [done] = task.call(partial(condition.back_up))
        fault, result = "" if done["ok"] else done["said"], {"changed": done["stored"], "said": done["said"]}
    advice = "Fix that, and run plainkube.cluster.backup_etcd."
    return {**result, "warnings": [f"{task.host}: etcd is not backed up: {fault}. {advice}"] if fault else []}


def copy(task: Task, *, folder: PathName, state_dir: PathName) -> Result:
    """Copy the host's newest snapshot to a folder of the controller. This is no change of the cluster."""
    passphrases = Passphrases.of(StateDirectory(state_dir), task.variables, task.templar)
    # The files of a job do not last.
    if jobs.is_job(task.variables) or not passphrases.present:
        return {"changed": False}
    try:
        return {"changed": False, **_copy(task, Path(folder), passphrases.present)}
    except (PlainkubeError, AnsibleError, OSError) as error:
        return {"changed": False, "warnings": [f"The controller has no copy of the newest backup of etcd: {error}"]}


def _copy(task: Task, folder: Path, passphrase: str) -> Result:
    [files] = task.call(partial(condition.newest_local))
    if not files:
        return {}
    (stored,) = stored_from([json.loads(files[NOTE])])
    path = folder / backup_file.name_of(stored)
    if path.exists():
        return {}
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    git_ignore.ignore(folder, backup_file.PATTERN)
    for left in folder.glob("*.part"):
        left.unlink()
    with without_logging(task.connection):
        backup_file.write(path, files, _database(task, stored), passphrase)
    # The backups of a lost cluster must outlast the first run on its empty successor.
    cluster, paths = (
        Cluster(stored.tag("cluster-id"), stored.revision, stored.tag("kube-system")),
        backup_file.listed(folder),
    )
    own = Lineage("", tuple(item for item in paths if item.is_of(cluster)))
    gone = retention.to_forget(own, {"last": 1}, datetime.now(UTC))
    for item in gone:
        paths[item].unlink()
    return {
        "msg": f"The controller has a copy of the backup in {path}{retention.named(gone)}",
        "_ansible_verbose_always": True,
    }


def _database(task: Task, stored: Stored) -> Iterator[bytes]:
    """Yield the parts of a snapshot. Raises PlainkubeError at the end if they are not what the host has verified."""
    digest = hashlib.sha256()
    for number in range(math.ceil(stored.number("size") / condition.PART_BYTES)):
        [packed] = task.call(partial(condition.database_part, stored.id, number))
        digest.update(part := zlib.decompress(base64.b64decode(packed)))
        yield part
    if digest.hexdigest() != stored.tag("sha256"):
        raise PlainkubeError(f"snapshot {stored.short_id} on {task.host} has changed since it was verified")
