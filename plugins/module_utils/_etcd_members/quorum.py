# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether an etcd member can be stopped, restarted, removed, replaced, added or promoted now, by etcd's member list.

Each function returns the reason against it, empty if it is safe. A member that does not answer counts as down.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._etcd.cluster import LAG_AT_MOST, Seen, View, broken_links, damaged, data_agree, hexadecimal, lag, link_fault


def stop_refusal(view: View, seen: Seen) -> str:
    """Return why a member should not be stopped now."""
    if not seen.learner and len(view.voters) == 1:
        return "it is the only voting member"
    return _others_refusal(view, seen, view.quorum)


def restart_refusal(view: View, seen: Seen) -> str:
    """Return why a member's process should not be restarted now.

    With one or two members, each restart costs the quorum. Then all other members must be healthy, to keep the
    interruption short.
    """
    return _others_refusal(view, seen, min(view.quorum, len(view.voters) - 1))


def rollback_refusal(view: View, seen: Seen) -> str:
    """Return why a member that has failed after a change should not be restarted once more.

    If there is no quorum although enough other members answer, this member is the one that is missing.
    """
    others = [other for other in view.voters if other is not seen and other.status]
    if not view.has_quorum and len(others) + 1 >= view.quorum:
        return ""
    return restart_refusal(view, seen)


def _others_refusal(view: View, seen: Seen, wanted: int) -> str:
    """Return why a member cannot be spared, if this many of the others have to stay available."""
    if seen.learner:
        return ""
    healthy = [other for other in view.voters if other is not seen and other.healthy]
    if len(healthy) < wanted:
        return (
            f"only {len(healthy)} of the other {len(view.voters) - 1} voting members are healthy, and {wanted} are "
            "needed"
        )
    behind = [other.title for other in healthy if (lag(view, other) or 0) > LAG_AT_MOST]
    if len(healthy) - len(behind) < wanted:
        return f"{', '.join(behind)} is more than {LAG_AT_MOST} raft entries behind: wait until it has caught up"
    if data_agree(view) is False:
        return "the members hold different data: repair that first"
    return _links_refusal(view, seen)


def _links_refusal(view: View, seen: Seen) -> str:
    """Return which of the other members only reach each other through this one. One that is down connects nobody."""
    others = [other for other in view.voters if other is not seen and seen.healthy]
    return link_fault((one.name, other.name) for one, other in broken_links(others))


def remove_refusal(view: View, seen: Seen) -> str:
    """Return why a member should not be removed now.

    A removal also lowers the quorum; what counts is whether the remaining members can commit.
    """
    if seen.learner:
        return ""
    stay = [other for other in view.voters if other is not seen]
    if not stay:
        return "it is the only voting member"
    wanted = len(stay) // 2 + 1
    healthy = sum(other.healthy for other in stay)
    if healthy < wanted:
        return (
            f"only {healthy} of the {len(stay)} remaining voting members would be healthy, and {wanted} are needed: "
            "the cluster would lose its quorum"
        )
    return _links_refusal(view, seen)


def replace_refusal(view: View, seen: Seen | None) -> str:
    """Return why a member should not be removed and added again without data. None: it is not in the member list."""
    others = [other for other in view.voters if other is not seen]
    if not others:
        return "there is no other voting member to rebuild it from"
    if not view.has_quorum:
        return (
            "etcd has no quorum: start the other members. If they are lost, restore etcd from a surviving one "
            "(plainkube.cluster.restore_etcd -e etcd_restore_from_member=HOST)"
        )
    down = [other.name or "a member that has never started" for other in others if not other.healthy]
    if down:
        return (
            f"{', '.join(down)} is down too: start etcd there first (systemctl start etcd). If that host is lost, "
            "remove it from etcd's member list first (etcdctl member remove ID)"
        )
    if seen and seen.healthy:
        if (wrong := damaged(view)) and seen not in wrong:
            return f"its data is right, but that of {wrong[0].name} is not: {rebuild_advice(wrong[0].name)}"
        if links := _links_refusal(view, seen):
            return links
    learners = [other.title for other in view.learners if other is not seen]
    return f"the cluster already has a learner, {learners[0]}: promote or remove it first" if learners else ""


def add_refusal(view: View, learner: bool) -> str:
    """Return why no member should be added now."""
    if not view.has_quorum:
        return "the cluster has no quorum, so its member list cannot be changed"
    down = [seen.title for seen in view.voters if not seen.healthy]
    if down:
        return f"{', '.join(down)} is not healthy: repair or remove it first"
    if view.learners:
        return f"the cluster already has a learner, {view.learners[0].title}: promote or remove it first"
    wanted = (len(view.voters) + 1) // 2 + 1
    if not learner and view.healthy_voters < wanted:
        return (
            f"with another voting member the quorum is {wanted}, but only {view.healthy_voters} can vote until it has "
            "started: add it as a learner, then promote it"
        )
    return ""


def promote_refusal(view: View, seen: Seen) -> str:
    """Return why a learner should not be promoted now."""
    if not view.has_quorum:
        return "the cluster has no quorum, so its member list cannot be changed"
    if not seen.status:
        return "it does not answer"
    behind = lag(view, seen) or 0
    if behind > LAG_AT_MOST:
        return f"it is {behind} raft entries behind its leader: wait until it has caught up"
    down = [other.title for other in view.voters if not other.healthy]
    if view.healthy_voters + 1 < (len(view.voters) + 1) // 2 + 1:
        return f"{', '.join(down)} is not healthy: the larger quorum would depend on the new member alone"
    return ""


def left_behind(view: View, endpoints: Sequence[str]) -> list[Seen]:
    """Return the voting members that are down and have none of these endpoints: their hosts are gone for good."""
    return [
        seen
        for seen in view.voters
        if seen.member and seen.member.client_urls and not seen.healthy and seen.endpoint not in endpoints
    ]


def removal_advice(gone: Sequence[Seen]) -> str:
    """Return the commands that remove members from etcd's member list, for messages."""
    commands = "; ".join(f"etcdctl member remove {hexadecimal(seen.id)}" for seen in gone)
    names = ", ".join(seen.name for seen in gone)
    return f"remove {names} from etcd's member list, on this host: set -a; . /etc/etcd/etcdctl.env; {commands}"


def rebuild_advice(member: str) -> str:
    """Return the command that rebuilds a member from the others, for messages."""
    return f"run plainkube.cluster.replace_etcd_member -e member={member}"
