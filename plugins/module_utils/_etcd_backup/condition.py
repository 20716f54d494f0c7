# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What runs of Ansible ask an etcd host about its backups, and how they get parts of them."""

from __future__ import annotations

import base64
import re
import time
import zlib
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.plain_text import duration
from . import backup as plan
from .backup import Record
from .backup_io import newest_keys
from .command import CONFIGURATION, load_configuration
from .local_repository import NOTE, LocalRepository
from .restic_repository import Restic, open_repository, read_record
from .stored import SNAPSHOT_TAG, BackupError, chosen

PROGRAM = "/usr/local/lib/plainkube/etcd-backup"
MISSED_RUNS = 3
# As in the unit.
BACKUP_SECONDS = 12 * 3600
PART_BYTES = 32 << 20


def fault(record: Record, calendar: str, hours: float, now: float) -> str:
    """Return why a host's backups cannot be relied on, empty if they can."""
    if not record.last_run:
        return "this host has not taken a backup yet"
    if not record.ok:
        return f"the last backup has failed: {record.reason}"
    age = now - record.last_success
    if age > hours * 3600 and now > _due(calendar, record.last_success):
        return f"the last backup is {duration(age)} old: see systemctl status etcd-backup.timer"
    return ""


def _due(calendar: str, after: float) -> float:
    """Return when a timer has had MISSED_RUNS runs after a time. 0 if systemd does not tell."""
    words = ["systemd-analyze", "calendar", f"--base-time=@{after:.0f}", f"--iterations={MISSED_RUNS}", "--", calendar]
    times = re.findall(r"(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC", commands.run(words, 30).text)
    return datetime.fromisoformat(times[-1]).replace(tzinfo=timezone.utc).timestamp() if times else 0


def fault_of_host(calendar: str, hours: float, path: str = CONFIGURATION) -> str:
    """Return fault() for this host."""
    try:
        return fault(read_record(load_configuration(path), "backup"), calendar, hours, time.time())
    except BackupError as error:
        return f"backups are not set up: {error}"


def inspect(calendar: str, hours: float, path: str = CONFIGURATION) -> dict[str, Any]:
    """Return the fault, and whether the last backup was taken with other keys or settings, such as another repository.

    A dry run may find no configuration.
    """
    if not Path(path).exists():
        return {"fault": "", "is_outdated": False}
    configuration = load_configuration(path)
    record, keys = read_record(configuration, "backup"), newest_keys(configuration)
    lacks_keys = keys is not None and keys.stem != record.snapshot.get("sealed")
    is_changed = any(file.stat().st_mtime > record.last_run for file in _settings_of(configuration, path))
    return {
        "fault": fault(record, calendar, hours, time.time()),
        "is_outdated": lacks_keys or is_changed,
    }


def _settings_of(configuration: plan.Configuration, path: str) -> list[Path]:
    """Return the files that say where backups go, and how."""
    access = (configuration.environment_file, configuration.password_file, configuration.sftp_key)
    return [Path(name) for name in (path, *access, configuration.sftp_known_hosts) if name and Path(name).exists()]


def back_up(*options: str) -> dict[str, Any]:
    """Run etcd-backup backup. Return whether it has succeeded and stored something, and what it has said last."""
    done = commands.run([PROGRAM, "backup", *options], BACKUP_SECONDS)
    said = "".join(done.text.strip().splitlines()[-1:])
    return {"ok": not done.rc, "stored": "stored snapshot" in done.text, "said": said}


def newest_local(path: str = CONFIGURATION) -> dict[str, str]:
    """Return the files of the host's last local backup by name, without the database. Raises BackupError, OSError."""
    configuration = load_configuration(path)
    if not (identity := read_record(configuration, "backup").snapshot.get("id")):
        return {}
    directory = LocalRepository(configuration).directory_of(identity)
    files = (directory / name for name in (NOTE, plan.MANIFEST_NAME, plan.KEYS_NAME))
    return {file.name: file.read_text(encoding="utf-8") for file in files if file.exists()}


def database_part(identity: str, number: int, path: str = CONFIGURATION) -> str:
    """Return a part of a local snapshot's database, compressed and in base64. Raises BackupError, OSError."""
    with (LocalRepository(load_configuration(path)).directory_of(identity) / plan.SNAPSHOT_NAME).open("rb") as stream:
        stream.seek(number * PART_BYTES)
        return base64.b64encode(zlib.compress(stream.read(PART_BYTES), 1)).decode()


def keys_in_repository(wanted: str, path: str = CONFIGURATION) -> dict[str, Any]:
    """Return the description of a backup in the repository, with its sealed state as "keys". Raises BackupError."""
    restic = open_repository(load_configuration(path), read_only=True)
    if not isinstance(restic, Restic):
        raise BackupError("this host has no backup repository")
    found = chosen(restic.snapshots(SNAPSHOT_TAG), wanted)
    if not found.tag("sealed"):
        raise BackupError(
            f"snapshot {found.short_id} was stored without the keys: restore the state directory yourself"
        )
    return {**found.described(), "keys": restic.run("dump", found.id, f"/{plan.KEYS_NAME}")}
