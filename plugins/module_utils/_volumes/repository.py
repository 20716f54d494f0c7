# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A node's restic repository: stores directories and dumps, and restores them."""

from __future__ import annotations

import contextlib
import json
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import IO, Any

from .._base import commands
from .._base.commands import Finished
from .._base.errors import shortened
from .._etcd.client import run_command
from .._etcd_backup import backup as plan
from .._etcd_backup.backup import RepositoryMissing
from .._etcd_backup.restic_repository import INCOMPLETE, RESTIC_SECONDS, Restic, in_memory, memory_files
from .._etcd_backup.stored import BackupError, Stored, moment_text, stored_from
from . import backups, directories

# What opens a repository, as in_memory() takes it.
Access = Mapping[str, Any]
AT_ONCE = 4
SPARSE_SINCE = (0, 15)
SPARSE_BYTES = 1 << 20


class Repository(Restic):
    """What it stores only counts once it has a seal."""

    # Writes the input of the next command.
    _feed: Callable[[IO[bytes]], None] | None = None

    def store_directory(self, path: Path, parent: str) -> dict[str, Any]:
        """Store a directory, and return restic's summary. parent: the snapshot that has its unchanged files."""
        # Otherwise restic would read all snapshots, for each claim.
        base = f"--parent={parent}" if parent else "--force"
        return self._store(base, "--", path.name, directory=str(path.parent))

    def store_dump(self, feed: Callable[[IO[bytes]], None]) -> dict[str, Any]:
        """Store what a function writes, without a copy on the disk. Raises what it raises."""
        self._feed = feed
        try:
            return self._store("--force", "--stdin", f"--stdin-filename={backups.DUMP}")
        finally:
            self._feed = None

    def _store(self, *words: str, directory: str = "/") -> dict[str, Any]:
        host = f"--host={self.configuration.cluster}"
        text = self.run("backup", "--json", "--quiet", host, f"--tag={backups.TAG}", *words, directory=directory)
        identity = plan.stored_id(text)
        return next(dict(json.loads(line)) for line in reversed(text.splitlines()) if identity in line)

    def _run(self, *arguments: str, directory: str) -> Finished:
        if arguments[0] != "backup":
            return super()._run(*arguments, directory=directory)
        if self._feed:
            return self._fed(self._feed, arguments)
        finished = super()._run(*arguments, directory=directory)
        if finished.rc != INCOMPLETE:
            return finished
        failed = list(_failed_files(finished.text))
        # A pod may delete a file after restic has listed it.
        lasting = [name for name in failed if not _is_gone(Path(directory, name))]
        if lasting or not failed:
            raise BackupError(f"not everything could be read: {shortened(', '.join(lasting) or finished.stderr)}")
        return replace(finished, rc=0)

    def _fed(self, feed: Callable[[IO[bytes]], None], arguments: Sequence[str]) -> Finished:
        def write(descriptor: int) -> None:
            # If restic has ended early, it says why.
            with contextlib.suppress(BrokenPipeError), open(descriptor, "wb") as stream:
                feed(stream)

        reading, writing = os.pipe()
        with ThreadPoolExecutor(1) as thread, open(reading, "rb"):
            fed = thread.submit(write, writing)
            redirected = ["sh", "-c", 'exec "$@" <"$0"', f"/proc/{os.getpid()}/fd/{reading}"]
            finished = run_command([*redirected, *self._command(), *arguments], RESTIC_SECONDS, self.environment)
        fed.result()
        return finished

    def restore_into(self, seal: Stored, staging: Path) -> Path:
        """Restore and verify a backup into a staging directory, and return the volume's directory in it."""
        directories.clear(staging)
        found = re.search(r"(\d+)\.(\d+)", self.run("version"))
        keeps_holes = bool(found and tuple(map(int, found.groups())) >= SPARSE_SINCE)
        size, used = seal.number("size"), seal.number("used")
        directories.require_room(staging, used if keeps_holes else max(size, used))
        is_dump = seal.tag("copy") == "dump"
        target = staging / directories.FILLED if is_dump else staging
        self.run("restore", seal.tag("data"), f"--target={target}", "--verify", *(["--sparse"] if keeps_holes else []))
        restored = list(staging.iterdir())
        if len(restored) != 1 or restored[0].is_symlink() or not restored[0].is_dir():
            raise BackupError(f"the backup {seal.short_id} is not that of one directory")
        if is_dump:
            _hand_over(target, seal)
        elif seal.tag("holes") and not keeps_holes:
            _dig_holes(restored[0])
        return restored[0]


def _failed_files(output: str) -> Iterator[str]:
    for line in output.splitlines():
        with contextlib.suppress(ValueError, AttributeError):
            said = json.loads(line)
            if said.get("message_type") == "error" and said.get("during") != "scan":
                yield said.get("item") or "."


def _is_gone(path: Path) -> bool:
    try:
        path.lstat()
    except OSError as error:
        # restic cannot print all names.
        return isinstance(error, FileNotFoundError) and "\ufffd" not in str(path)
    return False


def _hand_over(directory: Path, seal: Stored) -> None:
    """Give a directory with a dump the owner and mode that the volume had."""
    mode, user, group = map(int, seal.tag("root").split(":"))
    for path, bits in ((directory / backups.DUMP, 0o644), (directory, mode)):
        os.chown(path, user, group, follow_symlinks=False)
        if not path.is_symlink():
            path.chmod(bits)


def _dig_holes(directory: Path) -> None:
    """Free the blocks with zeros, which an old restic writes."""
    find = ["find", str(directory), "-type", "f", "-size", f"+{SPARSE_BYTES - 1}c", "-print0"]
    for name in commands.output(find, BackupError, RESTIC_SECONDS, errors="surrogateescape").split("\0")[:-1]:
        before = Path(name).stat()
        # Some file systems have no holes.
        commands.run(["fallocate", "--dig-holes", name], RESTIC_SECONDS)
        os.utime(name, ns=(before.st_atime_ns, before.st_mtime_ns))


def listed(accesses: Mapping[str, Access], claims: Sequence[str]) -> list[dict[str, Any]]:
    """Return the backups of these claims in the repositories of some nodes, each with its node as a tag."""

    def of_node(node: str) -> list[dict[str, Any]]:
        with memory_files() as file, contextlib.suppress(RepositoryMissing):
            seals = backups.sealed(Repository(in_memory(accesses[node], file), read_only=True).snapshots(backups.TAG))
            return [
                {"id": seal.id, "time": moment_text(seal.time), "tags": [f"node={node}", *seal.tags]}
                for seal in seals
                if seal.tag("claim") in wanted
            ]
        return []

    wanted = set(claims)
    with ThreadPoolExecutor(AT_ONCE) as threads:
        return [seal for seals in threads.map(of_node, accesses) for seal in seals]


def restore(access: Access, backup: Mapping[str, Any], parent: str, claim: str, run: str) -> None:
    """Restore one of listed() for directories.publish(). Raises BackupError, OSError."""
    (seal,) = stored_from([backup])
    with memory_files() as file, directories.staging(parent, claim, keeps=True) as staging:
        directories.complete(Repository(in_memory(access, file), read_only=True).restore_into(seal, staging), run)
