# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes and verifies snapshots of etcd, for the modules and the backup program.

etcdctl writes the file to a directory that nobody else may enter. Only a verified file is moved to its final name,
followed by its manifest: a snapshot without a manifest is unfinished.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import socket
import stat
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, NamedTuple

from .._base.atomic_files import locked_within, write_atomically
from .._base.errors import EtcdError
from .._base.formats import SNAPSHOT_MANIFEST
from .._base.waiting import wait_for
from .._etcd.bbolt import open_database
from .._etcd.client import ENVIRONMENT, GRACE_SECONDS, Connection, Etcdctl, last_words, run_command
from .._etcd.cluster import Hash, snapshot_members
from .._etcd.proofs import SnapshotProof, verify_snapshot
from . import snapshots as plan
from .snapshots import Existing, InvalidSnapshot, SnapshotError, SnapshotOptions, Source, UnknownManifest

LOCK_NAME = ".plainkube-etcd.lock"
WORK_PREFIX = ".plainkube-etcd-"
# The history may be compacted between the snapshot and reading the member's hash, which happens every few minutes.
ATTEMPTS = 3
HASH_SECONDS = 120.0
# Times of files go on in steps of up to 10 ms, so that a change within the same step as the last one would not show.
FILE_TIME_SECONDS = 0.02


class DifferentData(InvalidSnapshot):
    """A snapshot is sound in itself, but does not have the data that a member serves."""


@dataclass(frozen=True)
class Decision:
    """What a run would do. existing: a snapshot that makes a new one unnecessary. others: who can confirm the data."""

    source: Source
    path: str
    needed: int
    free: int
    existing: Existing | None
    others: tuple[Source, ...] = ()


@dataclass(frozen=True)
class Taken:
    """A verified snapshot and its manifest. changed: it was taken by this run.

    doubt: which members were found to differ, before two others agreed.
    """

    path: str
    manifest: dict[str, Any]
    changed: bool
    doubt: str = ""


# --- Decide -----------------------------------------------------------------------------------------------------------


def decide(connection: Connection, options: SnapshotOptions) -> Decision:
    """Return what take_snapshot would do, without changing anything.

    Raises SnapshotError with everything that prevents the snapshot, EtcdError if the cluster does not answer.
    """
    from .._etcd.cluster_io import survey

    faults = plan.option_faults(options)
    if faults:
        raise SnapshotError("; ".join(faults))
    view = survey(connection, hashes=False)
    source, *others = map(plan.source_of, snapshot_members(view, without_quorum=options.without_quorum))
    faults = plan.source_faults(options, source, view.cluster_ids) + directory_faults(options.dest)
    now = datetime.now(timezone.utc)
    existing = plan.reusable_snapshot(options, source, read_directory(options.dest), now)
    free = free_bytes(options.dest)
    fault = "" if existing else plan.space_fault(options, source.db_size, free)
    faults += [fault] if fault else []
    if faults:
        raise SnapshotError("; ".join(faults))
    path = (
        existing.path
        if existing
        else str(Path(options.dest, plan.file_name(options.name, source, source.revision, now)))
    )
    return Decision(source, path, plan.needed_bytes(options, source.db_size), free, existing, tuple(others))


def directory_faults(dest: str) -> list[str]:
    """Return why snapshots must not be written to a directory. It need not exist yet."""
    directory = Path(dest)
    if not directory.exists():
        return []
    if not directory.is_dir():
        return [f"dest: {dest} is not a folder: set dest to a folder, and name to the file name"]
    mode = directory.stat().st_mode
    if mode & stat.S_IWOTH and not mode & stat.S_ISVTX:
        return [f"dest: {dest} is writable by everybody (mode {stat.S_IMODE(mode):04o}): set its mode to 0700"]
    if not os.access(dest, os.W_OK | os.X_OK) or os.statvfs(dest).f_flag & os.ST_RDONLY:
        return [f"dest: {dest} is not writable: is its file system mounted read-only?"]
    return []


def free_bytes(dest: str) -> int:
    """Return the free space where a directory is or will be."""
    directory = Path(dest)
    while not directory.exists():
        directory = directory.parent
    found = os.statvfs(directory)
    return found.f_bavail * found.f_frsize


def read_manifest(path: str) -> dict[str, Any] | None:
    """Return the manifest of a snapshot, None if it has none. Raises SnapshotError."""
    manifest = path + plan.MANIFEST_SUFFIX
    try:
        found = json.loads(Path(manifest).read_text(encoding="utf-8"))
    except FileNotFoundError:
        return None
    except (OSError, ValueError) as error:
        raise SnapshotError(f"{manifest}, the manifest of a snapshot, is not readable: {error}") from None
    if isinstance(found, dict) and (fault := SNAPSHOT_MANIFEST.fault(found.get("format"), manifest)):
        raise UnknownManifest(fault)
    fault = plan.recorded_faults(found)
    if fault:
        raise SnapshotError(f"{manifest} is not a snapshot manifest: {fault}")
    return dict(found)


def read_directory(dest: str) -> list[Existing]:
    """Return the snapshots with a manifest in a directory. Raises UnknownManifest, since retention would remove it."""
    found = []
    if Path(dest).is_dir():
        for manifest in sorted(Path(dest).glob("*" + plan.MANIFEST_SUFFIX)):
            path = str(manifest)[: -len(plan.MANIFEST_SUFFIX)]
            try:
                recorded = read_manifest(path)
                if recorded:
                    found.append(Existing(path, Path(path).stat().st_size, recorded))
            except UnknownManifest:
                raise
            except (SnapshotError, OSError):
                # An unusable manifest, or one without its snapshot, must not prevent the next snapshot.
                continue
    return found


def prove_with_manifest(path: str) -> tuple[SnapshotProof, dict[str, Any] | None]:
    """Return the proof of a file, and its manifest if it has one.

    Raises DamagedDatabase, SnapshotError if they do not match, OSError.
    """
    manifest = read_manifest(path)
    proof = verify_snapshot(path)
    faults = plan.manifest_faults(manifest, proof) if manifest else []
    if faults:
        raise SnapshotError(f"{path} does not match its manifest: {'; '.join(faults)}")
    return proof, manifest


# --- Act --------------------------------------------------------------------------------------------------------------


def take_snapshot(connection: Connection, options: SnapshotOptions) -> Taken:
    """Take and verify a snapshot, unless there is one that is good enough.

    Raises SnapshotError, DamagedDatabase, EtcdError. Then nothing new is left behind, and existing files are unchanged.
    """
    faults = plan.option_faults(options) + directory_faults(options.dest)
    if faults:
        raise SnapshotError("; ".join(faults))
    try:
        Path(options.dest).mkdir(0o700, parents=True, exist_ok=True)
        with _alone(options):
            decision = decide(connection, options)
            if decision.existing and _still_sound(decision.existing):
                taken = Taken(decision.path, dict(decision.existing.manifest), changed=False)
            else:
                _require_space(options, decision)
                taken = _take_confirmed(connection, options, [decision.source, *decision.others])
            names = [path.name for path in Path(options.dest).iterdir()]
            for name in plan.files_to_prune(options, Path(taken.path).name, read_directory(options.dest), names):
                Path(options.dest, name).unlink()
            return taken
    except OSError as error:
        raise SnapshotError(f"{error.filename or options.dest}: {error.strerror or error}") from error


@contextlib.contextmanager
def _alone(options: SnapshotOptions) -> Iterator[None]:
    """Wait until no other run writes to the directory, and remove what killed runs left. Raises SnapshotError."""
    descriptor = os.open(Path(options.dest, LOCK_NAME), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC | os.O_NOFOLLOW, 0o600)
    try:
        if not locked_within(descriptor, options.deadline):
            raise SnapshotError(
                f"{options.dest}: another run has been taking a snapshot there for {options.deadline:g} s: wait until "
                "it ends, or find out why it hangs"
            )
        for stale in Path(options.dest).glob(WORK_PREFIX + "*"):
            if stale.is_dir() and not stale.is_symlink():
                shutil.rmtree(stale, ignore_errors=True)
        yield
    finally:
        os.close(descriptor)


def _still_sound(existing: Existing) -> bool:
    """Return whether a snapshot still matches its manifest; if not, a new one is due."""
    with contextlib.suppress(EtcdError, OSError):
        prove_with_manifest(existing.path)
        return True
    return False


def _require_space(options: SnapshotOptions, decision: Decision) -> None:
    fault = plan.space_fault(options, decision.source.db_size, decision.free)
    if fault:
        raise SnapshotError(fault)


def _take_confirmed(connection: Connection, options: SnapshotOptions, members: list[Source]) -> Taken:
    """Take a snapshot of one member that the next one confirms. If they differ, either may be wrong: go round."""
    differences = []
    for source, witness in zip(members, [*members[1:], members[0]]):
        try:
            taken = _take(connection, options, source, witness)
        except DifferentData as error:
            differences.append(f"the snapshot of {source.name} differs from the data of {witness.name} ({error})")
        else:
            return replace(taken, doubt="; ".join(differences))
    raise InvalidSnapshot("; ".join(differences))


def _take(connection: Connection, options: SnapshotOptions, source: Source, witness: Source) -> Taken:
    work = str(Path(options.dest, f"{WORK_PREFIX}{os.getpid()}"))
    Path(work).mkdir(0o700)
    title = f"the snapshot of {source.title} at {source.endpoint}"
    try:
        for attempt in range(1, ATTEMPTS + 1):
            began, moment = time.monotonic(), datetime.now(timezone.utc)
            file, proof, stamp = _save(connection.only(source.endpoint), options, title, work)
            faults = plan.proof_faults(source, proof)
            if faults:
                raise InvalidSnapshot(f"{title}: {'; '.join(faults)}")
            found = None
            if options.verify == plan.RESTORE:
                wanted = _hash_of(connection, witness, proof.revision)
                if not wanted or wanted.compact_revision != proof.compact_revision:
                    if attempt < ATTEMPTS:
                        continue
                    raise SnapshotError(
                        f"{title}: its history was compacted {ATTEMPTS} times before the snapshot could be compared "
                        f"with the member: find out what compacts so often, or set verify to {plan.FILE}"
                    )
                found = rehearse(connection, options.etcd, file, proof, wanted, work)
            break
        name = plan.file_name(options.name, source, proof.revision, moment)
        manifest = plan.manifest_of(source, proof, name, moment, time.monotonic() - began, socket.gethostname(), found)
        manifest["compared_with"] = witness.name if found else None
        path = str(Path(options.dest, name))
        if stamp_of(file) != stamp:
            raise InvalidSnapshot(f"{title} changed during verification: find out what writes to {options.dest}")
        Path(file).rename(path)
        # After this, both names survive a power failure.
        write_atomically(path + plan.MANIFEST_SUFFIX, (json.dumps(manifest, indent=2) + "\n").encode(), 0o600)
        return Taken(path, manifest, changed=True)
    finally:
        shutil.rmtree(work, ignore_errors=True)


def _save(connection: Connection, options: SnapshotOptions, title: str, work: str) -> tuple[str, SnapshotProof, Stamp]:
    """Save and verify a snapshot of one member. Returns the file, its proof and its stamp."""
    file = f"{work}/snapshot.db"
    with contextlib.suppress(FileNotFoundError):
        Path(file).unlink()
    # etcdctl writes to this file and renames it. Older versions would make it readable for everybody.
    os.close(os.open(file + ".part", os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600))
    finished = run_command(
        [connection.etcdctl, *Etcdctl(connection).flags(options.deadline), "snapshot", "save", file],
        options.deadline + GRACE_SECONDS,
        ENVIRONMENT,
    )
    if finished.rc:
        raise SnapshotError(f"{title} failed: {last_words(finished)}")
    stamp = stamp_of(file)
    time.sleep(FILE_TIME_SECONDS)
    return file, verify_snapshot(file, title), stamp


class Stamp(NamedTuple):
    """Changes when a file is written to, renamed or replaced. Times are in nanoseconds."""

    inode: int
    size: int
    written: int
    changed: int


def stamp_of(path: str) -> Stamp:
    """Return the stamp of a file. Raises OSError."""
    found = Path(path).stat()
    return Stamp(found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns)


def _hash_of(connection: Connection, source: Source, revision: int) -> Hash | None:
    """Return the member's HashKV at a revision, None if the revision has been compacted. Raises EtcdError."""
    from .._etcd.cluster_io import MemberApi

    api = MemberApi(connection, source.endpoint)
    try:
        # The member may not have applied this revision yet.
        wait_for(lambda: api.status().revision < revision, HASH_SECONDS, 0.05)
        return api.hash(revision, HASH_SECONDS)
    except EtcdError as error:
        if "has been compacted" in str(error):
            return None
        raise
    finally:
        api.close()


def rehearse(
    connection: Connection,
    etcd: str,
    path: str,
    proof: SnapshotProof,
    wanted: Hash | None,
    work: str,
    serve: bool = False,
) -> Hash:
    """Restore a verified snapshot below the private directory work, read the copy, and return its HashKV.

    wanted: HashKV of a member, at the same compact revision, if known. serve: read the copy
    through a server in any case. Raises SnapshotError if the copy is wrong, EtcdError if it could not be made.
    """
    from .._etcd.cluster_io import MemberApi
    from .._etcd_restore import restore_io as etcd_restore_io
    from .._etcd_restore.scratch_server import ScratchServer

    directory = f"{work}/rehearsal"
    shutil.rmtree(directory, ignore_errors=True)
    Path(directory).mkdir(0o700)
    server = ScratchServer(directory, connection, etcd)
    try:
        tool = server.restore(path, "install etcdutl, or set its path")
        database = f"{server.data_dir}/{etcd_restore_io.DATABASE}"
        with open_database(database) as copy:
            revision, key_count = copy.revision, copy.key_count
        # etcdutl 3.6 crashes on keys with a lease, which every cluster of Kubernetes has.
        if tool.version >= (3, 7) and not serve:
            # Of a copy of the file, since etcdutl writes to the file that it hashes.
            words = [connection.etcdutl, "hashkv", database, f"--rev={proof.revision}", "--write-out=json"]
            finished = run_command(words, HASH_SECONDS)
            if finished.rc:
                raise SnapshotError(f"etcdutl failed to hash the restored copy: {last_words(finished)}")
            answer = json.loads(finished.stdout)
            found = Hash(answer["hash"], answer["hashRevision"], max(0, answer["compactRevision"]))
        else:
            with server:
                api = MemberApi(server.connection, server.endpoint)
                try:
                    found = api.hash(proof.revision, HASH_SECONDS)
                    revision = api.status().revision
                finally:
                    api.close()
                key_count = etcd_restore_io.count_keys(server.connection, proof.revision)
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    faults = plan.restore_faults(proof, revision, key_count, found, wanted or found)
    if faults:
        kind = DifferentData if wanted and wanted.value != found.value else InvalidSnapshot
        raise kind(f"the snapshot file is valid, but its restored copy is not: {'; '.join(faults)}")
    return found
