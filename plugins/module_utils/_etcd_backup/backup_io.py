# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The work of etcd-backup: takes verified snapshots, stores them in a restic repository, and rehearses the restore.

It keeps no important state on the host: the repository tells whether a backup is due, and a lease in etcd makes sure
that only one host works at a time. The lease writes no key and expires when its host dies. Without a quorum there is no
lease; members back up anyway, and at worst two hosts store the same data.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Union

from .._base.atomic_files import sync_directory, write_atomically
from .._base.errors import EtcdError
from .._etcd.client import Connection
from .._etcd.cluster import Hash
from .._etcd.pages import DamagedDatabase
from .._etcd.proofs import SnapshotProof, digest_of
from .._host.sealed_copies import copies
from . import backup as plan
from . import retention
from . import stored as etcd_stored
from .backup import Configuration, RepositoryMissing
from .local_repository import LocalRepository
from .restic_repository import (
    SPARE_BYTES,
    Restic,
    cluster_lock,
    find_repository,
    open_repository,
    read_cluster,
    read_record,
    say,
)
from .snapshots import InvalidSnapshot, SnapshotOptions
from .snapshots_io import Taken, prove_with_manifest, rehearse, take_snapshot
from .stored import BackupError, Cluster, Lineage, Stored, moment_text

# Where backups are stored. Both classes have the same methods.
Store = Union[Restic, LocalRepository]


# Some changes (users, member lists) do not raise the revision, so an unchanged revision is stored again after this
# time.
UNCHANGED = timedelta(hours=24)

# Enough for the largest database over a slow network.
SNAPSHOT_SECONDS = 1200.0
# Snapshots kept on the host leave 1/FREE_PART of the disk free, since etcd itself may use it.
FREE_PART = 20


# --- Commands ---------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Outcome:
    """The result of a run. fault: what failed after the main work was done. changed: whether anything was done.

    as_of: the time up to which data is backed up, in seconds since 1970, if not now.
    """

    text: str
    stored: Stored | None = None
    fault: str = ""
    changed: bool = True
    as_of: float = 0.0


class UnverifiedSnapshot(BackupError):
    """A snapshot that failed verification."""


def back_up(configuration: Configuration, since: datetime, on_demand: bool = False) -> Outcome:
    """Take a snapshot and store it, unless a snapshot taken after `since` or of the same revision is stored already.

    Only a snapshot with the present keys counts, and on demand only one that was also taken on demand.
    Raises UnverifiedSnapshot, BackupError, EtcdError, OSError.
    """
    store = open_repository(configuration)
    connection = connection_of(configuration)
    with cluster_lock(configuration, connection) as alone:
        if alone:
            say(alone)
        cluster = read_cluster(connection)
        if not cluster.quorum:
            say("the cluster has no quorum or does not answer; backing up what this member has")
        stored, moment = store.snapshots(etcd_stored.SNAPSHOT_TAG), datetime.now(timezone.utc)
        for item in etcd_stored.from_the_future(stored, moment):
            when = moment_text(item.time)
            say(
                f"snapshot {item.short_id} of {item.tag('node')} is dated {when}, in the future; check the clock of "
                "that host"
            )
        line = etcd_stored.own_lineage(stored, cluster)
        name = line.name if line else etcd_stored.new_lineage(cluster, moment)
        notes, old_files = store_files(configuration, store, name)
        line = etcd_stored.of_quorum(line, cluster) if line else None
        keys = newest_keys(configuration)
        own_tags = [*keys_tags(keys), *([etcd_stored.ON_DEMAND_TAG] if on_demand else [])]
        needless = reason_to_skip(line, own_tags, cluster, moment, since) if line else None
        if needless:
            return replace(needless, text=needless.text + notes, changed=bool(notes))
        if line and cluster.quorum and not configuration.environment_file:
            # On a full disk, what has expired since the last backup makes room for this one.
            notes += forget(configuration, store, stored, name, [])[0]
            stored = store.snapshots(etcd_stored.SNAPSHOT_TAG)
        with scratch(configuration, "stage") as directory:
            taken = take(configuration, connection, directory, cluster.quorum)
            manifest = taken.manifest
            tags = [*etcd_stored.snapshot_tags(manifest, configuration.host, name, cluster), *own_tags]
            stored_now = stored_safely(store, tags, directory, manifest, keys)
        witness = manifest["compared_with"]
        text = (
            f"stored snapshot {stored_now.short_id}: revision {manifest['revision']}, {manifest['key_count']} keys, "
            f"{manifest['size']} bytes, verified, taken from {manifest['endpoint']}"
            + (f", compared with {witness}" if witness not in (None, manifest["member"]) else "")
        )
        if taken.doubt:
            advice = "To find the damaged member, run plainkube.cluster.verify_cluster"
            return Outcome(text + notes, stored_now, f"the backup is stored, but {taken.doubt}. {advice}")
        # A member that is cut off does not know what the others have stored.
        removed, fault = (
            forget(configuration, store, [*stored, stored_now], name, old_files) if cluster.quorum else ("", "")
        )
        return Outcome(text + notes + removed, stored_now, fault)


def newest_keys(configuration: Configuration) -> Path | None:
    """Return this host's newest copy of the sealed state, if it has one."""
    return next(iter(copies(Path(configuration.sealed_folder))), None) if configuration.sealed_folder else None


def keys_tags(keys: Path | None) -> list[str]:
    """Return the tags of a snapshot that carries this copy of the sealed state."""
    return [f"sealed={keys.stem}"] if keys else []


def reason_to_skip(
    line: Lineage, tags: Sequence[str], cluster: Cluster, moment: datetime, since: datetime
) -> Outcome | None:
    """Return the result of a run that needs no new snapshot because one with these tags is good enough, else None."""
    alike = line.with_tags(tags)
    young = alike and etcd_stored.fresh(alike, moment, since)
    if young:
        text = f"nothing to do: {_title(young, moment)}, is recent enough"
        return Outcome(text, young, as_of=young.time.timestamp())
    newest = line.newest
    if newest.revision > cluster.revision:
        text = f"nothing newer: {_title(newest, moment)}, has revision {newest.revision}, and this member is behind"
        return Outcome(text, newest, as_of=newest.time.timestamp())
    recent = alike and etcd_stored.fresh(alike, moment, moment - UNCHANGED)
    if recent and (recent.tag("cluster-id"), recent.revision) == (cluster.id, cluster.revision):
        return Outcome(f"nothing new: {_title(recent, moment)}, has the current revision {recent.revision}", recent)
    return None


def stored_safely(
    store: Store, tags: Sequence[str], directory: str, manifest: dict[str, Any], keys: Path | None = None
) -> Stored:
    """Store a verified snapshot, its manifest and the keys. Raises UnverifiedSnapshot if the snapshot has changed."""
    names = [plan.SNAPSHOT_NAME, plan.MANIFEST_NAME]
    if keys:
        write_atomically(str(Path(directory, plan.KEYS_NAME)), keys.read_bytes(), 0o600)
        names.append(plan.KEYS_NAME)
    stored = store.store(tags, directory, names)
    found = digest_of(str(Path(directory, plan.SNAPSHOT_NAME))).file
    if found == manifest["sha256"]:
        return stored
    try:
        store.forget([stored])
        end = "it was removed from the repository"
    except BackupError as error:
        end = f"this host could not remove it from the repository ({error}): remove snapshot {stored.short_id} yourself"
    raise UnverifiedSnapshot(
        f"the snapshot changed after it was verified: its SHA-256 was {manifest['sha256']} and is now {found}; {end}; "
        "check this host for disk errors"
    )


def take(configuration: Configuration, connection: Connection, directory: str, quorum: bool) -> Taken:
    """Take a verified snapshot into a directory. Raises UnverifiedSnapshot, EtcdError."""
    disk, stays = os.statvfs(directory), not configuration.environment_file
    asked = SnapshotOptions(
        dest=directory,
        name=plan.SNAPSHOT_NAME,
        verify=configuration.verify,
        min_free=disk.f_blocks * disk.f_frsize // FREE_PART if stays else 0,
        without_quorum=not quorum,
        deadline=SNAPSHOT_SECONDS,
        etcd=configuration.etcd,
    )
    try:
        return take_snapshot(connection, asked)
    except (DamagedDatabase, InvalidSnapshot) as error:
        raise UnverifiedSnapshot(f"the snapshot was discarded: {error}") from error


def _title(stored: Stored, moment: datetime) -> str:
    minutes = max(0, round((moment - stored.time).total_seconds() / 60))
    return f"snapshot {stored.short_id}, stored by {stored.tag('node')} {minutes} minutes ago"


def forget(
    configuration: Configuration, store: Store, stored: Sequence[Stored], lineage: str, files: Sequence[Stored]
) -> tuple[str, str]:
    """Apply the retention rules to the cluster's own snapshots, and remove old versions of this host's files.

    Returns a note that names what was removed, and what failed. Either may be empty.
    """
    if not any(configuration.keep.values()):
        return "", ""
    (line,) = (line for line in etcd_stored.lineages(stored) if line.name == lineage)
    now, limit = datetime.now(timezone.utc), configuration.keep_bytes
    gone = retention.to_forget(line, configuration.keep, now)
    if limit < 0:
        disk = shutil.disk_usage(configuration.folder)
        limit = retention.size_limit(disk.total, disk.free, sum(item.number("size") for item in stored))
    if configuration.keep_bytes:
        gone += retention.over_size_limit([item for item in stored if item not in gone], limit, now)
    try:
        store.forget([*gone, *files])
    except (BackupError, OSError) as error:
        return "", f"the backup is stored, but old snapshots could not be removed: {error}"
    return retention.named([*gone, *files]), ""


def store_files(configuration: Configuration, store: Store, lineage: str) -> tuple[str, list[Stored]]:
    """Store this host's own files if they changed since they were last stored.

    Returns a note for the log, and the old versions that retention no longer keeps.
    """
    paths = [path for path in configuration.include if os.path.lexists(path)]
    for path in sorted(set(configuration.include) - set(paths)):
        say(f"{path} is configured for backup but does not exist on this host")
    if not paths:
        return "", []
    digest = digest_of_files(paths)
    tags = [etcd_stored.FILES_TAG, f"node={configuration.host}"]
    # Another cluster may have had a host of this name.
    there = [item for item in store.snapshots(*tags) if item.lineage == lineage and not item.unreadable]
    if there and there[-1].tag("digest") == digest:
        return "", []
    stored = store.store([*tags, etcd_stored.FORMAT_TAG, f"digest={digest}", f"lineage={lineage}"], "/", paths)
    old = retention.files_to_forget([*there, stored])
    return f"; stored this host's files ({', '.join(paths)}) as {stored.short_id}", old


def digest_of_files(paths: Sequence[str]) -> str:
    """Return a digest of the names, modes and contents of files and of everything in directories. Raises OSError."""
    digest = hashlib.sha256()
    for top in paths:
        found = [Path(top)]
        if Path(top).is_dir() and not Path(top).is_symlink():
            found += sorted(Path(top).rglob("*"))
        for path in found:
            status = path.lstat()
            content = b""
            if path.is_symlink():
                content = str(path.readlink()).encode()
            elif path.is_file():
                content = path.read_bytes()
            word = f"{path} {status.st_mode:o} {status.st_uid} {status.st_gid} {len(content)}\n"
            digest.update(word.encode("utf-8", "surrogateescape") + content)
    return digest.hexdigest()[:32]


def check(configuration: Configuration) -> Outcome:
    """Check the stored backups; in a repository, also read part of the data. Raises BackupError."""
    return Outcome(open_repository(configuration).check())


def try_restore(configuration: Configuration) -> Outcome:
    """Restore the cluster's newest snapshot into a scratch server and compare the data. Raises BackupError, OSError."""
    store = open_repository(configuration)
    listed, cluster = store.snapshots(etcd_stored.SNAPSHOT_TAG), known(configuration)
    line = etcd_stored.own_lineage(listed, cluster) if cluster else None
    if not line:
        raise BackupError("the repository has no verified snapshot of this cluster")
    stored = line.newest
    with scratch(configuration, "rehearsal") as directory:
        # The restored copy needs as much space again.
        proof, manifest = fetch_verified(store, stored, directory, copies=2)
        path = str(Path(directory, plan.SNAPSHOT_NAME))
        recorded = Hash(**manifest["hash_kv"]) if manifest.get("hash_kv") else None
        try:
            found = rehearse(
                connection_of(configuration), configuration.etcd, path, proof, recorded, directory, serve=True
            )
        except EtcdError as error:
            raise UnverifiedSnapshot(f"snapshot {stored.short_id} cannot be restored: {error}") from error
    text = (
        f"restored snapshot {stored.short_id} of {moment_text(stored.time)} into a scratch server: revision "
        f"{proof.revision}, {proof.key_count} keys, HashKV {found.value}"
    )
    return Outcome(text + (", as recorded" if recorded else "; none was recorded to compare with"), stored)


def known(configuration: Configuration) -> Cluster | None:
    """Return what the members say about the cluster, or else what this host recorded at its last backup."""
    with contextlib.suppress(EtcdError):
        return read_cluster(connection_of(configuration))
    last = read_record(configuration, "backup").snapshot
    if not last:
        return None
    return Cluster(last["cluster_id"], last["revision"], last.get("kube_system_uid", ""), quorum=False)


def find(configuration: Configuration, store: Store, wanted: str, cluster_id: str) -> Stored:
    """Return the stored snapshot that matches. Raises BackupError that lists the choices."""
    stored = store.snapshots(etcd_stored.SNAPSHOT_TAG)
    # Only repositories have backups from before the UID was in the tags.
    uid_of = store.uid_of if isinstance(store, Restic) else None
    return etcd_stored.chosen(stored, wanted, known(configuration), cluster_id, uid_of)


def fetch(configuration: Configuration, wanted: str, cluster_id: str, target: str) -> Outcome:
    """Write a stored snapshot to a file, with its manifest next to it. Raises BackupError, OSError."""
    store = open_repository(configuration)
    stored = find(configuration, store, wanted, cluster_id)
    title = f"snapshot {stored.short_id} of {moment_text(stored.time)}, revision {stored.revision}"
    if Path(target).is_file() and digest_of(target).file == stored.tag("sha256") and Path(target + ".json").is_file():
        return Outcome(f"{target} is already {title}", stored, changed=False)
    Path(target).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with scratch(configuration, "fetch", beside=target) as directory:
        fetch_verified(store, stored, directory)
        # The manifest comes last: a snapshot without one is an unfinished copy.
        Path(target + ".json").unlink(missing_ok=True)
        for name, path in ((plan.SNAPSHOT_NAME, target), (plan.MANIFEST_NAME, target + ".json")):
            with Path(directory, name).open("rb") as stream:
                os.fsync(stream.fileno())
            Path(directory, name).rename(path)
        sync_directory(str(Path(target).parent))
    return Outcome(f"fetched {title} to {target}", stored)


def fetch_verified(
    store: Store, stored: Stored, directory: str, copies: int = 1
) -> tuple[SnapshotProof, dict[str, Any]]:
    """Restore a stored snapshot into a directory, verify it, and return the proof and its manifest.

    Raises UnverifiedSnapshot, BackupError, OSError.
    """
    statistics = os.statvfs(directory)
    free, wanted = statistics.f_bavail * statistics.f_frsize, stored.number("size") * copies + SPARE_BYTES
    if free < wanted:
        raise BackupError(f"{directory}: snapshot {stored.short_id} needs {wanted} bytes, but only {free} are free")
    try:
        store.restore(stored, directory)
    except BackupError as error:
        raise UnverifiedSnapshot(f"snapshot {stored.short_id} cannot be read back: {error}") from error
    path = str(Path(directory, plan.SNAPSHOT_NAME))
    try:
        proof, manifest = prove_with_manifest(path)
    except (EtcdError, OSError) as error:
        raise UnverifiedSnapshot(f"snapshot {stored.short_id} differs from what was stored: {error}") from error
    if not manifest or proof.digest != stored.tag("sha256"):
        raise UnverifiedSnapshot(
            f"snapshot {stored.short_id} differs from what was stored: its SHA-256 is {proof.digest}, but its tag "
            f"in the repository says {stored.tag('sha256')}" + ("" if manifest else "; it has no manifest")
        )
    return proof, manifest


@contextlib.contextmanager
def scratch(configuration: Configuration, name: str, beside: str = "") -> Iterator[str]:
    """Yield an empty directory that only root may read. Removes it afterwards, and first what a killed run left.

    beside: a file on whose file system the directory must be. Only one run at a time on this host can use a name.
    """
    own = Path(configuration.folder)
    directory = Path(beside).parent / f".{name}.plainkube-new" if beside else own / name
    own.mkdir(mode=0o700, parents=True, exist_ok=True)
    with (own / f".{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(directory, ignore_errors=True)
        directory.mkdir(mode=0o700, parents=True)
        try:
            yield str(directory)
        finally:
            shutil.rmtree(directory, ignore_errors=True)


def initialize(configuration: Configuration, replaced: bool) -> Outcome:
    """Create the repository if there is none. Raises BackupError."""
    restic = Restic(configuration)
    address = plan.shown_repository(restic.repository)
    with cluster_lock(configuration, connection_of(configuration)):
        if find_repository(configuration, restic, replaced).id:
            return Outcome(f"the repository {address} exists", changed=False)
        restic.run("init")
        find_repository(configuration, restic, replaced=True)
    return Outcome(f"created the repository {address}")


def repository(configuration: Configuration, replaced: bool, required: bool) -> Outcome:
    """Return the ID of the repository, or an empty text if there is none and none is required. Raises BackupError."""
    restic = Restic(configuration)
    found = find_repository(configuration, restic, replaced)
    if required and not found.id:
        raise RepositoryMissing(
            f"repository {found.address}: it does not exist on this host, but on other etcd hosts it does. A folder "
            "must be on a file system that all etcd hosts share. Is it mounted here?"
        )
    return Outcome(found.id, changed=False)


def connection_of(configuration: Configuration) -> Connection:
    """Return the connection to etcd that the configuration describes."""
    return Connection(
        endpoints=configuration.endpoints,
        ca_cert=configuration.ca_cert,
        client_cert=configuration.client_cert,
        client_key=configuration.client_key,
        timeout=configuration.timeout,
        etcdctl=configuration.etcdctl,
        etcdutl=configuration.etcdutl,
    )
