# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The addresses that nodes share: that of the API, that of the ingress, and the pool of a cluster without an edge."""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any, TypedDict

from .addresses import IPV4
from .faults import INVENTORY, Fault, Variables
from .load_balancer import POOL, pool
from .topology import Hosts

VARIABLES = {"api": "plainkube_api_address", "ingress": "plainkube_ingress_address", "pool": POOL}
ROUTER_IDS = 255
# A step of four makes the next host wait 16 ms longer, so that only one takes over. Later hosts share the lowest value.
PRIORITIES = range(250, 217, -4)
# A holder announces each address to each other host. So the addresses after this many are spread over the hosts.
TOGETHER = 16
# That of the host to which such an address belongs. No other host has it, also not with the files of release 1.1.
OWNER_PRIORITY = 254


class Share(TypedDict):
    """Addresses of one kind, and the names and own addresses of the hosts that can hold them."""

    kind: str
    addresses: list[str]
    holders: dict[str, str]


class Router(TypedDict):
    """What one host needs to take part in the election for one address."""

    kind: str
    address: str
    id: int
    priority: int
    peers: list[str]


def _addresses(shared: Variables) -> dict[str, list[str]]:
    """Return the addresses of each kind, without those that other checks refuse."""
    found = {
        kind: [shared[name]] for kind, name in VARIABLES.items() if name != POOL and IPV4.address(shared.get(name))
    }
    with suppress(ValueError):
        found["pool"] = pool(shared.get(POOL, ()))
    return found


def router_id(address: str) -> int:
    """Return the number of an address in VRRP. It depends on nothing else, so that hosts agree during any change."""
    return int(ipaddress.IPv4Address(address)) % ROUTER_IDS + 1


def shares(shared: Variables, hosts: Mapping[str, Hosts], instances: Sequence[Mapping[str, Any]]) -> list[Share]:
    """Return who can hold which addresses. instances: of the ingress controller. Its address belongs to the first."""
    holders = {
        "api": hosts["control_plane"],
        "ingress": instances[0]["hosts"] if instances else [],
        "pool": [] if hosts["edge"] else hosts["nodes"],
    }
    return [
        {"kind": kind, "addresses": addresses, "holders": {host["name"]: host["address"] for host in holders[kind]}}
        for kind, addresses in _addresses(shared).items()
        if addresses and holders[kind]
    ]


def _owned(share: Share, host: str) -> set[str]:
    """Return the addresses that belong to a host. A host that joins or leaves only changes the owner of its own."""

    def lot(address: str, name: str) -> bytes:
        return hashlib.sha256(f"{address} {name}".encode()).digest()

    lots = {address: lot(address, host) for address in share["addresses"][TOGETHER:]}
    return {address for address, own in lots.items() if all(lot(address, name) <= own for name in share["holders"])}


def routers(found: Sequence[Share], host: str) -> list[Router]:
    """Return the addresses that a host can hold. Its owner gets one if it can serve it, or else the first by name."""
    result: list[Router] = []
    for share in (share for share in found if host in share["holders"]):
        names, owned = sorted(share["holders"]), _owned(share, host)
        priority = PRIORITIES[min(names.index(host), len(PRIORITIES) - 1)]
        peers = [share["holders"][name] for name in names if name != host]
        result += [
            {
                "kind": share["kind"],
                "address": address,
                "id": router_id(address),
                "priority": OWNER_PRIORITY if address in owned else priority,
                "peers": peers,
            }
            for address in share["addresses"]
        ]
    return result


def faults(
    hosts: Mapping[str, Variables], shared: Variables, ingress_hosts: Sequence[str], edge_hosts: Sequence[str]
) -> Iterator[Fault]:
    """Yield what the addresses collide with. hosts: the values of the contract that have the right type."""
    addresses = _addresses(shared)
    if "ingress" in addresses and not ingress_hosts:
        problem = "is set, but the ingress group has no hosts"
        yield Fault(INVENTORY, VARIABLES["ingress"], "", problem, "Add hosts to the group, or remove the address.")
    own = ("plainkube_address", "plainkube_edge_address")
    taken = {values.get(name): f"{name} of {host}" for host, values in hosts.items() for name in own}
    taken.update(dict.fromkeys(addresses.get("pool", ()), f"in {POOL}"))
    for variable, address in ((VARIABLES[kind], addresses[kind][0]) for kind in addresses if kind != "pool"):
        if address in taken:
            yield Fault(INVENTORY, variable, address, f"is already {taken[address]}", "Choose a free address.")
        taken[address] = variable
    numbered: dict[int, str] = {}
    for kind in (kind for kind in addresses if not (kind == "pool" and edge_hosts)):
        for address in addresses[kind]:
            if (other := numbered.setdefault(router_id(address), address)) != address:
                problem = f"would get the same router ID in VRRP as {other}"
                remedy = f"Choose shared addresses that are less than {ROUTER_IDS} apart."
                yield Fault(INVENTORY, VARIABLES[kind], address, problem, remedy)
                break
