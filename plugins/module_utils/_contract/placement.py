# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inputs that would have no effect where the inventory sets them. No message has a value, which may be a secret."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, NamedTuple

from .._components.host_kinds import PLACES
from .faults import Fault

EVERY_HOST = "and_edge"
NAMES = {**PLACES, "hosts": "nodes and etcd members"}
LISTED_HOSTS = 5


class Readers(NamedTuple):
    """The kinds of hosts that read an input. agree: one of these hosts reads it for the whole cluster."""

    kinds: frozenset[str]
    agree: bool


def faults(
    values: Mapping[str, Mapping[str, Any]],
    kinds: Mapping[str, Collection[str]],
    readers_of: Callable[[str], Readers],
    is_general: Callable[[str, str], bool],
) -> Iterator[Fault]:
    """Yield a fault for each input with a value that no run would use.

    values: by input and by the hosts that set it, with None for the default. kinds: those of each host of the cluster.
    is_general: takes a host and an input, and says whether the host has the value of the group all.
    """
    for name, given in sorted(values.items()):
        first = next(iter(given.values()), None)
        if all(given.get(host) == first for host in kinds):
            continue
        readers = readers_of(name)
        reading = {host for host, own in kinds.items() if not readers.kinds.isdisjoint(own)}
        # Without such hosts, the input belongs to an option that is off.
        if not reading or (not readers.agree and reading.issuperset(given)):
            continue
        who = "hosts" if EVERY_HOST in readers.kinds else " and ".join(sorted(NAMES[kind] for kind in readers.kinds))
        specific = {host for host in given if not is_general(host, name)}
        if readers.agree:
            used = given.get(min(reading))
            if others := [host for host in reading | specific if given.get(host) != used]:
                problem = f"is not the same as on {min(reading)}, but one of the {who} reads it for the whole cluster"
                yield Fault(_listed(others), name, "", problem, "Set it only in group_vars/all.yml.")
        # Otherwise, the others may have it from a group that also has hosts which read it.
        elif reading.isdisjoint(specific):
            used = given.get(min(reading))
            if others := [host for host in specific if given[host] != used]:
                remedy = f"Set it for {_listed(reading)} instead, or remove it."
                yield Fault(_listed(others), name, "", f"has no effect there: only {who} read it", remedy)


def _listed(hosts: Collection[str]) -> str:
    more = len(hosts) - LISTED_HOSTS
    return ", ".join(sorted(hosts)[:LISTED_HOSTS]) + (f" and {more} more" if more > 0 else "")
