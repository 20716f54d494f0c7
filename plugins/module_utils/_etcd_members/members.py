# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans changes to an etcd cluster's member list, and the order of defragmentation. Pure functions: the modules act."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._base.errors import EtcdError
from .._etcd.cluster import LAG_AT_MOST, Member, Seen, View, damaged, data_agree, fragmentation, lag, minor_of
from .quorum import add_refusal, promote_refusal, rebuild_advice, remove_refusal, replace_refusal

PRESENT, PROMOTED, ABSENT, REPLACED = "present", "promoted", "absent", "replaced"
FIRST_WITH_LEARNERS = (3, 4)


@dataclass(frozen=True)
class Wanted:
    """What the member list should contain for one member."""

    state: str
    name: str = ""
    peer_urls: tuple[str, ...] = ()
    learner: bool = True

    @property
    def title(self) -> str:
        """The name for messages."""
        return " ".join([*([self.name] if self.name else []), *self.peer_urls])


@dataclass(frozen=True)
class Step:
    """One change to the member list: add, promote, remove or replace, or nothing (empty)."""

    action: str
    seen: Seen | None = None


def wanted_faults(wanted: Wanted) -> list[str]:
    """Return what is wrong with the request."""
    faults = []
    if not wanted.name and not wanted.peer_urls:
        faults.append("name or peer_urls is required to identify the member")
    if wanted.state in (PRESENT, REPLACED) and not wanted.peer_urls:
        faults.append(f"state {wanted.state} requires peer_urls, where the other members reach this one")
    return faults


def plan_member(view: View, wanted: Wanted) -> Step:
    """Return the next change. Raises EtcdError if it is not safe now."""
    seen = find_member(view, wanted)
    if wanted.state == ABSENT:
        if seen is None:
            return Step("")
        _refuse(f"{seen.title} cannot be removed now", remove_refusal(view, seen))
        return Step("remove", seen)
    if wanted.state == REPLACED:
        return _plan_replacement(view, wanted, seen)
    if wanted.state == PROMOTED:
        if seen is None:
            known = ", ".join(other.title for other in view.members)
            raise EtcdError(
                f"{wanted.title} is not a member, so it cannot be promoted: add it first (members: {known})"
            )
        return Step("promote", seen) if seen.learner else Step("")
    if seen is not None:
        return Step("")
    kind = "learner" if wanted.learner else "voting member"
    if wanted.learner and any(
        seen.status and minor_of(seen.status.version) < FIRST_WITH_LEARNERS for seen in view.answered
    ):
        raise EtcdError(
            f"{wanted.title} cannot be added as a learner: learners need etcd 3.4 or newer; set learner to false"
        )
    _refuse(f"{wanted.title} cannot be added as a {kind} now", add_refusal(view, wanted.learner))
    return Step("add")


def _plan_replacement(view: View, wanted: Wanted, seen: Seen | None) -> Step:
    """Return the step that lets a member start again without data. Raises EtcdError if the others still need it."""
    if seen and seen.member and set(seen.member.peer_urls) == set(wanted.peer_urls):
        if seen.healthy and not seen.learner and data_agree(view) is not False and seen not in damaged(view):
            return Step("")
        # A learner with a name has started, so the data that it fetched since is good.
        if seen.learner and seen.name:
            return Step("")
    _refuse(f"{wanted.title} cannot be replaced now", replace_refusal(view, seen))
    return Step("replace", seen)


def find_member(view: View, wanted: Wanted) -> Seen | None:
    """Return the matching member. Raises EtcdError if name and URLs belong to different members."""
    by_name = view.find(name=wanted.name) if wanted.name else None
    by_url = view.find(peer_urls=wanted.peer_urls) if wanted.peer_urls else None
    seen = by_url or by_name
    if seen is None or seen.member is None:
        return None
    if wanted.name and seen.name and seen.name != wanted.name:
        raise EtcdError(
            f"{', '.join(wanted.peer_urls)} is member {seen.title}, not {wanted.name}: correct name or peer_urls"
        )
    moved = bool(wanted.peer_urls) and set(seen.member.peer_urls) != set(wanted.peer_urls)
    if moved and wanted.state != REPLACED:
        raise EtcdError(
            f"member {seen.title} has the peer URLs {', '.join(seen.member.peer_urls)}, not "
            f"{', '.join(wanted.peer_urls)}: remove it first (state absent with its name only), then add it with the "
            "new URLs"
        )
    return seen


def newcomers(info: Mapping[str, Any], peer_urls: Mapping[str, str]) -> list[str]:
    """Return the hosts that have yet to join a running cluster, in their order: there can be only one learner.

    info: the result of etcd_info. peer_urls: of all etcd hosts by name. A member that has lost its data is not new.
    """
    if not info.get("quorum", {}).get("reached"):
        return []
    listed = {
        name: next((one for one in info["members"] if url in one["peer_urls"] or one["name"] == name), None)
        for name, url in sorted(peer_urls.items())
    }
    learners = [name for name, member in listed.items() if member and member["learner"]]
    return learners + [name for name, member in listed.items() if not member]


def promotion_refusal(view: View, wanted: Wanted) -> str:
    """Return why a learner cannot be promoted yet, empty if it can or if it already votes."""
    seen = find_member(view, wanted)
    if seen is None:
        return f"{wanted.title} is no longer a member"
    return promote_refusal(view, seen) if seen.learner else ""


def _refuse(what: str, refusal: str) -> None:
    if refusal:
        raise EtcdError(f"{what}: {refusal}")


def members_after(members: Sequence[Member], step: Step, wanted: Wanted) -> tuple[Member, ...]:
    """Return the member list after a step. A member that is to be added has no ID yet."""
    own = step.seen.id if step.seen else 0
    if step.action == "remove":
        return tuple(member for member in members if member.id != own)
    if step.action == "promote":
        return tuple(
            Member(member.id, member.name, member.peer_urls, member.client_urls) if member.id == own else member
            for member in members
        )
    if step.action in ("add", "replace"):
        others = [member for member in members if not own or member.id != own]
        return (*others, Member(0, "", wanted.peer_urls, learner=wanted.learner))
    return tuple(members)


def initial_cluster(members: Sequence[Member], wanted: Wanted) -> str:
    """Return the value of --initial-cluster for the wanted member. Other members that never started are left out, since
    they have no name."""
    pairs = []
    for member in members:
        name = member.name or (wanted.name if set(member.peer_urls) & set(wanted.peer_urls) else "")
        pairs += [f"{name}={url}" for url in member.peer_urls if name]
    return ",".join(pairs)


def describe(members: Sequence[Member]) -> list[str]:
    """Return one line for each member, for messages and diffs."""
    return [
        f"{member.name or '(not started)'} {', '.join(member.peer_urls)}{' learner' if member.learner else ''}"
        for member in members
    ]


# --- Defragmentation --------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Candidate:
    """A member, how much of its database file is unused, and why it is skipped, if it is."""

    seen: Seen
    size: int
    part: float
    left_alone: str


def candidates(view: View, min_fragmentation: float, min_size: int) -> list[Candidate]:
    """Return all members that answer, in the order of defragmentation.

    Followers come first and the leader last, so that leadership moves only once, to a member that is done.
    """
    found = []
    for seen in view.answered:
        status = seen.status
        part = fragmentation(status) if status else None
        size = status.db_size if status else 0
        if seen.learner:
            reason = "it is a learner"
        elif part is None:
            reason = "its version does not report how much of the file is in use"
        elif size < min_size:
            reason = f"its file is smaller than min_size ({size} of {min_size} bytes)"
        elif part < min_fragmentation:
            reason = f"only {part:.0%} of its file is unused, less than min_fragmentation ({min_fragmentation:.0%})"
        else:
            reason = ""
        found.append(Candidate(seen, size, part or 0.0, reason))
    leader = view.leader
    return sorted(found, key=lambda one: (leader is not None and one.seen.id == leader.id, one.seen.name))


def next_leader(view: View) -> Seen:
    """Return the member that takes over leadership while the leader is defragmented. Raises EtcdError if there is
    none."""
    leader = view.leader
    able = [seen for seen in view.voters if seen.healthy and not (leader and seen.id == leader.id)]
    if not able:
        raise EtcdError("there is no healthy follower to take over leadership")
    return min(able, key=lambda seen: (lag(view, seen) or 0, seen.name))


def corruption_refusal(view: View) -> str:
    """Return why the alarm CORRUPT should stay, empty if all members are known to hold the same data."""
    if wrong := damaged(view):
        return f"the data of {wrong[0].name} is damaged: {rebuild_advice(wrong[0].name)}"
    if not (data_agree(view) and all(seen.hash for seen in view.voters)):
        return "the members' data could not be compared: run this again when all members answer"
    return ""


def disarm_refusal(view: View, quota: int) -> str:
    """Return why the alarms should stay, empty if the members agree and have room.

    quota: of members that report none.
    """
    if view.is_corrupt and (refusal := corruption_refusal(view)):
        return refusal
    if not view.is_full:
        return ""
    for seen in view.members:
        if not seen.status:
            return f"{seen.title} does not answer: start it, then run this again"
        size, limit = seen.status.db_size, seen.status.db_quota or quota
        # Otherwise the next writes would raise it again.
        if size > 0.9 * limit:
            return (
                f"the database of {seen.title} takes {size} of {limit} bytes: increase etcd_quota_bytes and run "
                "site.yml, or delete objects and run plainkube.cluster.defragment_etcd"
            )
    return ""


def defragment_refusal(view: View) -> str:
    """Return why no member should be defragmented now, empty if it is safe."""
    if len(view.cluster_ids) > 1 or view.strangers:
        return "the endpoints belong to more than one cluster"
    ill = [f"{seen.title}: {seen.health_reason or 'unknown reason'}" for seen in view.voters if not seen.healthy]
    if ill:
        return f"not all members are healthy ({'; '.join(ill)})"
    behind = [seen.title for seen in view.voters if (lag(view, seen) or 0) > LAG_AT_MOST]
    if behind:
        return f"{', '.join(behind)} lags behind the leader"
    if view.leader is None:
        return "there is no leader"
    if any(alarm.kind != "NOSPACE" for alarm in view.alarms):
        return "active alarm: " + ", ".join(sorted({alarm.kind for alarm in view.alarms}))
    if data_agree(view) is False:
        return "the members hold different data"
    return ""


def replacement_refusal(
    member: str, members: Sequence[str], playing: Sequence[str], cluster: str, confirmed: bool
) -> str:
    """Return why a run with the hosts `playing` must not replace a member. Empty if it may."""
    if member not in members:
        return f"Name one of {', '.join(members)}: -e member=HOST"
    left_out, others = sorted(set(members) - set(playing)), set(members) & set(playing) - {member}
    if member in left_out or (left_out and not others):
        return f"This run leaves out {', '.join(left_out)}: run it without --limit."
    if not others:
        return "There is no other member to rebuild it from: use plainkube.cluster.restore_etcd."
    return "" if confirmed else f"Give the name of the cluster to go on: -e confirm={cluster}"
