# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directories of volumes on a node. A new one is filled where no pod can reach it, and then gets its name."""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import uuid
from collections.abc import Iterator
from pathlib import Path

from .._base import commands
from .._base.atomic_files import locked_within, sync_directory
from .._base.mounts import is_mount_point, missing_mount
from .._base.text_files import text_of
from .._etcd_backup.stored import BackupError

SECONDS = 12 * 3600
# The work of a killed run may still be ending.
LOCK_SECONDS = 600
# 1/FREE_PART of the disk stays free for the other volumes.
FREE_PART = 20
LONGEST_NAME = 240
# In a staging directory: the future volume, and the file with the run that has completed it.
FILLED, COMPLETE = "volume", "complete"


def existing(path: str) -> Path:
    """Return the real directory of a volume. Raises BackupError."""
    if not Path(path).is_dir():
        raise BackupError(f"its directory {path} is missing")
    return Path(path).resolve()


def used_by(path: Path) -> int:
    """Return the bytes that a directory takes on its disk. Files may vanish meanwhile."""
    return int(commands.run(["du", "--summarize", "--block-size=1", str(path)], SECONDS).stdout.partition("\t")[0] or 0)


def has_holes(path: Path) -> bool:
    """Return whether a large file below a directory is sparse."""
    find = ["find", str(path), "-type", "f", "-size", "+1023k", "-printf", r"%b %s\n"]
    sizes = map(str.split, commands.run(find, SECONDS).stdout.splitlines())
    return any(int(blocks) * 512 < int(size) for blocks, size in sizes)


def require_room(directory: Path, size: int) -> None:
    """Raise BackupError unless so many bytes fit."""
    disk = shutil.disk_usage(directory)
    if size > (room := max(0, disk.free - disk.total // FREE_PART)):
        raise BackupError(f"{directory.parent} has room for {room >> 20} MiB, but the data takes {size >> 20} MiB")


def remove(path: Path | str) -> None:
    """Delete a directory, however deep it is."""
    commands.output(["rm", "-rf", "--one-file-system", "--", str(path)], BackupError, SECONDS)


def clear(directory: Path) -> None:
    """Delete all that is in a directory."""
    for path in list(directory.iterdir()):
        remove(path)


@contextlib.contextmanager
def staging(parent: str, name: str, keeps: bool) -> Iterator[Path]:
    """Yield a directory that only root can enter, for one run at a time. It has what an earlier call has kept.

    It is removed after a failure, and otherwise unless this call keeps it.
    """
    if unmounted := missing_mount(parent, text_of("/etc/fstab"), text_of("/proc/self/mountinfo")):
        raise BackupError(f"{unmounted} is in /etc/fstab but not mounted: mount it")
    Path(parent).parent.mkdir(mode=0o755, parents=True, exist_ok=True)
    Path(parent).mkdir(mode=0o700, exist_ok=True)
    # The provisioner only closes the parent to other users while all names in it begin like this.
    path = Path(parent, f"pvc-{hashlib.sha256(name.encode()).hexdigest()[:16]}.part")
    lock, stays = _locked(path), False
    try:
        yield path
        stays = keeps
    finally:
        with contextlib.ExitStack() as afterwards:
            afterwards.callback(os.close, lock)
            if not stays:
                remove(path)


def _locked(path: Path) -> int:
    while True:
        path.mkdir(mode=0o700, exist_ok=True)
        lock = os.open(path, os.O_RDONLY)
        is_locked = locked_within(lock, LOCK_SECONDS)
        # Whoever had the lock may have removed the directory.
        if is_locked and os.fstat(lock).st_nlink:
            return lock
        os.close(lock)
        if not is_locked:
            raise BackupError(f"another run is filling {path}. Run this again when it has ended")


def complete(filled: Path, run: str) -> None:
    """Write a directory in staging() to the disk, and note for which run it is complete."""
    filled.rename(filled.with_name(FILLED))
    commands.output(["sync", "--file-system", str(filled.parent)], BackupError, SECONDS)
    filled.with_name(COMPLETE).write_text(run)


def publish(parent: str, claim: str, run: str) -> str:
    """Move a complete directory to where volumes are, and return its path.

    This is a call of its own, because a long one goes on after its run is killed, and nothing would own the result.
    """
    with staging(parent, claim, keeps=False) as place:
        if text_of(str(place / COMPLETE)) != run:
            raise BackupError(f"another run has worked on {place} meanwhile")
        path = Path(parent, f"pvc-{uuid.uuid4()}_{claim.replace('/', '_')}"[:LONGEST_NAME])
        (place / FILLED).rename(path)
        sync_directory(parent)
        return str(path)


def abandon(parent: str, claim: str) -> None:
    """Delete what was staged for a claim."""
    with staging(parent, claim, keeps=False):
        pass


def retire(path: str, suffix: str) -> str:
    """Rename the former directory of a claim, and return its path, empty if there is none.

    A backup of etcd from before has the former name. Its restore must not bring back outdated data unnoticed.
    """
    old = Path(path)
    new = old.with_name(f"{old.name[:LONGEST_NAME]}.{suffix}")
    if old.is_dir() and is_mount_point(old):
        return path
    if old.is_dir():
        old.rename(new)
        sync_directory(str(old.parent))
    return str(new) if new.is_dir() else ""
