# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makes a snapshot of one etcd member's data, whether the member is running or not, with or without a quorum."""

from __future__ import annotations

import contextlib
import os
import shutil
from pathlib import Path

from .._base.atomic_files import sync_directory
from .._etcd.client import Connection, Etcdctl
from .._etcd.proofs import SnapshotProof
from .restore import megabytes
from .restore_io import MEMBER_DATABASE, count_keys, free_bytes, parent, prove, remove
from .restore_journal import RestoreError
from .scratch_server import ScratchServer, ServerExited

COPY_CHUNK = 1 << 20


def save(connection: Connection, target: str, deadline: float) -> SnapshotProof:
    """Take a snapshot of the member at the first endpoint, which needs no quorum, and verify it. Raises EtcdError."""
    made = f"{target}.plainkube-new"
    with contextlib.suppress(FileNotFoundError):
        Path(made).unlink()
    Etcdctl(connection.only(connection.endpoints[0])).text("snapshot", "save", made, deadline=deadline)
    proof = prove(made, raw=False)
    Path(made).chmod(0o600)
    Path(made).rename(target)
    sync_directory(parent(target))
    return proof


def salvage(member: str, target: str, connection: Connection, etcd: str, deadline: float) -> tuple[SnapshotProof, str]:
    """Make a snapshot of a stopped member's directory, readable only by root, and verify it.

    A server on a copy replays the log, since the latest writes may be only there. If it refuses the log, the file is a
    copy of the database, and the reason is returned too. Any other failure says nothing about the log, and is raised:
    EtcdError, DamagedDatabase.
    """
    work = f"{target}.plainkube-work"
    made = f"{work}/snapshot.db"
    try:
        # Room for a copy of everything, and for the snapshot.
        needed = sum(path.stat().st_size for path in Path(member).rglob("*"))
        needed += Path(member, MEMBER_DATABASE).stat().st_size
        free = free_bytes(parent(target))
        if free < needed:
            raise RestoreError(
                f"{target}: the snapshot needs {megabytes(needed)}, but only {megabytes(free)} are free: free space"
            )
        remove(work)
        Path(work).mkdir(0o700)
        reason = ""
        try:
            _replay(member, work, made, connection, etcd, deadline)
        except ServerExited as error:
            reason = str(error)
            _copy(f"{member}/{MEMBER_DATABASE}", made)
        proof = prove(made, raw=bool(reason))
        Path(made).chmod(0o600)
        Path(made).rename(target)
        sync_directory(parent(target))
    except OSError as error:
        raise RestoreError(f"cannot copy {member} to {target}: {error}") from error
    finally:
        remove(work)
    return proof, reason


def _replay(member: str, work: str, target: str, connection: Connection, etcd: str, deadline: float) -> None:
    """Take a snapshot from a server on a copy of a member's data that forgets the other members. Raises EtcdError."""
    server = ScratchServer(work, connection, etcd, ("--force-new-cluster",))
    shutil.copytree(member, f"{server.data_dir}/member")
    with server:
        # The server answers before it has replayed the whole log, but the snapshot has to include all committed writes.
        count_keys(server.connection, 0)
        Etcdctl(server.connection).text("snapshot", "save", target, deadline=deadline)


def _copy(source: str, target: str) -> None:
    with open(source, "rb", buffering=0) as stream:
        descriptor = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(descriptor, "wb") as written:
            while True:
                content = stream.read(COPY_CHUNK)
                if not content:
                    break
                written.write(content)
            written.flush()
            os.fsync(written.fileno())
