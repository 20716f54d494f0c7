# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides whether an etcd member without data may start, and whether it founds a cluster or joins one.

A member that has voted and restarts without its data votes as if it had never seen anything. Two of three such members
can found an empty cluster next to the third, which has all the data. So missing answers prove nothing: a cluster is new
only if every etcd host was inspected and none has data.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from .._base.errors import EtcdError
from .._etcd.cluster import Member, parse_members
from .members import PRESENT, Wanted, initial_cluster

NEW, EXISTING = "new", "existing"


class MustNotStart(EtcdError):
    """A member that must not start without data. final: waiting does not help."""

    def __init__(self, message: str, final: bool = True) -> None:
        super().__init__(message)
        self.final = final


@dataclass(frozen=True)
class Evidence:
    """What is known about a cluster when one of its members is to start without data.

    cluster: its name. own: this member's name. members: peer URL of each etcd host in the inventory. with_data: hosts
    that have a member's data. unseen: hosts that were not inspected. started: whether this member has run before.
    lists: the member list of each host whose etcd answers its peers, which works without a quorum. quorum: whether the
    cluster can commit.
    """

    cluster: str
    own: str
    members: Mapping[str, str]
    with_data: Sequence[str] = ()
    unseen: Sequence[str] = ()
    started: bool = False
    lists: Mapping[str, tuple[Member, ...]] = field(default_factory=dict)
    quorum: bool = False

    def play(self, playbook: str, variable: str, host: str) -> str:
        """Return the command that runs a playbook for a host."""
        name = f"plainkube.cluster.{playbook}"
        return f"ansible-playbook -i <inventory> {name} -e confirm={self.cluster} -e {variable}={host}"


@dataclass(frozen=True)
class Start:
    """The values of --initial-cluster-state and --initial-cluster."""

    state: str
    initial_cluster: str


def parse_peer_list(body: bytes) -> tuple[Member, ...]:
    """Return the member list that etcd serves its peers at /members. Raises EtcdError."""
    try:
        return parse_members({"members": [{**entry, "ID": entry["id"]} for entry in json.loads(body)]})
    except (ValueError, KeyError, TypeError) as error:
        raise EtcdError(f"the answer is not a member list: {error!r}") from error


def has_started(environment: str) -> bool:
    """Return whether a member has run before. environment: the file that says how it starts without data.

    As soon as the member has data, this file names an existing cluster with this member alone. With that, etcd refuses
    to start without data.
    """
    values = dict(line.split("=", 1) for line in environment.splitlines() if "=" in line)
    return values.get("ETCD_INITIAL_CLUSTER_STATE") == EXISTING and "," not in values.get("ETCD_INITIAL_CLUSTER", "")


def has_worked(members: Sequence[Member]) -> bool:
    """Return whether this cluster ever had a quorum: only then does its list contain client URLs."""
    return any(member.client_urls for member in members)


def decide(seen: Evidence) -> Start:
    """Return how the member has to start. Raises MustNotStart."""
    lists = {host: members for host, members in seen.lists.items() if has_worked(members)}
    if lists:
        return _join(seen, lists)
    silent = [host for host in seen.with_data if host not in seen.lists]
    if silent:
        raise MustNotStart(
            f"{seen.own} has no etcd data. {', '.join(silent)} has data, but etcd does not answer there. Start etcd "
            f"on {silent[0]} (systemctl start etcd), then run this again.",
            final=False,
        )
    unseen = [host for host in seen.unseen if host not in seen.lists]
    if unseen:
        raise MustNotStart(
            f"{seen.own} has no etcd data, and this run did not check {', '.join(unseen)}. Run it again without "
            "--limit."
        )
    if seen.started:
        restore = seen.play("restore_etcd", "etcd_restore_from", "repository")
        raise MustNotStart(
            f"The etcd member {seen.own} has run before, but no etcd host has data now. Mount the disk with its data, "
            f"then run this again. If the data is lost, restore a backup: {restore}"
        )
    # Hosts that have data by now are founding this very cluster, and are waiting for the others.
    return Start(NEW, ",".join(f"{name}={url}" for name, url in seen.members.items()))


def _join(seen: Evidence, lists: Mapping[str, tuple[Member, ...]]) -> Start:
    """Return how the member joins an existing cluster. Raises MustNotStart."""
    wanted = Wanted(PRESENT, seen.own, (seen.members[seen.own],))
    found = {host: _entry(members, wanted) for host, members in lists.items()}
    if len({(entry.id, entry.client_urls) if entry else None for entry in found.values()}) > 1:
        raise MustNotStart(
            f"{', '.join(found)} have different etcd member lists. Compare them with the module etcd_info.", final=False
        )
    host, entry = next(iter(found.items()))
    rebuild = seen.play("replace_etcd_member", "member", seen.own)
    if entry is None:
        raise MustNotStart(f"{seen.own} is not in etcd's member list. Add it: {rebuild}")
    if not entry.client_urls:
        return Start(EXISTING, initial_cluster(lists[host], wanted))
    if seen.quorum:
        raise MustNotStart(
            f"The etcd member {seen.own} has lost its data. Rebuild it from the other members: {rebuild}"
        )
    raise MustNotStart(
        f"The etcd member {seen.own} has lost its data, and etcd has no quorum. Start the other members. If none "
        f"comes back, restore the data of {host}: {seen.play('restore_etcd', 'etcd_restore_from_member', host)}",
        final=False,
    )


def _entry(members: Sequence[Member], wanted: Wanted) -> Member | None:
    """Return the member with this peer URL, or else with this name."""
    by_url = [one for one in members if set(one.peer_urls) & set(wanted.peer_urls)]
    return next(iter([*by_url, *(one for one in members if one.name == wanted.name)]), None)
