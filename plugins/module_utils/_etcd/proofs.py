# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verifies that a snapshot is complete: a database file with only valid pages, followed by its SHA-256."""

from __future__ import annotations

import hashlib
import os
from dataclasses import dataclass
from typing import Any, NamedTuple

from .bbolt import Database
from .pages import DamagedDatabase, disagreements, read_metas

DIGEST_BYTES = 32
HASH_CHUNK = 1 << 20


@dataclass(frozen=True)
class SnapshotProof:
    """The facts about a verified snapshot.

    digest: SHA-256 of the file, as sha256sum prints it. IDs are hexadecimal, as etcdctl prints them. key_count: keys
    that exist at the revision. entries: all stored revisions of keys.
    """

    size: int
    digest: str
    page_size: int
    revision: int
    compact_revision: int
    key_count: int
    entries: int
    members: list[dict[str, Any]]
    cluster_version: str
    storage_version: str
    consistent_index: int
    term: int
    alarms: list[dict[str, str]]
    lease_count: int
    auth_enabled: bool


class Digests(NamedTuple):
    """SHA-256 values of a snapshot: of the database, as recorded at the end of the file, and of the whole file."""

    found: str
    written: str
    file: str


def digests_of(descriptor: int) -> Digests:
    """Return the digests of an open file. Raises OSError."""
    digest = hashlib.sha256()
    at, end = 0, os.fstat(descriptor).st_size - DIGEST_BYTES
    while at < end and (content := os.pread(descriptor, min(HASH_CHUNK, end - at), at)):
        digest.update(content)
        at += len(content)
    last = os.pread(descriptor, DIGEST_BYTES, at)
    whole = digest.copy()
    whole.update(last)
    return Digests(digest.hexdigest(), last.hex(), whole.hexdigest())


def digest_of(path: str) -> Digests:
    """Return the digests of a file. Raises OSError."""
    with open(path, "rb") as stream:
        return digests_of(stream.fileno())


def size_fault(size: int, wanted: int) -> str:
    """Return what is wrong with the size of a snapshot, empty if nothing is."""
    if size == wanted:
        return ""
    found = f"it has {size} bytes instead of {wanted}"
    if size == wanted - DIGEST_BYTES:
        return (
            f"{found}: the SHA-256 at its end is missing (the file was truncated, or copied from a member's data "
            "folder)"
        )
    if size < wanted:
        return f"{found}: the last {wanted - size} bytes are missing"
    return f"{found}: {size - wanted} bytes are too many"


def verify_snapshot(path: str, title: str = "") -> SnapshotProof:
    """Verify a snapshot: its size, its SHA-256, both meta pages, and every page in use.

    title: its name in messages, by default the path. Raises DamagedDatabase with all faults, and OSError.
    """
    with open(path, "rb") as stream:
        return prove(title or path, stream.fileno())


def prove(path: str, descriptor: int) -> SnapshotProof:
    """Verify an open file: see verify_snapshot."""
    size = os.fstat(descriptor).st_size
    if not size:
        raise DamagedDatabase(f"{path}: the file is empty")
    metas, faults = read_metas(descriptor)
    if len(metas) == 2:
        faults += disagreements(*metas)
    wanted = metas[0].pages * metas[0].page_size + DIGEST_BYTES if metas else 0
    faults += [size_fault(size, wanted)] if metas and size != wanted else []
    database = None
    try:
        if metas:
            newest = max(metas, key=lambda meta: meta.transaction)
            try:
                database = Database(path, os.dup(descriptor), newest)
            except DamagedDatabase as error:
                faults.append(str(error)[len(path) + 2 :])
        known = digests_of(descriptor)
        # If the size is wrong, the last 32 bytes are not the digest, and comparing them adds nothing.
        if size == wanted and known.found != known.written:
            faults.append(
                f"the SHA-256 of its content is {known.found}, but its last {DIGEST_BYTES} bytes record "
                f"{known.written}: it was changed after etcd wrote it"
            )
        if faults or not database:
            raise DamagedDatabase(f"{path} is damaged: {'; '.join(faults)}")
        return proof_of(database, size, known.file)
    finally:
        if database:
            database.close()


def proof_of(database: Database, size: int, digest: str) -> SnapshotProof:
    """Return the proof for a database that was checked."""
    return SnapshotProof(
        size=size,
        digest=digest,
        page_size=database.meta.page_size,
        revision=database.revision,
        compact_revision=database.compact_revision,
        key_count=database.key_count,
        entries=database.entries,
        members=database.members,
        cluster_version=database.cluster_version,
        storage_version=database.storage_version,
        consistent_index=database.consistent_index,
        term=database.term,
        alarms=database.alarms,
        lease_count=database.lease_count,
        auth_enabled=database.auth_enabled,
    )
