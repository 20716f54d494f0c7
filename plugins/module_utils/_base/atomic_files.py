# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Atomic writes (a temporary file with its final mode and owner, fsync, rename), file locks and checksums."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
from pathlib import Path
from typing import IO

from .waiting import attempts

TEMPORARY_SUFFIX = ".plainkube-new"
LOCK_PAUSE_SECONDS = 0.1


def hash_file(path: str) -> str:
    """Return the SHA-256 of a file. Raises OSError."""
    digest = hashlib.sha256()
    with open(path, "rb") as stream:
        for chunk in iter(lambda: stream.read(1 << 20), b""):
            digest.update(chunk)
    return digest.hexdigest()


def sync_directory(directory: str) -> None:
    """Sync the directory, so that a rename in it survives a power failure."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def write_atomically(path: str, content: bytes, mode: int, uid: int = -1, gid: int = -1) -> None:
    """Write a file with its final mode and owner, or leave the previous one untouched.

    The temporary file always has the same name next to the target, so that the next run overwrites what a killed run
    left. uid and gid of -1 keep those of the process. Raises OSError.
    """
    temporary = path + TEMPORARY_SUFFIX
    with contextlib.suppress(FileNotFoundError):
        Path(temporary).unlink()
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    try:
        with os.fdopen(descriptor, "wb") as stream:
            stream.write(content)
            stream.flush()
            os.fchown(stream.fileno(), uid, gid)
            os.fchmod(stream.fileno(), mode)
            os.fsync(stream.fileno())
        Path(temporary).rename(path)
    except BaseException:
        with contextlib.suppress(FileNotFoundError):
            Path(temporary).unlink()
        raise
    sync_directory(str(Path(path).parent))


def replace_link(path: str, target: str) -> None:
    """Create or replace a symbolic link in one step."""
    temporary = Path(path + TEMPORARY_SUFFIX)
    temporary.unlink(missing_ok=True)
    temporary.symlink_to(target)
    temporary.rename(path)
    sync_directory(str(Path(path).parent))


def locked_within(file: int | IO[str], seconds: float) -> bool:
    """Lock an open file or directory against other processes. Return whether that succeeded within this time."""
    for _last in attempts(seconds, LOCK_PAUSE_SECONDS):
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
    return False
