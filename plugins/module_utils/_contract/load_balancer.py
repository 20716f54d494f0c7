# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pool of addresses for Services of the type LoadBalancer, and what it must not collide with."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._components.records import ports
from .addresses import IPV4
from .faults import INVENTORY, Fault, Variables, each, shown

POOL, RESERVED = "plainkube_load_balancer_addresses", "load_balancer_reserved"
# keepalived announces each of them after a failover.
MOST_ADDRESSES = 256


def _span(entry: Any) -> range:
    """Return the addresses of an address, a range or a network, as numbers. Raises ValueError."""
    first, dash, last = (part.strip() for part in str(entry).partition("-"))
    if dash:
        return range(int(ipaddress.IPv4Address(first)), int(ipaddress.IPv4Address(last)) + 1)
    network = ipaddress.IPv4Network(first)
    return range(int(network[0]), int(network[-1]) + 1)


def pool(entries: Sequence[Any]) -> list[str]:
    """Return the addresses in their order. Raises ValueError."""
    spans = [_span(entry) for entry in entries]
    if not all(spans) or sum(map(len, spans)) > MOST_ADDRESSES:
        raise ValueError("an empty range, or too many addresses")
    return list(dict.fromkeys(str(ipaddress.IPv4Address(number)) for span in spans for number in span))


def listener_ports() -> list[int]:
    """Return the first and the last port of haproxy's listeners."""
    return [int(port) for port in ports()["load-balancer"]["listeners"].split("-")]


def pool_faults(hosts: Mapping[str, Variables], shared: Variables, edge_hosts: Sequence[str]) -> Iterator[Fault]:
    """Yield what is wrong with the pool. hosts: the values of the contract that have the right type."""
    try:
        addresses = pool(shared.get(POOL, ()))
    except ValueError:
        problem = f"is not a list of at most {MOST_ADDRESSES} IPv4 addresses"
        yield Fault(
            INVENTORY, POOL, shown(shared[POOL]), problem, "Write 192.0.2.8, 192.0.2.8-192.0.2.15 or 192.0.2.8/29."
        )
        return
    if addresses and not all(hosts[name].get("plainkube_edge_address") for name in edge_hosts):
        problem = "needs edge hosts with plainkube_edge_address, whose holder answers for the pool"
        yield Fault(INVENTORY, POOL, "", problem, "Set that address on every edge host.")
    for name, own in hosts.items() if addresses else ():
        services = own.get("plainkube_edge_services", ()) if name in edge_hosts else ()
        used = {
            own.get("plainkube_address"),
            own.get("plainkube_edge_address"),
            *(item.get("address") for item in services),
        }
        for address in sorted(one for one in set(addresses) if one in used):
            yield Fault(name, POOL, address, "is already an address of this host", "Leave it out of the pool.")
        first, last = listener_ports()
        for port in (item["port"] for item in services if first <= item.get("port", 0) <= last):
            problem = f"is among the ports {first} to {last}, which serve {POOL}"
            yield Fault(name, "plainkube_edge_services", str(port), problem, "Choose another port.")
    for variable in ("plainkube_pod_cidr", "plainkube_service_cidr"):
        network = IPV4.network(shared.get(variable), strict=False)
        if network is not None and any(ipaddress.IPv4Address(address) in network for address in addresses):
            yield Fault(INVENTORY, POOL, "", f"overlaps {variable}", "Use addresses of the hosts' network.")


def reservation_faults(inputs: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield reserved addresses that are not in the pool. inputs: those of roles that each host sets."""
    try:
        addresses = pool(shared.get(POOL) or ())
    except (TypeError, ValueError):
        # pool_faults and the check of types report it.
        return
    for hosts, reserved in each(inputs, RESERVED):
        for address in reserved if addresses and isinstance(reserved, Mapping) else ():
            if address not in addresses:
                yield Fault(hosts, RESERVED, shown(address), f"is not in {POOL}", "Correct it, or add it there.")
