# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stored backups of etcd: which cluster each one is from, and which one to restore.

Backups from several clusters can have the same cluster name: from a lost cluster and its replacement, or from two
clusters with the same name. etcd's cluster ID does not always distinguish them, since it is derived from the members'
addresses and the cluster's name. So each backup has a lineage: the backups of one cluster, whose revision only ever
rises. The highest revision in a lineage is the newest, whatever the clocks of the hosts said.

This module reads no files and opens no connections.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from .._base.errors import EtcdError
from .._base.formats import BACKUP

# Tags for kinds of backups. A snapshot has the first two.
SNAPSHOT_TAG = "plainkube-etcd"
PROVEN_TAG = "proven"
FILES_TAG = "plainkube-files"
# The snapshot is from a member that was cut off from the others.
WITHOUT_QUORUM_TAG = "without-quorum"
# Somebody has asked for the snapshot, so it stays for a week.
ON_DEMAND_TAG = "on-demand"
FORMAT_TAG = f"format={BACKUP.version}"

# Snapshots from hosts whose clock is further ahead would prevent new ones until that time.
CLOCK_TOLERANCE = timedelta(minutes=5)

NEWEST = "newest"
SNAPSHOT_ID = re.compile(r"[0-9a-f]{8,64}")
MOMENT = re.compile(
    r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d))?(?:\.(\d+))?)?\s*(Z|[+-]\d\d:\d\d)?", flags=re.ASCII
)
LINEAGE_TIME = "%Y%m%dT%H%M%SZ"
UID = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")


class BackupError(EtcdError):
    """A backup that failed, or something wrong in the repository."""


# --- Clusters and their backups ---------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Cluster:
    """What a cluster reports about itself.

    id: etcd's cluster ID, which changes with a restore. uid: of the namespace kube-system, which survives a restore but
    is different in a new cluster; empty without Kubernetes. quorum: whether the members agree on the revision.
    """

    id: str
    revision: int
    uid: str = ""
    quorum: bool = True


def uid_in(namespace: bytes) -> str:
    """Return the UID from a namespace object as the API server stores it, empty if it is unreadable."""
    found = UID.search(namespace)
    return found[0].decode() if found else ""


@dataclass(frozen=True)
class Stored:
    """A snapshot in the repository, described by its tags."""

    id: str
    time: datetime
    tags: tuple[str, ...]

    def tag(self, name: str) -> str:
        """Return the value of the tag name=value, empty if there is none."""
        return next((tag[len(name) + 1 :] for tag in self.tags if tag.startswith(name + "=")), "")

    def number(self, name: str) -> int:
        """Return the number in a tag, -1 if there is none."""
        text = self.tag(name)
        return int(text) if text.isdigit() else -1

    @property
    def proven(self) -> bool:
        """Whether it was verified before it was stored."""
        return PROVEN_TAG in self.tags

    @property
    def unreadable(self) -> str:
        """Why this release must neither restore, count nor remove it. Empty if it knows its format."""
        return BACKUP.fault(self.tag("format") or None, f"snapshot {self.short_id}")

    @property
    def revision(self) -> int:
        """The revision of its data, -1 if unknown."""
        return self.number("revision")

    @property
    def lineage(self) -> str:
        """The lineage that it belongs to. Older backups have none, and are grouped by their cluster ID."""
        return self.tag("lineage") or self.tag("cluster-id")

    @property
    def short_id(self) -> str:
        """The beginning of its ID, for messages and input."""
        return self.id[:8]

    def is_of(self, cluster: Cluster) -> bool:
        """Return whether it is from this cluster, or from the one that this cluster was restored from."""
        uid = self.tag("kube-system")
        if uid and cluster.uid:
            return uid == cluster.uid
        return bool(cluster.id) and self.tag("cluster-id") == cluster.id

    def described(self) -> dict[str, Any]:
        """Return its description for metrics and messages."""
        return {
            "id": self.id,
            "time": moment_text(self.time),
            "timestamp": self.time.timestamp(),
            "proven": self.proven,
            "revision": self.revision,
            "key_count": self.number("keys"),
            "size": self.number("size"),
            "sha256": self.tag("sha256"),
            "cluster_id": self.tag("cluster-id"),
            "kube_system_uid": self.tag("kube-system"),
            "lineage": self.lineage,
            "node": self.tag("node"),
            "sealed": self.tag("sealed"),
            "on_demand": ON_DEMAND_TAG in self.tags,
        }


def snapshot_tags(manifest: Mapping[str, Any], host: str, lineage: str, cluster: Cluster) -> list[str]:
    """Return the tags of a verified snapshot."""
    return [
        SNAPSHOT_TAG,
        PROVEN_TAG,
        FORMAT_TAG,
        f"revision={manifest['revision']}",
        f"keys={manifest['key_count']}",
        f"size={manifest['size']}",
        f"sha256={manifest['sha256']}",
        f"cluster-id={manifest['cluster_id']}",
        f"lineage={lineage}",
        f"node={host}",
        *([f"kube-system={cluster.uid}"] if cluster.uid else []),
        *([] if cluster.quorum else [WITHOUT_QUORUM_TAG]),
    ]


def parse_moment(text: str) -> datetime:
    """Return the time from a text such as 2026-11-21T17:05:22.1069Z, by default in UTC. Raises ValueError."""
    found = MOMENT.fullmatch(text.strip())
    if not found:
        raise ValueError(f"{text!r} is not a time such as 2026-11-21T17:05:00Z")
    day, minutes, seconds, fraction, zone = found.groups()
    # Python 3.9 accepts neither Z nor more than six digits.
    whole = f"{day}T{minutes or '00:00'}:{seconds or '00'}.{(fraction or '0')[:6]:0<6}"
    return datetime.fromisoformat(whole + ("+00:00" if zone in (None, "Z") else zone)).astimezone(timezone.utc)


def moment_text(moment: datetime) -> str:
    """Return a time for messages."""
    return moment.astimezone(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def stored_from(answer: Any) -> list[Stored]:
    """Return the snapshots from the output of `restic snapshots --json`, oldest first. Raises BackupError."""
    try:
        found = [
            Stored(str(item["id"]), parse_moment(str(item["time"])), tuple(item.get("tags") or ()))
            for item in answer or ()
        ]
    except (KeyError, TypeError, ValueError) as error:
        raise BackupError(f"restic's list of snapshots has an unknown format: {error!r}") from None
    return sorted(found, key=lambda stored: stored.time)


# --- Lineages ---------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Lineage:
    """The verified snapshots of one cluster, the newest last."""

    name: str
    snapshots: tuple[Stored, ...]

    @property
    def newest(self) -> Stored:
        """The snapshot with the highest revision."""
        return self.snapshots[-1]

    @property
    def began(self) -> datetime:
        """When the cluster was first backed up. The snapshots from that time may be gone."""
        try:
            return datetime.strptime(self.name.partition("-")[0], LINEAGE_TIME).replace(tzinfo=timezone.utc)
        except ValueError:
            return min(item.time for item in self.snapshots)

    def with_tags(self, tags: Iterable[str]) -> Lineage | None:
        """Return the lineage with only the snapshots that have all these tags, None if there is none."""
        found = tuple(item for item in self.snapshots if set(tags) <= set(item.tags))
        return Lineage(self.name, found) if found else None

    @property
    def ended(self) -> datetime:
        """When the cluster was last known to run; snapshots from a member that was cut off do not count."""
        whole = [item.time for item in self.snapshots if WITHOUT_QUORUM_TAG not in item.tags]
        return max(whole or [item.time for item in self.snapshots])

    def described(self) -> str:
        """Return a line for messages that list the choices."""
        last = self.newest
        return (
            f"{last.short_id}: {moment_text(last.time)}, revision {last.revision}, {last.number('keys')} keys, from "
            f"cluster {last.tag('cluster-id')}, the newest of {len(self.snapshots)} since {moment_text(self.began)}"
        )


def lineages(stored: Iterable[Stored]) -> list[Lineage]:
    """Return the verified snapshots by lineage; the lineage with the latest snapshot comes last."""
    found: dict[str, list[Stored]] = {}
    for item in stored:
        if item.proven and not item.unreadable:
            found.setdefault(item.lineage, []).append(item)
    lines = [
        Lineage(name, tuple(sorted(items, key=lambda item: (item.revision, item.time))))
        for name, items in found.items()
    ]
    return sorted(lines, key=lambda line: line.ended)


def own_lineage(stored: Iterable[Stored], cluster: Cluster) -> Lineage | None:
    """Return the lineage that a cluster continues, None if this is its first backup.

    If the members agree on a lower revision than the backups have, it is another cluster, or it was manually reset to
    an earlier state: new backups start another lineage. A member that was cut off may be behind and still belong to the
    same cluster.
    """
    mine = [
        line
        for line in lineages(stored)
        if line.newest.is_of(cluster) and (line.newest.revision <= cluster.revision or not cluster.quorum)
    ]
    return mine[-1] if mine else None


def new_lineage(cluster: Cluster, now: datetime) -> str:
    """Return the name of the lineage that starts with a cluster's first backup."""
    return f"{now.strftime(LINEAGE_TIME)}-{cluster.id}"


def of_quorum(line: Lineage, cluster: Cluster) -> Lineage | None:
    """Return a lineage without the snapshots of members that were cut off, None if it has no others.

    While a cluster has a quorum, such a snapshot must not delay the next one: the other members have newer data.
    Without a quorum all snapshots count.
    """
    found = tuple(item for item in line.snapshots if not cluster.quorum or WITHOUT_QUORUM_TAG not in item.tags)
    return Lineage(line.name, found) if found else None


# --- Which snapshot ---------------------------------------------------------------------------------------------------


def fresh(line: Lineage, now: datetime, since: datetime) -> Stored | None:
    """Return the newest snapshot of a lineage if it was taken after `since`, which makes a new one unnecessary.

    Snapshots dated in the future do not count, since they would prevent all backups until that time.
    """
    past = [item for item in line.snapshots if item.time <= now + CLOCK_TOLERANCE]
    return past[-1] if past and past[-1].time >= since else None


def from_the_future(stored: Iterable[Stored], now: datetime) -> list[Stored]:
    """Return the snapshots whose host had a clock ahead of this one's."""
    return [item for item in stored if item.time > now + CLOCK_TOLERANCE]


def candidates(stored: Iterable[Stored], cluster: Cluster | None) -> list[Lineage]:
    """Return the lineages that can be meant if none is given. cluster: the running one, if known.

    These are its own, and those that ended before it began, since it may be the replacement of a lost cluster. A
    cluster that was backed up after that is another one with the same name.
    """
    found = lineages(stored)
    own = own_lineage(stored, cluster) if cluster else None
    return [line for line in found if line == own or line.ended < own.began] if own else found


def chosen(
    stored: Sequence[Stored],
    wanted: str = NEWEST,
    cluster: Cluster | None = None,
    cluster_id: str = "",
    uid_of: Callable[[Stored], str] | None = None,
) -> Stored:
    """Return the snapshot to restore: `newest`, the one with this ID prefix, or the last one taken until a time.

    cluster: the running one, if known. cluster_id: etcd's ID of the cluster to restore, if given. Without it, the
    snapshot is from the running cluster, if no other cluster can be meant. uid_of: reads the UID of kube-system from
    the data of a snapshot. Raises BackupError that lists the choices.
    """
    for item in stored:
        # It may be the newest one.
        if item.unreadable and (item.id.startswith(wanted) or not SNAPSHOT_ID.fullmatch(wanted)):
            raise BackupError(f"{item.unreadable}, or choose another snapshot by its ID")
    proven = [item for item in stored if item.proven]
    if not proven:
        raise BackupError("there is no verified snapshot with this cluster's name")
    if SNAPSHOT_ID.fullmatch(wanted):
        matches = [item for item in proven if item.id.startswith(wanted)]
        if len(matches) == 1:
            return matches[0]
        raise BackupError(
            f"{len(matches)} verified snapshots have an ID that starts with {wanted}. {choice(lineages(proven))}"
        )
    moment = _moment_of(wanted)
    # The ID may be copied from elsewhere, with prefix or leading zeros.
    cluster_id = re.sub(r"^(0x)?0*", "", cluster_id.strip().lower())
    named = [item for item in proven if not cluster_id or item.tag("cluster-id") == cluster_id]
    running = None if cluster_id else cluster
    lines, doubt = joined(candidates(named, running), uid_of)
    if not lines:
        reason = f"there is no verified snapshot of the cluster {cluster_id}"
    elif len(lines) > 1:
        reason = f"there are snapshots of {len(lines)} clusters with this name{doubt}"
    elif running and not own_lineage(named, running):
        reason = f"there is no snapshot of the running cluster ({running.id})"
    else:
        until = [item for item in lines[0].snapshots if moment is None or item.time <= moment]
        if until:
            return until[-1]
        reason = f"there is no verified snapshot from before {wanted}"
    raise BackupError(f"{reason}. {choice(candidates(proven, cluster))}")


def joined(lines: list[Lineage], uid_of: Callable[[Stored], str] | None) -> tuple[list[Lineage], str]:
    """Return lineages as one if they are provably from one cluster. Otherwise return them with the reason, if any.

    Backups of the first format have only the cluster ID, which each restore changes. They are from one cluster if each
    lineage begins after the previous one with a higher revision, and their data has the same UID of kube-system.
    """
    if len(lines) < 2 or uid_of is None or any(line.newest.tag("lineage") for line in lines[:-1]):
        return lines, ""
    doubt = _order_fault(lines) or _uid_fault([line.newest for line in lines], uid_of)
    if doubt:
        return lines, f". They do not count as one cluster that was restored, because {doubt}"
    return [Lineage(lines[-1].name, tuple(item for line in lines for item in line.snapshots))], ""


def _order_fault(lines: Sequence[Lineage]) -> str:
    for earlier, later in zip(lines, lines[1:]):
        names = f"{earlier.newest.tag('cluster-id')} and {later.newest.tag('cluster-id')}"
        if earlier.ended >= later.began:
            return f"{names} were backed up during the same period"
        if earlier.newest.revision >= later.snapshots[0].revision:
            return f"the revision did not rise between {names}"
    return ""


def _uid_fault(snapshots: Sequence[Stored], uid_of: Callable[[Stored], str]) -> str:
    uids = set()
    for item in snapshots:
        try:
            uid = item.tag("kube-system") or uid_of(item)
        except (EtcdError, OSError) as error:
            return f"snapshot {item.short_id} cannot be read ({error})"
        if not uid:
            return f"snapshot {item.short_id} has no namespace kube-system that identifies its cluster"
        uids.add(uid)
        if len(uids) > 1:
            return "their namespaces kube-system have different UIDs"
    return ""


def _moment_of(wanted: str) -> datetime | None:
    """Return the requested time, None for the newest snapshot. Raises BackupError."""
    if wanted in (NEWEST, "latest"):
        return None
    try:
        return parse_moment(wanted)
    except ValueError as error:
        raise BackupError(
            f"snapshot: {error}. Use such a time, an ID of at least 8 hexadecimal digits, or {NEWEST}"
        ) from None


def choice(lines: Iterable[Lineage]) -> str:
    """Return the choices as text."""
    return "Choose a snapshot by its ID. The newest of each cluster:" + "".join(
        f"\n  {line.described()}" for line in lines
    )
