# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the answers of an etcd cluster's members mean. Pure functions: cluster_io.py asks the members.

A healthy member has a leader and can commit. That says nothing about its data: only equal HashKV values of all members
at one revision, and revisions that fit the raft log, show that the members hold the same data.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import combinations
from typing import Any

from .._base.errors import EtcdError
from .gateway import as_int

# A member this many raft entries behind its leader is lagging. On a busy cluster, members always differ by a few.
LAG_AT_MOST = 1000
ALARM_KINDS = {1: "NOSPACE", 2: "CORRUPT"}

Version = tuple[int, int, int]


@dataclass(frozen=True)
class Member:
    """An entry of the cluster's member list. A member that was added but never started has no name."""

    id: int
    name: str
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...] = ()
    learner: bool = False

    @property
    def title(self) -> str:
        """The name for messages."""
        return f"{self.name or 'not started'} ({self.id:x})"


@dataclass(frozen=True)
class Alarm:
    """An active alarm, which restricts the cluster until it is disarmed. kind: NOSPACE or CORRUPT."""

    member_id: int
    kind: str


@dataclass(frozen=True)
class Status:
    """What a member reports about itself. None: its version does not report this."""

    member_id: int
    cluster_id: int
    version: str
    leader_id: int
    raft_term: int
    raft_index: int
    applied_index: int
    revision: int
    db_size: int
    db_size_in_use: int | None = None
    db_quota: int | None = None
    storage_version: str | None = None
    learner: bool = False
    alarms: tuple[Alarm, ...] | None = None


@dataclass(frozen=True)
class Hash:
    """HashKV of one member. Two hashes are comparable only at the same revision and the same compact revision."""

    value: int
    revision: int
    compact_revision: int


@dataclass(frozen=True)
class Unreadable:
    """Something that could not be read: what, from which endpoint, and why."""

    what: str
    endpoint: str
    why: str


@dataclass(frozen=True)
class Seen:
    """A member and what it answered. endpoint: where it was asked, empty if it has none."""

    endpoint: str
    member: Member | None = None
    status: Status | None = None
    healthy: bool = False
    health_reason: str = ""
    hash: Hash | None = None
    # The member list as this member knows it, without asking the others.
    known: tuple[Member, ...] | None = None
    # The IDs of the members that do not answer its host. See _etcd_members/links.py.
    unreached: frozenset[int] = frozenset()

    @property
    def id(self) -> int:
        """The member ID, 0 while unknown."""
        return self.status.member_id if self.status else self.member.id if self.member else 0

    @property
    def name(self) -> str:
        """The name, empty while unknown."""
        return self.member.name if self.member else ""

    @property
    def title(self) -> str:
        """The name for messages."""
        return self.member.title if self.member else self.endpoint

    @property
    def learner(self) -> bool:
        """Whether it is a learner, which has no vote."""
        return bool(self.member and self.member.learner) or bool(self.status and self.status.learner)

    @property
    def leads(self) -> bool:
        """Whether it reports that it is the leader."""
        return self.status is not None and self.status.leader_id == self.status.member_id


@dataclass(frozen=True)
class View:
    """A cluster at one moment: all members, including those that did not answer, and what could not be read."""

    members: tuple[Seen, ...]
    unreadable: tuple[Unreadable, ...] = ()
    cluster_version: str = ""
    # Revision faults that were still there on the second reading.
    revision_faults: tuple[str, ...] = ()
    # Servers that answer at a given endpoint but are not members: of another cluster, or removed from this one.
    strangers: tuple[Seen, ...] = ()

    @property
    def answered(self) -> list[Seen]:
        """Members that reported their status."""
        return [seen for seen in self.members if seen.status]

    @property
    def voters(self) -> list[Seen]:
        """Voting members, including those that are down."""
        return [seen for seen in self.members if not seen.learner]

    @property
    def learners(self) -> list[Seen]:
        """Members without a vote."""
        return [seen for seen in self.members if seen.learner]

    @property
    def quorum(self) -> int:
        """The number of voting members that must agree."""
        return len(self.voters) // 2 + 1

    @property
    def healthy_voters(self) -> int:
        """The number of healthy voting members."""
        return sum(seen.healthy for seen in self.voters)

    @property
    def has_quorum(self) -> bool:
        """Whether the cluster can commit: one healthy voting member proves it."""
        return self.healthy_voters > 0

    @property
    def margin(self) -> int:
        """How many more voting members can fail before the quorum is lost; negative if it is lost already."""
        return self.healthy_voters - self.quorum

    @property
    def leader(self) -> Seen | None:
        """The leader, if a member with the newest term knows it."""
        newest = max((seen.status.raft_term for seen in self.members if seen.status), default=0)
        for seen in self.members:
            if seen.leads and seen.status and seen.status.raft_term == newest:
                return seen
        return None

    @property
    def revision(self) -> int | None:
        """The newest revision of all members."""
        return max((seen.status.revision for seen in self.members if seen.status), default=None)

    @property
    def cluster_ids(self) -> list[int]:
        """IDs of the clusters that the members belong to; more than one is a fault."""
        return sorted({seen.status.cluster_id for seen in (*self.members, *self.strangers) if seen.status})

    @property
    def is_full(self) -> bool:
        """Whether the cluster refuses writes, because a database has reached its quota."""
        return any(alarm.kind == "NOSPACE" for alarm in self.alarms)

    @property
    def is_corrupt(self) -> bool:
        """Whether the cluster refuses writes, because it has found wrong data on a member."""
        return any(alarm.kind == "CORRUPT" for alarm in self.alarms)

    @property
    def alarms(self) -> list[Alarm]:
        """Alarms that any member reports."""
        found = {alarm for seen in self.answered for alarm in (seen.status.alarms if seen.status else None) or ()}
        return sorted(found, key=lambda alarm: (alarm.member_id, alarm.kind))

    def find(self, name: str = "", id: int = 0, peer_urls: Iterable[str] = ()) -> Seen | None:
        """Return the member with this name, this ID or one of these peer URLs."""
        wanted = set(peer_urls)
        for seen in self.members:
            urls = seen.member.peer_urls if seen.member else ()
            if (name and seen.name == name) or (id and seen.id == id) or wanted & set(urls):
                return seen
        return None


# --- Parsing answers --------------------------------------------------------------------------------------------------


def parse_version(text: str) -> Version:
    """Return a version such as 3.5.16 as numbers, ignoring any suffix. Raises EtcdError."""
    match = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?", text.strip())
    if not match:
        raise EtcdError(f"{text!r} is not a version such as 3.6.14")
    return int(match[1]), int(match[2]), int(match[3] or 0)


def minor_of(text: str) -> tuple[int, int]:
    """Return major and minor version."""
    return parse_version(text)[:2]


def parse_members(answer: Mapping[str, Any]) -> tuple[Member, ...]:
    """Return the member list from a cluster/member/list call, sorted by name."""
    members = [
        Member(
            id=as_int(entry.get("ID")),
            name=entry.get("name") or "",
            peer_urls=tuple(entry.get("peerURLs") or ()),
            client_urls=tuple(entry.get("clientURLs") or ()),
            learner=bool(entry.get("isLearner")),
        )
        for entry in answer.get("members") or ()
    ]
    return tuple(sorted(members, key=lambda member: (not member.name, member.name, member.id)))


def parse_status(answer: Mapping[str, Any]) -> Status:
    """Return the content of a maintenance/status call."""
    header = answer.get("header") or {}
    version = str(answer.get("version") or "")
    index = as_int(answer.get("raftIndex"))
    # 3.3 reports neither its applied index nor its alarms.
    old = not version or minor_of(version) < (3, 4)
    in_use, quota = answer.get("dbSizeInUse"), answer.get("dbSizeQuota")
    return Status(
        member_id=as_int(header.get("member_id")),
        cluster_id=as_int(header.get("cluster_id")),
        version=version,
        leader_id=as_int(answer.get("leader")),
        raft_term=as_int(answer.get("raftTerm")),
        raft_index=index,
        applied_index=index if old else as_int(answer.get("raftAppliedIndex")),
        revision=as_int(header.get("revision")),
        db_size=as_int(answer.get("dbSize")),
        db_size_in_use=None if in_use is None else as_int(in_use),
        db_quota=None if quota is None else as_int(quota),
        storage_version=answer.get("storageVersion") or None,
        learner=bool(answer.get("isLearner")),
        alarms=None if old else parse_errors(answer.get("errors") or ()),
    )


def parse_errors(errors: Iterable[str]) -> tuple[Alarm, ...]:
    """Return the alarms among the errors that a status lists."""
    found = (re.search(r"memberID:(\d+).*alarm:(\w+)", error) for error in errors)
    return tuple(Alarm(int(match[1]), match[2]) for match in found if match)


def parse_alarms(answer: Mapping[str, Any]) -> tuple[Alarm, ...]:
    """Return the alarms from a maintenance/alarm call, or from etcdctl, which prints their numbers."""
    return tuple(
        Alarm(as_int(entry.get("memberID")), ALARM_KINDS.get(entry["alarm"], str(entry["alarm"])))
        for entry in answer.get("alarms") or ()
        if entry.get("alarm")
    )


def parse_hash(answer: Mapping[str, Any], revision: int) -> Hash:
    """Return the content of a maintenance/hashkv call at this revision. 0: at the member's newest one."""
    revision = revision or as_int(answer.get("header", {}).get("revision"))
    # Without a compaction this is 0 in some versions and -1 in others.
    compacted = max(0, as_int(answer.get("compact_revision")))
    return Hash(as_int(answer.get("hash")), as_int(answer.get("hash_revision"), revision) or revision, compacted)


def unreached_key(member_id: int) -> str:
    """Return the key in which a member's host notes the IDs of the peers that do not answer it."""
    return f"plainkube/unreached/{member_id:x}"


def assemble(
    found: Mapping[str, Seen],
    endpoints: Sequence[str],
    unreadable: Iterable[Unreadable],
    cluster_versions: Mapping[str, str],
) -> View:
    """Return one view of what the endpoints answered: each member once, in the order of the member list.

    The list of the member with the highest applied index counts: a newly elected leader may not know the last change.
    If a member was asked at two endpoints, the endpoint given by the caller is kept. Without any member list there is
    one entry for each endpoint.
    """
    answered = sorted(
        (seen for seen in found.values() if seen.status),
        key=lambda seen: (seen.endpoint not in endpoints, list(found).index(seen.endpoint)),
    )
    able = [seen for seen in answered if seen.known]
    first = max(able, key=lambda seen: (_applied(seen), seen.leads), default=None)
    members: list[Seen] = []
    if first is None:
        members = list(found.values())
    else:
        for member in first.known or ():
            urls = [url.rstrip("/") for url in member.client_urls]
            at = [seen for seen in answered if seen.id == member.id]
            at += [found[url] for url in urls if url in found]
            seen = at[0] if at else Seen(urls[0] if urls else "", health_reason="it has never started")
            members.append(replace(seen, member=member))
    known = {seen.id for seen in members}
    return View(
        members=tuple(members),
        unreadable=tuple(sorted(unreadable, key=lambda one: (one.endpoint, one.what))),
        cluster_version=cluster_versions.get(first.endpoint, "") if first else "",
        strangers=tuple(seen for seen in answered if seen.id not in known),
    )


def _applied(seen: Seen) -> int:
    return seen.status.applied_index if seen.status else 0


# --- Assessment -------------------------------------------------------------------------------------------------------


def lag(view: View, seen: Seen) -> int | None:
    """Return how many raft entries a member still has to apply, compared with its leader or the most advanced
    member."""
    if not seen.status:
        return None
    first = view.leader
    newest = first.status.raft_index if first and first.status else 0
    newest = max([newest, *(other.status.applied_index for other in view.answered if other.status)])
    return max(0, newest - seen.status.applied_index)


def fragmentation(status: Status) -> float | None:
    """Return the unused share of the database file, from 0 to 1."""
    if status.db_size_in_use is None or status.db_size <= 0:
        return None
    return max(0.0, 1 - status.db_size_in_use / status.db_size)


def broken_links(members: Iterable[Seen]) -> list[tuple[Seen, Seen]]:
    """Return the pairs of healthy members that are not connected. Both may well be connected to the leader."""
    pairs = combinations([seen for seen in members if seen.healthy], 2)
    return [(one, other) for one, other in pairs if other.id in one.unreached or one.id in other.unreached]


def unconnected(view: View, seen: Seen) -> list[str]:
    """Return the names of the healthy voting members to which a healthy member has no connection."""
    return [other.name for pair in broken_links(view.voters) if seen in pair for other in pair if other is not seen]


def link_fault(pairs: Iterable[tuple[str, str]]) -> str:
    """Return which members, given by their names, are not connected, and what to do. Empty without any."""
    faults = ", ".join(f"{one} has no connection to {other}" for one, other in pairs)
    return faults and f"{faults}: allow etcd's peer port between these hosts in both directions"


def damaged(view: View) -> list[Seen]:
    """Return the members with wrong data: they have the alarm CORRUPT, or a majority has another hash."""
    named = {alarm.member_id for alarm in view.alarms if alarm.kind == "CORRUPT"}
    hashes = Counter(seen.hash for seen in view.voters if seen.hash)
    right = [one for one, count in hashes.items() if count >= view.quorum and data_agree(view) is False]
    return [seen for seen in view.members if seen.id in named or (seen.hash and right and seen.hash not in right)]


def snapshot_members(view: View, lag_at_most: int = LAG_AT_MOST, without_quorum: bool = False) -> list[Seen]:
    """Return the members that can provide a snapshot: healthy, voting, up to date and undamaged. The best comes first.

    without_quorum: if none is healthy, return the most advanced member that answers. Raises EtcdError with the reasons.
    """
    wrong = damaged(view)
    able = [seen for seen in view.members if seen.status and not seen.learner and seen not in wrong]
    fit = [seen for seen in able if seen.healthy and (lag(view, seen) or 0) <= lag_at_most]
    if fit:
        return sorted(fit, key=lambda seen: (seen.leads, lag(view, seen) or 0, seen.id))
    if able and without_quorum:
        return [max(able, key=lambda seen: (seen.status.applied_index if seen.status else 0, seen.id))]
    reasons = [
        f"{seen.title}: "
        + (
            "is a learner"
            if seen.learner
            else "has the alarm CORRUPT"
            if seen in wrong
            else f"is {lag(view, seen)} raft entries behind"
            if seen.healthy
            else seen.health_reason or "is not healthy"
        )
        for seen in view.members
    ]
    raise EtcdError(f"no member can provide a snapshot: {'; '.join(reasons)}")


def data_agree(view: View) -> bool | None:
    """Return whether all members with a known hash hold the same data; None if they cannot be compared."""
    if view.revision_faults or len(view.cluster_ids) > 1:
        return False
    hashes = [seen.hash for seen in view.members if seen.hash]
    if not hashes or len({(one.revision, one.compact_revision) for one in hashes}) > 1:
        return None
    return len({one.value for one in hashes}) == 1


def hash_revision(statuses: Iterable[Status]) -> int:
    """Return the newest revision that all these members have."""
    return min(status.revision for status in statuses)


@dataclass(frozen=True)
class Position:
    """A member's revision, and the raft index that it had applied at that moment: between low and high."""

    title: str
    revision: int
    low: int
    high: int

    @classmethod
    def at(cls, seen: Seen) -> Position:
        """Return the position from one status, whose numbers are not read at exactly the same moment."""
        status = seen.status
        if status is None:
            raise ValueError(f"{seen.title} reported no status")
        return cls(seen.title, status.revision, status.applied_index, status.applied_index)


def revision_faults(positions: Sequence[Position]) -> list[str]:
    """Return which members' revisions do not fit the raft log.

    Each log entry raises the revision by one or not at all. So a member whose revision is ahead of another's must have
    applied at least as many more entries. After a restore with a different revision bump or from a different snapshot,
    this no longer holds.
    """
    faults = []
    for ahead in positions:
        for behind in positions:
            more = ahead.revision - behind.revision
            if more > 0 and more > ahead.high - behind.low:
                faults.append(
                    f"{ahead.title} is {more} revisions ahead of {behind.title} but only {ahead.high - behind.low} "
                    "raft entries: their data does not come from the same log"
                )
    return faults


def list_faults(view: View) -> list[str]:
    """Return which members have a different member list than the most advanced member."""
    able = [seen for seen in view.answered if seen.known is not None]
    if not able:
        return []
    first = max(able, key=lambda seen: (seen.leads, seen.status.applied_index if seen.status else 0))

    def known(seen: Seen) -> set[tuple[int, tuple[str, ...], bool]]:
        return {(member.id, member.peer_urls, member.learner) for member in seen.known or ()}

    return [
        f"{seen.title} has a different member list than {first.title}: "
        f"{', '.join(member.title for member in seen.known or ())} instead of "
        f"{', '.join(member.title for member in first.known or ())}"
        for seen in able
        # A member that lags may not know of a change yet.
        if known(seen) != known(first) and (lag(view, seen) or 0) == 0
    ]


def problems(view: View) -> list[str]:
    """Return everything that is wrong with a cluster, one sentence each, with what to do."""
    found = []
    if len(view.cluster_ids) > 1:
        pairs = ", ".join(f"{seen.title} {seen.status.cluster_id:x}" for seen in view.answered if seen.status)
        found.append(
            f"the members belong to different clusters ({pairs}): check the endpoints; if they are right, a restore "
            "failed"
        )
    if not view.has_quorum:
        found.append(
            f"no quorum: only {view.healthy_voters} of {len(view.voters)} voting members are healthy, and "
            f"{view.quorum} are needed: start the others. If they are lost, run plainkube.cluster.restore_etcd -e "
            f"etcd_restore_from_member={next((seen.name for seen in view.answered if seen.name), 'HOST')}"
        )
    found += [
        f"{seen.title} is not healthy: {seen.health_reason or 'unknown reason'}"
        for seen in view.members
        if not seen.healthy and not seen.learner
    ]
    found += [
        f"{seen.endpoint} answers as member {seen.id:x}, which is not in this cluster: check the endpoint and the "
        "data folder of this server"
        for seen in view.strangers
    ]
    names = {seen.id: seen.title for seen in view.members}
    for alarm in view.alarms:
        advice = (
            "compact and defragment the database, then disarm the alarm"
            if alarm.kind == "NOSPACE"
            else "rebuild this member with plainkube.cluster.replace_etcd_member, which also disarms the alarm"
        )
        found.append(f"alarm {alarm.kind} on {names.get(alarm.member_id, format(alarm.member_id, 'x'))}: {advice}")
    if data_agree(view) is False and len(view.cluster_ids) < 2:
        found.append(
            "the members hold different data although they are healthy: find out which data is right before you "
            "change anything"
        )
    found += view.revision_faults
    found += list_faults(view)
    found += [
        f"{seen.title} is {lag(view, seen)} raft entries behind its leader"
        for seen in view.members
        if (lag(view, seen) or 0) > LAG_AT_MOST
    ]
    minors = sorted({minor_of(seen.status.version) for seen in view.answered if seen.status and seen.status.version})
    if len(minors) > 1:
        texts = " and ".join(".".join(map(str, minor)) for minor in minors)
        found.append(f"the members run different minor versions, {texts}: finish the upgrade")
    for seen in view.answered:
        if seen.status and parse_version(seen.status.version or "0.0.0") in ((3, 5, 0), (3, 5, 1), (3, 5, 2)):
            found.append(
                f"{seen.title} runs {seen.status.version}, which can lose data when it is killed: upgrade to 3.5.4 or "
                "newer"
            )
    return found


def hexadecimal(id: int) -> str:
    """Return an ID as etcdctl shows it."""
    return format(id, "x")
