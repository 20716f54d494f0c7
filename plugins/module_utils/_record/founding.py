# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a run may found an empty cluster with the keys of a state directory. Pure functions.

That is right after a reset, and as the first step of a restore on new machines. It is wrong if the keys belong to a
cluster that still runs elsewhere, or if nodes would take the empty cluster for theirs.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from .._base.errors import accept
from .comparison import Seen, Wanted
from .record import Record

RISK = "rebuild"


@dataclass(frozen=True)
class Keys:
    """A state directory that has CAs.

    copy: its record; None if an earlier release has used it last. server: the address in its admin.conf.
    other_inventory: one that still exists and has used it last, if only defaults lead this one to the same directory.
    """

    path: str
    copy: Record | None = None
    server: str = ""
    other_inventory: str = ""


def is_founding(wanted: Wanted, seen: Mapping[str, Seen]) -> bool:
    """Return whether every etcd host is known to have neither data nor a member."""
    return all(name in seen and not seen[name].has_etcd for name, host in wanted.hosts.items() if "etcd" in host.roles)


def judge(
    wanted: Wanted, seen: Mapping[str, Seen], keys: Keys, answers: Callable[[list[str]], str]
) -> tuple[list[str], list[str]]:
    """Return the faults and the warnings. answers: returns one of these addresses that serves an API with the keys."""
    if RISK in wanted.accepted or not is_founding(wanted, seen):
        return [], []
    if joined := sorted(name for name, host in seen.items() if host.has_joined and wanted.hosts[name].is_node):
        return [_etcd_is_gone(wanted, joined)], []
    recorded = {name: host for name, host in (keys.copy.hosts if keys.copy else {}).items() if host.is_inside}
    empty = {(wanted.hosts[name].address, host.machine) for name, host in seen.items()}
    unseen = {name: host for name, host in recorded.items() if (host.address, host.machine) not in empty}
    owner = f"The keys in {keys.path} belong to a cluster '{wanted.cluster}'"
    remedy = (
        "For a second cluster, choose another plainkube_cluster_name and its own state directory. To rebuild that "
        f"cluster on these hosts, add {accept(RISK)}."
    )
    if unseen and keys.other_inventory:
        return [f"{owner} with the inventory {keys.other_inventory}. {remedy}"], []
    servers = [*(host.address for host in unseen.values() if "control_plane" in host.roles), keys.server]
    elsewhere = [server for server in dict.fromkeys(servers) if server and server not in dict(empty)]
    if elsewhere and (alive := answers(elsewhere)):
        return [f"{owner} that is running at {alive}. {remedy}"], []
    if not unseen:
        return [], []
    hosts = ", ".join(f"{name} ({host.address})" for name, host in unseen.items())
    doubt = f"{owner} that was never reset, and this run has not seen its machines {hosts}."
    if wanted.protection:
        return [f"{doubt} Deletion protection is on. {remedy}"], []
    return [], [f"{doubt} This run founds an empty cluster with the same keys. To get the data back: docs/restore.md."]


def _etcd_is_gone(wanted: Wanted, joined: list[str]) -> str:
    return (
        f"No etcd host has the cluster's data, but these nodes have joined it: {', '.join(joined)}. This run would "
        "found an empty cluster, and they would stop all their pods. Check the etcd hosts in the inventory. If the "
        f"data is lost, run this again with {accept(RISK)}, and then plainkube.cluster.restore_etcd: see "
        '"All etcd hosts are lost" in docs/restore.md.'
    )
