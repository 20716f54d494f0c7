# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An etcd cluster as the module etcd_info returns it."""

from __future__ import annotations

from typing import Any

from .._etcd.cluster import Seen, View, data_agree, fragmentation, hexadecimal, lag, problems, unconnected
from .quorum import stop_refusal


def member_facts(view: View, seen: Seen) -> dict[str, Any]:
    """Return everything known about a member, None for what is unknown."""
    status, member = seen.status, seen.member
    refusal = stop_refusal(view, seen)
    part = fragmentation(status) if status else None
    return {
        "name": seen.name,
        "id": hexadecimal(seen.id) if seen.id else "",
        "endpoint": seen.endpoint,
        "peer_urls": list(member.peer_urls) if member else [],
        "client_urls": list(member.client_urls) if member else [],
        "learner": seen.learner,
        "leader": view.leader is not None and seen.id == view.leader.id,
        "answers": status is not None,
        "healthy": seen.healthy,
        "health_reason": seen.health_reason,
        "version": status.version if status else None,
        "storage_version": status.storage_version if status else None,
        "db_size": status.db_size if status else None,
        "db_size_in_use": status.db_size_in_use if status else None,
        "db_quota": status.db_quota if status else None,
        "fragmentation": None if part is None else round(part, 4),
        "revision": status.revision if status else None,
        "compact_revision": seen.hash.compact_revision if seen.hash else None,
        "raft_term": status.raft_term if status else None,
        "raft_index": status.raft_index if status else None,
        "raft_applied_index": status.applied_index if status else None,
        "lag": lag(view, seen),
        "hash": seen.hash.value if seen.hash else None,
        "unconnected": unconnected(view, seen),
        "safe_to_stop": not refusal,
        "unsafe_reason": refusal,
    }


def cluster_facts(view: View) -> dict[str, Any]:
    """Return everything known about a cluster, in the form of etcd_info."""
    hashed = [seen.hash for seen in view.members if seen.hash]
    compacted = {one.compact_revision for one in hashed}
    names = {seen.id: seen.name for seen in view.members}
    found = problems(view)
    return {
        "cluster_id": hexadecimal(view.cluster_ids[0]) if len(view.cluster_ids) == 1 else "",
        "cluster_version": view.cluster_version,
        "members": [member_facts(view, seen) for seen in view.members],
        "leader": view.leader.name if view.leader else "",
        "learners": [seen.name for seen in view.learners],
        "alarms": [
            {"member": names.get(alarm.member_id, ""), "id": hexadecimal(alarm.member_id), "alarm": alarm.kind}
            for alarm in view.alarms
        ],
        "revision": view.revision,
        "compact_revision": compacted.pop() if len(compacted) == 1 else None,
        "hash_revision": hashed[0].revision if hashed else None,
        "data_agree": data_agree(view),
        "data_compared": [seen.name for seen in view.members if seen.hash],
        "quorum": {
            "voters": len(view.voters),
            "healthy": view.healthy_voters,
            "wanted": view.quorum,
            "margin": view.margin,
            "reached": view.has_quorum,
        },
        "healthy": not found,
        "problems": found,
        "unreadable": [{"what": one.what, "endpoint": one.endpoint, "why": one.why} for one in view.unreadable],
    }
