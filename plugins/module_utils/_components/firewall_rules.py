# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sets and rules of the host firewall, from the ports in the records and the site's own. Runs on the controller."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from .host_kinds import GROUPS, PROTOCOL_NUMBERS, WITH_PORTS
from .host_ports import Cluster, complete, needed
from .records import ports

FAMILIES = {4: "ip", 6: "ip6"}
# nftables allows 128 bytes.
COMMENT_BYTES = 120
# Where clouds hand out the credentials of a machine.
LINK_LOCAL = ("169.254.0.0/16", "fd00:ec2::254", "fd20:ce::254")
# Between the nodes, for Calico, Cilium and flannel: BGP, health checks, Typha, and their tunnels.
OF_OWN_NETWORKS = {
    "tcp": ("179", "4240", "4244", "5473"),
    "udp": ("4789", "6081", "8472", "51820-51821", "51871"),
    "ipip": ("",),
}
# The base chains refer to these sets, even if they are empty.
BASE_SETS = ("pods", "pod_clients", "routed", "every_address", "link_local", "link_local_open")


class Rule(NamedTuple):
    """Traffic that may enter. sources: names of sets, or networks. forwarded: also if the kernel hands it to a pod.

    to: the network that clients ask for, if only the kernel serves it.
    """

    sources: tuple[str, ...]
    protocol: str
    port: str
    purpose: str
    forwarded: bool
    to: str = ""

    def covers(self, protocol: str, port: int) -> bool:
        """Return whether the rule is about this traffic to the host, whoever sends it."""
        first, _dash, last = self.port.partition("-")
        has_port = not self.port or int(first) <= port <= int(last or first)
        return not self.to and self.protocol in (protocol, "any") and has_port


class Firewall(NamedTuple):
    """What a host admits. places: addresses and networks by name. private: TCP ports that no pod reaches on a host."""

    places: Mapping[str, Sequence[str]]
    rules: Sequence[Rule]
    private: Sequence[int]

    def is_in(self, address: str, *sources: str) -> bool:
        """Return whether an address is in one of these places or networks."""
        networks = (network for source in sources for network in self.places.get(source, [source]))
        return any(ipaddress.ip_address(address) in ipaddress.ip_network(one, strict=False) for one in networks)


def firewall_of(cluster: Cluster, host: str, site: Mapping[str, Any]) -> Firewall:
    """Return a host's firewall.

    site: the networks of admins, clients, pod_clients, routed, link_local and services, the addresses of peers,
    shared: those that move between hosts, and ports: the site's own rules.
    """
    cluster = complete(cluster)
    own = [*map(_of_site, site["ports"])]
    ssh = map(int, cluster["_ssh_ports"] or [cluster["ssh_port"]])
    private = [
        port
        for port in sorted({*ssh, ports()["etcd"]["client"], ports()["etcd"]["peer"]})
        if not any("pods" in rule.sources and rule.covers("tcp", port) for rule in own)
    ]
    return Firewall(_places(cluster, site), list(dict.fromkeys([*_of_records(cluster, host), *own])), private)


def ruleset(cluster: Cluster, host: str, site: Mapping[str, Any]) -> dict[str, Any]:
    """Return a host's sets (name, family, elements), its private ports, and the lines of allowed and forwarded."""
    places, rules, private = firewall_of(cluster, host, site)
    used = {source for rule in rules for source in rule.sources}
    return {
        "sets": [
            {"name": f"{name}_ipv{family}", "family": family, "elements": _of_family(networks, family)}
            for name, networks in places.items()
            for family in FAMILIES
            if name in BASE_SETS or (name in used and _of_family(networks, family))
        ],
        "private": private,
        "allowed": [line for rule in rules if not rule.to for line in _lines(rule, places, _traffic(rule))],
        "forwarded": [line for rule in rules if rule.forwarded for line in _lines(rule, places, _before_nat(rule))],
    }


def _places(cluster: Cluster, site: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return the addresses and networks of everybody who may connect."""
    of_group = {
        group: [
            address
            for host in cluster["topology"].get(group, ())
            for address in (host["address"], host.get("address_ipv6"))
            if address
        ]
        for group in GROUPS
    }
    hosts = [address for addresses in of_group.values() for address in addresses]
    return {
        "controller": list(site["admins"]),
        "clients": list(site["clients"]),
        "hosts": hosts,
        **of_group,
        "peers": list(site["peers"]),
        "pods": list(cluster["pod_cidrs"]),
        "pod_clients": [*of_group["nodes"], *of_group["edge"], *site["pod_clients"]],
        "services": list(site["services"]),
        "routed": list(site["routed"]),
        "every_address": [*hosts, *filter(None, site["shared"])],
        "link_local": list(LINK_LOCAL),
        "link_local_open": list(site["link_local"]),
    }


def _of_records(cluster: Cluster, host: str) -> Iterator[Rule]:
    for defined, (port, _address, note) in needed(cluster, host):
        if defined.port == "{pool}":
            yield Rule(defined.sources, defined.protocol, "", defined.purpose, True, to=port)
        # The base chains accept ICMPv6, and traffic between pods.
        elif defined.sources != ("itself",) and defined.protocol not in ("any", "icmpv6"):
            purpose = defined.purpose + (f" ({note})" if note else "")
            # Pods and nodes reach the edge from the addresses of nodes, as any other client would. So do probes.
            sources = (*defined.sources, *(["nodes", "monitoring"] if defined.port == "{edge}" else []))
            yield Rule(sources, defined.protocol, port, purpose, not defined.program and "clients" in sources)
    if cluster["network"] == "none" and any(node["name"] == host for node in cluster["topology"]["nodes"]):
        for protocol, numbers in OF_OWN_NETWORKS.items():
            yield from (Rule(("nodes",), protocol, port, "your own pod network", False) for port in numbers)


def _of_site(entry: Mapping[str, Any]) -> Rule:
    sources = tuple(map(str, entry.get("from") or ["clients"]))
    purpose = str(entry.get("purpose") or "from host_firewall_ports")
    protocol = entry.get("protocol") or "tcp"
    return Rule(sources, protocol, str(entry.get("port") or ""), purpose, protocol in (*WITH_PORTS, "any"))


def _of_family(networks: Iterable[str], family: int) -> list[str]:
    """Return the networks of an address family in one spelling, sorted, without those that another one contains."""
    parsed = {ipaddress.ip_network(network, strict=False) for network in networks}
    own: list[Any] = sorted(
        (each for each in parsed if each.version == family), key=lambda each: (int(each[0]), each.prefixlen)
    )
    kept: list[Any] = []
    for network in own:
        if not (kept and network.subnet_of(kept[-1])):
            kept.append(network)
    return [str(network[0] if network.num_addresses == 1 else network) for network in kept]


def _lines(rule: Rule, places: Mapping[str, Sequence[str]], traffic: str) -> Iterator[str]:
    named = [source for source in rule.sources if source in places]
    for family, word in FAMILIES.items():
        if (rule.protocol == "icmp" or rule.to) and family == 6:
            continue
        sources = [f"@{name}_ipv{family}" for name in named if _of_family(places[name], family)]
        if networks := _of_family((source for source in rule.sources if source not in places), family):
            sources.append(f"{{ {', '.join(networks)} }}")
        for source in sources:
            yield " ".join(filter(None, [word, "saddr", source, traffic, f'accept comment "{_comment(rule.purpose)}"']))


def _traffic(rule: Rule) -> str:
    if rule.port:
        return f"{rule.protocol} dport {rule.port}"
    return "" if rule.protocol == "any" else f"meta l4proto {PROTOCOL_NUMBERS.get(rule.protocol, rule.protocol)}"


def _before_nat(rule: Rule) -> str:
    """Return the match for the port that the client asked for: the kernel has replaced it with that of a pod."""
    if rule.to:
        return f"ct original ip daddr {rule.to}"
    return f"meta l4proto {rule.protocol} ct original proto-dst {rule.port}" if rule.port else _traffic(rule)


def _comment(text: str) -> str:
    """Return a text without what would end a comment of nftables, which has no escapes."""
    plain = " ".join(re.sub(r'["\\]', "'", text).split())
    return plain.encode()[:COMMENT_BYTES].decode(errors="ignore")
