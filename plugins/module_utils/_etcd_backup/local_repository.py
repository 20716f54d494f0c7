# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""etcd backups in a directory on their own host, for clusters without a restic repository."""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
from collections.abc import Sequence
from datetime import datetime, timezone
from pathlib import Path

from .._base.atomic_files import sync_directory, write_atomically
from .._base.errors import EtcdError
from .backup import SNAPSHOT_NAME, Configuration
from .snapshots_io import prove_with_manifest
from .stored import BackupError, Stored, moment_text, stored_from

# Holds what restic's list would say about a snapshot. A directory without this file is not a snapshot.
NOTE = "stored.json"
UNFINISHED = ".new-"


class LocalRepository:
    """Snapshots in a directory on this host, one subdirectory each. Has the same methods as Restic."""

    def __init__(self, configuration: Configuration) -> None:
        self.path = Path(configuration.folder, "snapshots")

    def _found(self) -> list[tuple[Path, Stored]]:
        found = []
        for note in self.path.glob(f"[!.]*/{NOTE}"):
            # An unreadable snapshot must not prevent the next one.
            with contextlib.suppress(OSError, ValueError, BackupError):
                (stored,) = stored_from([json.loads(note.read_text(encoding="utf-8"))])
                found.append((note.parent, stored))
        return sorted(found, key=lambda pair: pair[1].time)

    def snapshots(self, *tags: str) -> list[Stored]:
        """Return the snapshots that have all these tags, oldest first."""
        return [stored for _directory, stored in self._found() if set(tags) <= set(stored.tags)]

    def store(self, tags: Sequence[str], directory: str, paths: Sequence[str]) -> Stored:
        """Store files of a directory on the same file system, and return the new snapshot. Raises OSError."""
        stored = Stored(secrets.token_hex(32), datetime.now(timezone.utc), tuple(tags))
        self.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        for left in self.path.glob(UNFINISHED + "*"):
            shutil.rmtree(left, ignore_errors=True)
        new = self.path / f"{UNFINISHED}{stored.short_id}"
        new.mkdir(mode=0o700)
        for path in paths:
            os.link(Path(directory, path), new / path)
        note = {"id": stored.id, "time": stored.time.isoformat(), "tags": stored.tags}
        write_atomically(str(new / NOTE), (json.dumps(note, indent=2) + "\n").encode(), 0o600)
        new.rename(self.path / f"{moment_text(stored.time)}-{stored.short_id}")
        sync_directory(str(self.path))
        return stored

    def directory_of(self, identity: str) -> Path:
        """Return where the snapshot with this ID is. Raises BackupError."""
        for directory, item in self._found():
            if item.id == identity:
                return directory
        raise BackupError(f"it is no longer in {self.path}")

    def restore(self, stored: Stored, target: str) -> None:
        """Copy a snapshot's files into a directory. Raises BackupError, OSError."""
        for path in self.directory_of(stored.id).iterdir():
            if path.name != NOTE:
                shutil.copyfile(path, Path(target, path.name))

    def forget(self, stored: Sequence[Stored]) -> None:
        """Remove snapshots."""
        gone = {item.id for item in stored}
        for directory, item in self._found():
            if item.id in gone:
                # With this name it no longer counts as a snapshot, and the next run completes an interrupted removal.
                going = directory.with_name(f"{UNFINISHED}{directory.name}")
                directory.rename(going)
                shutil.rmtree(going, ignore_errors=True)

    def check(self) -> str:
        """Verify every snapshot on the disk again. Raises BackupError that names all damaged ones."""
        found, faults = [pair for pair in self._found() if not pair[1].unreadable], []
        for directory, stored in found:
            path = directory / SNAPSHOT_NAME
            try:
                with path.open("rb") as stream:
                    os.posix_fadvise(stream.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                prove_with_manifest(str(path))
            except (EtcdError, OSError) as error:
                faults.append(f"snapshot {stored.short_id} is damaged: {error}")
        if faults:
            raise BackupError(
                "; ".join(faults) + ". Check this host for disk errors, then remove the damaged snapshots"
            )
        return f"verified {len(found)} snapshots in {self.path}"
