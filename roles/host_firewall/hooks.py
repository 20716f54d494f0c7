# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of the host firewall's inputs that concern more than one value."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_kinds import WITH_PORTS
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault, Variables, each
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory, group_variables

PORTS = "host_firewall_ports"


def firewall_faults(inputs: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield settings that would cut the controller off, or open more than was meant.

    inputs: the inputs of roles that each host sets. Wrong types are reported elsewhere.
    """
    if shared.get("plainkube_firewall") is not True:
        return
    for hosts, networks in each(inputs, "host_firewall_admin_networks"):
        if networks == []:
            remedy = "List the addresses from which the controller and your administrators connect."
            yield Fault(hosts, "host_firewall_admin_networks", "", "is empty, so nobody could use SSH", remedy)
    for hosts, entries in each(inputs, PORTS):
        for number, entry in enumerate(entries if isinstance(entries, list) else ()):
            if isinstance(entry, Mapping):
                yield from (Fault(hosts, f"{PORTS}[{number}]", "", *words) for words in _entry_faults(entry))


def _entry_faults(entry: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    protocol = entry.get("protocol", "tcp")
    if "port" in entry and protocol not in WITH_PORTS:
        yield f"the protocol {protocol} has no ports", "Remove port, or use tcp or udp."
    if entry.get("from") == []:
        yield "from is empty", "List who may connect, or remove the entry."
    elif "port" not in entry and "from" not in entry:
        yield "has neither port nor from, so it would open all ports to all clients", "Add one of them."


def firewall_warnings(inputs: Mapping[str, Variables], shared: Variables, inventory: Inventory) -> Iterator[str]:
    """Yield the sources that stand for no host, so that their entries open nothing."""
    groups = inventory.groups
    filled = [kind for kind, variable in group_variables(shared).items() if groups.get(str(shared.get(variable)))]
    for _hosts, entries in each(inputs, PORTS) if shared.get("plainkube_firewall") is True else ():
        for number, entry in enumerate(entries if isinstance(entries, list) else ()):
            sources = entry.get("from") if isinstance(entry, Mapping) else None
            for kind in ("ingress", "edge", "monitoring") if isinstance(sources, list) else ():
                if kind in (sources or ()) and kind not in filled:
                    yield (
                        f"{PORTS}[{number}] admits nobody from {kind}, because the cluster has no such host. Its group "
                        "is empty, or its option is off. List addresses instead."
                    )
