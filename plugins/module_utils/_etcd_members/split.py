# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ways out if etcd's members form two clusters, one has damaged data, or some are lost. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .quorum import rebuild_advice


def two_clusters(hosts: Mapping[str, tuple[int, int]]) -> tuple[str, str] | None:
    """Return the problem and its remedy if these hosts run more than one cluster. hosts: cluster ID and revision."""
    clusters: dict[int, list[str]] = {}
    for name, (cluster, _revision) in sorted(hosts.items()):
        clusters.setdefault(cluster, []).append(name)
    if len(clusters) < 2:
        return None
    sides = " and ".join(f"{cluster:x} on {', '.join(names)}" for cluster, names in clusters.items())
    # A restore raises the revision far above that of the cluster that it replaces.
    newest = max(sorted(hosts), key=lambda name: hosts[name][1])
    return (
        f"there are {len(clusters)} etcd clusters, {sides}, and each has writes that the other lacks",
        f"{newest} has the highest revision, as a restored cluster has. To go on with its data, and lose what was "
        f"written to the other cluster, run plainkube.cluster.restore_etcd -e etcd_restore_from_member={newest}",
    )


def corruption(damaged: Sequence[str], has_alarm: bool, any_member: str) -> tuple[str, str] | None:
    """Return the problem and its remedy if members have damaged data, or the alarm CORRUPT names no member."""
    refuses = ", so etcd refuses all writes (alarm CORRUPT)" if has_alarm else ""
    if damaged:
        return f"the data of the etcd member {', '.join(damaged)} is damaged{refuses}", rebuild_advice(damaged[0])
    if has_alarm:
        remedy = f"{rebuild_advice(any_member)}, which only ends the alarm if all members hold the same data"
        return f"an etcd member had damaged data{refuses}", remedy
    return None


def way_out(members: Sequence[str], lost: Sequence[str]) -> str:
    """Return the command with which a cluster goes on without hosts that are lost."""
    left = [name for name in members if name not in lost]
    if len(left) > len(members) // 2:
        return f"plainkube.cluster.remove_node -e host={','.join(sorted(lost))} -e remove_node_lost=true"
    if left:
        return f"plainkube.cluster.restore_etcd -e etcd_restore_from_member={left[0]}"
    return 'the steps of "All etcd hosts are lost" in docs/restore.md'
