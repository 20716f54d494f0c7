# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans snapshots of etcd: their names, their manifests, whether one is due, and how two differ.

This module reads no files and opens no connections.
"""

from __future__ import annotations

import hashlib
import re
import string
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timezone
from typing import Any

from .._base.atomic_files import TEMPORARY_SUFFIX
from .._base.errors import EtcdError
from .._base.formats import SNAPSHOT_MANIFEST
from .._etcd.cluster import Hash, Seen, minor_of
from .._etcd.pages import KeyValue
from .._etcd.proofs import SnapshotProof

DEFAULT_NAME = "etcd-{time}-{revision}.db"
# With what each placeholder in a name is replaced.
NAME_FIELDS = {"time": r"\d{8}T\d{6}Z", "revision": r"\d+", "cluster_id": "[0-9a-f]+", "member": ".+"}
MANIFEST_SUFFIX = ".json"
TIME_FORMAT = "%Y%m%dT%H%M%SZ"
FILE, RESTORE = "file", "restore"
VERIFY = (FILE, RESTORE)
# The database may grow while it is read, and unused pages are sent too.
ROOM_FACTOR = 1.1
# A restored copy also has a log, for which etcd allocates this much at once.
LOG_BYTES = 64_000_000


class SnapshotError(EtcdError):
    """A snapshot that was not taken, or that does not match the request."""


class UnknownManifest(SnapshotError):
    """A manifest in a format that this release does not know."""


class InvalidSnapshot(SnapshotError):
    """A complete snapshot that differs from what its member serves, or that does not restore to the same data."""


@dataclass(frozen=True)
class SnapshotOptions:
    """What a caller wants. dest: a directory. min_age: seconds. min_free: bytes that stay free. deadline: seconds.

    keep: how many snapshots stay in the directory, 0 for all.
    """

    dest: str
    name: str = DEFAULT_NAME
    min_age: int = 0
    min_free: int = 0
    verify: str = FILE
    cluster_id: str = ""
    without_quorum: bool = False
    deadline: float = 600.0
    etcd: str = "etcd"
    keep: int = 0


@dataclass(frozen=True)
class Source:
    """The member to take the snapshot from, as it reported itself before."""

    endpoint: str
    title: str
    member_id: int
    name: str
    cluster_id: int
    version: str
    revision: int
    db_size: int


@dataclass(frozen=True)
class Existing:
    """A snapshot in the directory: its file and its manifest."""

    path: str
    size: int
    manifest: Mapping[str, Any]


# --- Before the snapshot ----------------------------------------------------------------------------------------------


def option_faults(options: SnapshotOptions) -> list[str]:
    """Return everything that is wrong with the request."""
    faults = []
    if not options.dest.startswith("/"):
        faults.append(f"dest: must be the absolute path of a folder, not {options.dest!r}")
    if options.verify not in VERIFY:
        faults.append(f"verify: must be {' or '.join(VERIFY)}, not {options.verify!r}")
    for option in ("min_age", "min_free", "keep"):
        if getattr(options, option) < 0:
            faults.append(f"{option}: must be 0 or more, not {getattr(options, option)}")
    if options.deadline <= 0:
        faults.append(f"deadline: must be more than 0 seconds, not {options.deadline:g}")
    if options.cluster_id and number_of(options.cluster_id) is None:
        faults.append(f"cluster_id: {options.cluster_id!r} is not a hexadecimal ID as etcdctl shows it")
    return faults + name_faults(options.name)


def number_of(identity: str) -> int | None:
    """Return a hexadecimal ID as a number, None if it is not one."""
    try:
        return int(identity, 16)
    except ValueError:
        return None


def name_faults(template: str) -> list[str]:
    """Return what is wrong with the template for the file name."""
    try:
        fields = [
            field for _text, field, _format, _conversion in string.Formatter().parse(template) if field is not None
        ]
        unknown = sorted({field for field in fields if field not in NAME_FIELDS})
        if unknown:
            known = ", ".join(f"{{{field}}}" for field in NAME_FIELDS)
            return [f"name: {template!r}: unknown placeholder {{{unknown[0]}}}; use {known}"]
        name = template.format(**dict.fromkeys(NAME_FIELDS, "0"))
    except (ValueError, IndexError, AttributeError, KeyError) as error:
        return [f"name: {template!r} is not a valid template: {error}"]
    if not name or "/" in name or name.startswith(".") or name.endswith((MANIFEST_SUFFIX, ".part")):
        return [
            f"name: {template!r} must be a plain file name: without a slash, not starting with a dot, and not ending "
            f"with {MANIFEST_SUFFIX} or .part"
        ]
    return []


def source_of(seen: Seen) -> Source:
    """Return the member to take a snapshot from. Raises SnapshotError if it did not report its status."""
    if not seen.status:
        raise SnapshotError(f"{seen.title} does not report its status")
    return Source(
        endpoint=seen.endpoint,
        title=seen.title,
        member_id=seen.status.member_id,
        name=seen.name,
        cluster_id=seen.status.cluster_id,
        version=seen.status.version,
        revision=seen.status.revision,
        db_size=seen.status.db_size,
    )


def source_faults(options: SnapshotOptions, source: Source, cluster_ids: Sequence[int]) -> list[str]:
    """Return why no snapshot should be taken from this member. cluster_ids: of all members that answered."""
    faults = []
    found = sorted(f"{cluster:x}" for cluster in cluster_ids)
    if len(found) > 1:
        faults.append(
            f"the endpoints belong to different clusters, {' and '.join(found)}: give the members of one cluster only"
        )
    elif options.cluster_id and number_of(options.cluster_id) != source.cluster_id:
        faults.append(
            f"{source.endpoint} belongs to the cluster {source.cluster_id:x}, not to {options.cluster_id}: the "
            "endpoint is wrong, or the cluster was restored since. If it is the right cluster, change cluster_id"
        )
    return faults


def needed_bytes(options: SnapshotOptions, db_size: int) -> int:
    """Return the space needed for a snapshot. Verifying it with a restore needs the same again."""
    size = int(db_size * ROOM_FACTOR)
    return size + options.min_free + (size + LOG_BYTES if options.verify == RESTORE else 0)


def space_fault(options: SnapshotOptions, db_size: int, free: int) -> str:
    """Return the fault if there is too little space, empty if there is enough."""
    needed = needed_bytes(options, db_size)
    if free >= needed:
        return ""
    return (
        f"{options.dest}: a snapshot of {db_size} bytes needs {needed} bytes, but only {free} are free (verify: "
        f"{options.verify}, min_free: {options.min_free}): free space, or choose another dest"
    )


def recorded_faults(manifest: Any) -> str:
    """Return what a manifest lacks to be reliable, empty if nothing."""
    if not isinstance(manifest, Mapping):
        return "it is not a JSON object"
    wanted = {"sha256": str, "size": int, "revision": int, "cluster_id": str, "verified": str, "taken_at": str}
    missing = [name for name, kind in wanted.items() if not isinstance(manifest.get(name), kind)]
    return f"{', '.join(missing)} missing" if missing else ""


def taken_at(manifest: Mapping[str, Any]) -> datetime | None:
    """Return when a snapshot was taken, None if its manifest has no valid time."""
    try:
        moment = datetime.strptime(str(manifest.get("taken_at")), "%Y-%m-%dT%H:%M:%SZ")
    except ValueError:
        return None
    return moment.replace(tzinfo=timezone.utc)


def reusable_snapshot(
    options: SnapshotOptions, source: Source, existing: Iterable[Existing], now: datetime
) -> Existing | None:
    """Return the newest snapshot that makes a new one unnecessary: verified, recent, and of the current revision.

    Snapshots dated in the future do not count, since they would prevent all others until that time.
    """
    found = []
    for one in existing:
        moment = taken_at(one.manifest)
        age = (now - moment).total_seconds() if moment else -1.0
        if (
            moment
            and 0 <= age < options.min_age
            and not recorded_faults(one.manifest)
            and one.size == one.manifest["size"]
            and one.manifest["revision"] == source.revision
            and one.manifest["cluster_id"] == f"{source.cluster_id:x}"
            and (one.manifest["verified"] == RESTORE or options.verify == FILE)
        ):
            found.append((moment, one))
    return max(found, key=lambda pair: pair[0])[1] if found else None


# --- After the snapshot -----------------------------------------------------------------------------------------------


def file_name(template: str, source: Source, revision: int | str, moment: datetime) -> str:
    """Return the name for a snapshot's file."""
    name = template.format(
        time=moment.strftime(TIME_FORMAT),
        revision=revision,
        cluster_id=f"{source.cluster_id:x}",
        member=source.name or f"{source.member_id:x}",
    )
    return name.replace("/", "_")


def files_to_prune(
    options: SnapshotOptions, newest: str, existing: Iterable[Existing], names: Iterable[str]
) -> list[str]:
    """Return the files to remove, manifests first: old snapshots, and what interrupted runs left.

    newest: the name of the snapshot that was just verified. names: all files in the directory. Those that do not have a
    name from this template belong to somebody else.
    """
    if not options.keep:
        return []
    whole = [one for one in existing if one.size == one.manifest["size"]]
    # Two can be taken within one second.
    ranked = sorted(whole, key=lambda one: (str(one.manifest["taken_at"]), one.manifest["revision"]), reverse=True)
    others = [one.path.rpartition("/")[2] for one in ranked if not one.path.endswith(f"/{newest}")]
    kept = {newest, *others[: options.keep - 1]}
    parts = string.Formatter().parse(options.name)
    template = "".join(re.escape(text) + (NAME_FIELDS[field] if field else "") for text, field, *_rest in parts)
    own = re.compile(f"({template})({re.escape(MANIFEST_SUFFIX)}({re.escape(TEMPORARY_SUFFIX)})?)?")
    found = {name: own.fullmatch(name) for name in names}
    return sorted((name for name, match in found.items() if match and match[1] not in kept), reverse=True)


def proof_faults(source: Source, proof: SnapshotProof) -> list[str]:
    """Return how a verified file contradicts what the member reported."""
    faults = []
    ids = [member["id"] for member in proof.members]
    # Before 3.6, the member list is stored elsewhere, and this one may be from before a restore.
    if minor_of(source.version) >= (3, 6) and f"{source.member_id:x}" not in ids:
        faults.append(
            f"its member list ({', '.join(ids) or 'empty'}) lacks {source.member_id:x}, the member that it was taken "
            "from: it is from another cluster"
        )
    if proof.revision < source.revision:
        faults.append(f"it is at revision {proof.revision}, but the member was already at {source.revision}")
    return faults


def restore_faults(proof: SnapshotProof, revision: int, key_count: int, found: Hash, wanted: Hash) -> list[str]:
    """Return how a restored copy differs from the file, and from the member's data at the same compact revision."""
    faults = []
    if revision != proof.revision:
        faults.append(f"the restored copy is at revision {revision} instead of {proof.revision}")
    if key_count != proof.key_count:
        faults.append(f"the restored copy has {key_count} keys instead of {proof.key_count}")
    if found.value != wanted.value:
        faults.append(
            f"the restored copy's HashKV at revision {proof.revision} is {found.value}, but that of the member is "
            f"{wanted.value}"
        )
    return faults


def manifest_of(
    source: Source,
    proof: SnapshotProof,
    name: str,
    moment: datetime,
    seconds: float,
    host: str,
    hash_kv: Hash | None = None,
) -> dict[str, Any]:
    """Return the manifest of a snapshot. hash_kv: of a restored copy, equal to that of the member."""
    facts = asdict(proof)
    return {
        "format": SNAPSHOT_MANIFEST.version,
        "file": name,
        "sha256": facts.pop("digest"),
        **facts,
        "cluster_id": f"{source.cluster_id:x}",
        "member_id": f"{source.member_id:x}",
        "member": source.name,
        "endpoint": source.endpoint,
        "etcd_version": source.version,
        "host": host,
        "taken_at": moment.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "seconds": round(seconds, 3),
        "verified": RESTORE if hash_kv else FILE,
        "hash_kv": asdict(hash_kv) if hash_kv else None,
    }


def manifest_faults(manifest: Mapping[str, Any], proof: SnapshotProof) -> list[str]:
    """Return how a file differs from what its manifest records."""
    found = {"sha256": proof.digest, "size": proof.size, "revision": proof.revision, "key_count": proof.key_count}
    return [
        f"its {name} is {value}, the manifest records {manifest[name]}"
        for name, value in found.items()
        if name in manifest and manifest[name] != value
    ]


# --- Keys -------------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Content:
    """What must be equal for a key to be the same in two snapshots: its value, not when it was written."""

    digest: bytes
    lease: int


def content_of(key: KeyValue) -> Content:
    """Return what is compared for a key."""
    return Content(hashlib.blake2b(key.value, digest_size=16).digest(), key.lease)


@dataclass(frozen=True)
class Difference:
    """Names of keys that only the second snapshot has, that only the first has, and that have another value or
    lease."""

    added: list[bytes]
    removed: list[bytes]
    changed: list[bytes]


def difference(first: Mapping[bytes, Content], second: Iterable[tuple[bytes, Content]]) -> Difference:
    """Return what changed from the first to the second snapshot."""
    added, changed = [], []
    seen = set()
    for key, content in second:
        seen.add(key)
        before = first.get(key)
        if before is None:
            added.append(key)
        elif (before.digest, before.lease) != (content.digest, content.lease):
            changed.append(key)
    return Difference(sorted(added), sorted(key for key in first if key not in seen), sorted(changed))
