# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab's data model, parsed from an Ansible inventory. This module does no I/O."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass, field
from typing import Any

KINDS = ("container", "vm")
SUITES = ("bookworm", "trixie")
NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?")
HOST = re.compile(r"[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?")
LABEL = "io.plainkube.lab"
# The user as whom Ansible logs in.
USER = "admin"
SUDO_PASSWORD = "lab-sudo"
CLUSTER_NETWORKS = (
    "plainkube_pod_cidr",
    "plainkube_pod_cidr_ipv6",
    "plainkube_service_cidr",
    "plainkube_service_cidr_ipv6",
)


def mac_address(address: str) -> str:
    """Return a locally administered MAC address derived from an IPv4 address."""
    return ":".join(f"{number:02x}" for number in (2, 0, *ipaddress.IPv4Address(address).packed))


class LabError(Exception):
    """An error to show to the user. The message says what to do."""


@dataclass(frozen=True)
class Node:
    """One host of the inventory. Memory in MiB."""

    lab: str
    name: str
    address: str
    kind: str = "container"
    suite: str = "bookworm"
    memory: int = 4096
    cpus: int = 2
    address_ipv6: str = ""
    sudo_asks: bool = False
    allows_swap: bool = False

    @property
    def container(self) -> str:
        """Name of the node's container, and the prefix of its volume names."""
        return f"plainkube-{self.lab}-{self.name}"

    @property
    def subnet_ipv6(self) -> str:
        """The /64 of the node's IPv6 address."""
        return str(ipaddress.IPv6Network(f"{self.address_ipv6}/64", strict=False))


@dataclass(frozen=True)
class Lab:
    """All nodes of an inventory. cluster_networks: name and value of those CLUSTER_NETWORKS that it sets."""

    name: str
    nodes: tuple[Node, ...] = field(default_factory=tuple)
    cluster_networks: tuple[tuple[str, str], ...] = ()

    def of_kind(self, kind: str) -> list[Node]:
        return [node for node in self.nodes if node.kind == kind]

    @property
    def network(self) -> str:
        """Name of the nodes' network."""
        return f"plainkube-{self.name}"

    @property
    def subnet(self) -> str:
        """The /24 that all nodes' addresses are in."""
        return str(ipaddress.IPv4Network(f"{self.nodes[0].address}/24", strict=False))

    @property
    def subnet_ipv6(self) -> str:
        """The /64 of the containers' IPv6 addresses, or an empty string if they have none."""
        return next((node.subnet_ipv6 for node in self.of_kind("container") if node.address_ipv6), "")


def parse_inventory(data: dict[str, Any]) -> Lab:
    """Parse the output of `ansible-inventory --list`. Raises LabError with one line per error."""
    hosts: dict[str, dict[str, Any]] = data.get("_meta", {}).get("hostvars", {})
    if not hosts:
        raise LabError("the inventory has no host with variables: each host of a lab needs at least ansible_host")
    faults: list[str] = []
    names = sorted({str(variables.get("lab_name", "")) for variables in hosts.values()})
    if len(names) != 1 or not NAME.fullmatch(names[0]):
        found = ", ".join(map(repr, names))
        faults.append(f"lab_name is {found}: give all hosts one name of lower case letters, digits and dashes")
    nodes = []
    for host in sorted(hosts):
        node, problems = _parse_host(names[0], host, hosts[host])
        faults += problems
        if node:
            nodes.append(node)
    faults += _conflicts(nodes)
    if faults:
        raise LabError("\n".join(faults))
    networks = {name: str(own[name] or "") for own in hosts.values() for name in CLUSTER_NETWORKS if name in own}
    return Lab(names[0], tuple(nodes), tuple(networks.items()))


def _parse_host(lab: str, host: str, variables: dict[str, Any]) -> tuple[Node | None, list[str]]:
    faults: list[str] = []

    def choice(name: str, choices: tuple[str, ...]) -> str:
        value = str(variables.get(name, choices[0]))
        if value not in choices:
            faults.append(f"{host}: {name} is {value!r}, not one of {', '.join(choices)}")
        return value

    def number(name: str, default: int, lowest: int, highest: int) -> int:
        value = variables.get(name, default)
        if not isinstance(value, int) or isinstance(value, bool) or not lowest <= value <= highest:
            faults.append(f"{host}: {name} is {value!r}, not a number from {lowest} to {highest}")
            return default
        return value

    if not HOST.fullmatch(host):
        faults.append(f"{host!r} is not a name of lower case letters, digits, dots and dashes")
    kind = choice("lab_kind", KINDS)
    address = str(variables.get("ansible_host", ""))
    try:
        ipaddress.IPv4Address(address)
    except ValueError:
        faults.append(f"{host}: ansible_host is {address!r}, not an IPv4 address")
    address_ipv6 = str(variables.get("plainkube_address_ipv6", "")) if kind == "container" else ""
    try:
        ipaddress.IPv6Address(address_ipv6 or "::")
    except ValueError:
        faults.append(f"{host}: plainkube_address_ipv6 is {address_ipv6!r}, not an IPv6 address")
        address_ipv6 = ""
    node = Node(
        lab=lab,
        name=host,
        address=address,
        kind=kind,
        suite=choice("lab_suite", SUITES),
        memory=number("lab_memory", 4096, 256, 65536),
        cpus=number("lab_cpus", 2, 1, 64),
        address_ipv6=address_ipv6,
        sudo_asks=bool(variables.get("lab_sudo_asks")),
        # A template counts as true: ansible-inventory does not evaluate it.
        allows_swap=bool(variables.get("preflight_allow_swap")),
    )
    return (None if faults else node), faults


def _conflicts(nodes: list[Node]) -> list[str]:
    """Return errors for duplicate addresses, addresses outside the lab's network, and labs with only VMs."""
    if not nodes:
        return []
    faults = []
    taken: dict[str, str] = {}
    network = ipaddress.IPv4Network(f"{nodes[0].address}/24", strict=False)
    first, last = network[2], network[254]
    for node in nodes:
        other = taken.setdefault(node.address, node.name)
        if other != node.name:
            faults.append(f"{node.name}: address {node.address} is used by {other} too")
        if not first <= ipaddress.IPv4Address(node.address) <= last:
            faults.append(
                f"{node.name}: address {node.address} is not from {first} to {last}, the network of {nodes[0].name}"
            )
    if all(node.kind == "vm" for node in nodes):
        faults.append("all hosts are virtual machines: they need at least one container, whose network they join")
    networks = sorted({node.subnet_ipv6 for node in nodes if node.address_ipv6})
    if len(networks) > 1:
        faults.append(f"plainkube_address_ipv6 is in {', '.join(networks)}: give all containers one of the same /64")
    return faults
