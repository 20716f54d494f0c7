# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of the IPv4 and IPv6 addresses and networks of hosts, pods and Services."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Callable, Union

from .._base.errors import PlainkubeError
from .faults import INVENTORY, PREFIX, Fault, Variables, shown

# kube-controller-manager refuses to split a pod network into more than 2^16 node networks.
MOST_NODE_NETWORK_BITS = 16
Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


@dataclass(frozen=True)
class Family:
    """An address family: the suffix of its variables, and the limits of its networks.

    reserved: networks with a special purpose. service_sizes: the prefix lengths of the largest and the smallest Service
    network; the API server supports at most 2^20 Service addresses.
    """

    name: str
    suffix: str
    parse_address: Callable[[str], Address]
    parse_network: Callable[[str, bool], Network]
    reserved: tuple[Network, ...]
    example: str
    service_sizes: tuple[int, int]
    smallest_node_network: int
    room: str

    def variable(self, name: str) -> str:
        """Return the name of a variable for this family."""
        return f"{PREFIX}{name}{self.suffix}"

    def address(self, value: Any) -> Address | None:
        """Return the address, or None if it is not of this family.

        Scoped addresses (fe80::1%eth0) are rejected: other hosts cannot use them.
        """
        try:
            return None if "%" in str(value) else self.parse_address(str(value))
        except ValueError:
            return None

    def network(self, value: Any, strict: bool) -> Network | None:
        """Return the network, or None if it is not of this family. strict: reject addresses with host bits set."""
        try:
            return self.parse_network(str(value), strict)
        except ValueError:
            return None


IPV4 = Family(
    name="IPv4",
    suffix="",
    parse_address=ipaddress.IPv4Address,
    parse_network=ipaddress.IPv4Network,
    reserved=tuple(map(ipaddress.IPv4Network, ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"))),
    example="10.244.0.0/16",
    service_sizes=(12, 24),
    smallest_node_network=28,
    room="24 gives each node 254 addresses, enough for its 110 pods.",
)
IPV6 = Family(
    name="IPv6",
    suffix="_ipv6",
    parse_address=ipaddress.IPv6Address,
    parse_network=ipaddress.IPv6Network,
    # Special and IPv4-mapped addresses, link-local addresses, multicast.
    reserved=tuple(map(ipaddress.IPv6Network, ("::/8", "fe80::/10", "ff00::/8"))),
    example="fd00:10:244::/48",
    service_sizes=(108, 120),
    smallest_node_network=120,
    room="64 is usual, with a pod network of /48 to /56.",
)


def address_in(cidr: str, number: int) -> str:
    """Return the address with this number in the network; 0 is the network address. Raises PlainkubeError."""
    try:
        return str(ipaddress.ip_network(cidr)[number])
    except (ValueError, IndexError) as error:
        raise PlainkubeError(
            f"Network {cidr!r} has no address number {number}: {error}. Use a network such as 10.96.0.0/16."
        ) from error


def address_faults(family: Family, hosts: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield what is wrong with the addresses of hosts."""
    variable = family.variable("address")
    remedy = f"Set {variable} to the address by which the cluster's other hosts reach this one."
    used: dict[Address, list[str]] = {}
    for host, variables in hosts.items():
        if variable not in variables or _is_off(family, variables[variable]):
            continue
        address = family.address(variables[variable])
        if address is None:
            yield Fault(host, variable, shown(variables[variable]), f"is not an {family.name} address", remedy)
        elif any(address in network for network in family.reserved):
            yield Fault(host, variable, str(address), "cannot be reached from other hosts", remedy)
        else:
            used.setdefault(address, []).append(host)
    for address, names in used.items():
        if len(names) > 1:
            yield Fault(
                ", ".join(sorted(names)),
                variable,
                str(address),
                f"is set on {len(names)} hosts",
                "Give each host its own address.",
            )


def _is_off(family: Family, value: Any) -> bool:
    """Return whether an IPv6 variable is not set. IPv6 is optional."""
    return family is IPV6 and value == ""


def network_faults(family: Family, hosts: Mapping[str, Variables], shared: Variables, nodes: int) -> Iterator[Fault]:
    """Yield what is wrong with the networks of pods and Services."""
    pods_variable, services_variable = family.variable("pod_cidr"), family.variable("service_cidr")
    networks: dict[str, Network] = {}
    for variable in (pods_variable, services_variable):
        if variable not in shared or _is_off(family, shared[variable]):
            continue
        text = str(shared[variable])
        network = family.network(text, strict=False)
        if network is None:
            remedy = f"Write a network such as {family.example}."
            yield Fault(INVENTORY, variable, shown(text), f"is not an {family.name} network", remedy)
            continue
        if family.network(text, strict=True) is None:
            remedy = f"Write {network} if that is the network you mean."
            yield Fault(INVENTORY, variable, text, "is an address inside a network, not the network itself", remedy)
        networks[variable] = network
        reserved = [str(other) for other in family.reserved if network.overlaps(other)]
        if reserved:
            problem = f"overlaps the reserved range {', '.join(reserved)}"
            yield Fault(INVENTORY, variable, str(network), problem, "Choose a private network that nothing else uses.")
        for host, variables in hosts.items():
            address = family.address(variables.get(family.variable("address")))
            if address is not None and address in network:
                problem = f"contains this host's {family.variable('address')} {address}"
                yield Fault(host, variable, str(network), problem, "Choose a network that contains no host's address.")
    pods, services = networks.get(pods_variable), networks.get(services_variable)
    if pods is not None and services is not None and pods.overlaps(services):
        problem = f"overlaps {pods_variable} {pods}"
        yield Fault(INVENTORY, services_variable, str(services), problem, "Change one of them.")
    largest, smallest = family.service_sizes
    if services is not None and not largest <= services.prefixlen <= smallest:
        yield Fault(
            INVENTORY,
            services_variable,
            str(services),
            f"is not a network from /{largest} to /{smallest}",
            "Every Service takes an address from it, so choose a generous size.",
        )
    if pods is not None and family.variable("node_cidr_size") in shared:
        yield from _node_network_faults(family, pods, shared[family.variable("node_cidr_size")], nodes)


def _node_network_faults(family: Family, pods: Network, size: int, nodes: int) -> Iterator[Fault]:
    variable, pods_variable = family.variable("node_cidr_size"), family.variable("pod_cidr")
    largest = min(pods.prefixlen + MOST_NODE_NETWORK_BITS, family.smallest_node_network)
    if size > largest >= pods.prefixlen:
        problem = f"is too large: {pods_variable} {pods} allows at most {largest}"
        yield Fault(INVENTORY, variable, str(size), problem, family.room)
        return
    parts = 2 ** (size - pods.prefixlen) if size >= pods.prefixlen else 0
    if parts <= nodes:
        problem = (
            f"has room for {parts} node networks of /{size}, but {nodes} nodes need {nodes + 1}: "
            "the spare one lets you add or replace a node"
        )
        yield Fault(INVENTORY, pods_variable, str(pods), problem, f"Choose a larger network, or raise {variable}.")


def dual_stack_faults(hosts: Mapping[str, Variables], shared: Variables, nodes: Sequence[str]) -> Iterator[Fault]:
    """Yield what is missing for dual stack, which needs a pod and a Service network and an address of every node."""
    of_cluster = [IPV6.variable("pod_cidr"), IPV6.variable("service_cidr")]
    variable = IPV6.variable("address")
    with_address = [name for name in hosts if hosts[name].get(variable)]
    given = [name for name in of_cluster if shared.get(name)]
    if not given and not with_address:
        return
    for name in of_cluster:
        if name in shared and not shared[name]:
            problem = f"not set, but {given[0] if given else variable} is"
            remedy = f"Set it to a network such as {IPV6.example}, or remove all IPv6 variables."
            yield Fault(INVENTORY, name, "", problem, remedy)
    without = [name for name in nodes if name not in with_address and variable in hosts.get(name, {})]
    if given and without:
        remedy = "Set it to the IPv6 address by which other hosts reach this one, or remove all IPv6 variables."
        yield Fault(", ".join(without), variable, "", f"not set, but {given[0]} is", remedy)
