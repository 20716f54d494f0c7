# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Preflight's checks of a host's addresses and routes. Each yields problems with their remedies."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

from .._components.records import records
from .._host.facts import REMOVE_NETWORK

Facts = Mapping[str, Any]
Words = tuple[str, str]

# Shorter prefixes replace a default route, as 0.0.0.0/1 of a VPN does.
SHORTEST_SUMMARY = 8
ACCEPT = "If the cluster never needs those addresses, set preflight_allow_network_overlap: true."
# Calico, Cilium, kube-ovn, Antrea and Weave create these. They are gone after a reboot.
OTHER_POD_NETWORKS = ("cali*", "*.calico", "tunl0", "cilium_*", "lxc_health", "ovn0", "antrea-*", "weave")
PERMANENT = "and add it to the host's network configuration, so that it is there after a reboot"


def overlaps(facts: Facts, cluster_addresses: Collection[str]) -> Iterator[Words]:
    """Find what a node reaches today, and would lose to the pod or Service network."""
    for variable, network in _networks(facts):
        taken = [*_interfaces_in(facts, network), *_servers_in(facts, network)]
        taken += [
            _route_words(route)
            for route in facts["routing"]["routes"]
            if _within(route["to"], network)
            # Routes to the pods of a node, and the route that missing_service_route asks for.
            and route["via"] not in cluster_addresses
            and not _is_ours(route["interface"])
            and not ("service" in variable and route["to"] == str(network) and not route["via"])
        ]
        # While a cluster runs, they belong to its own network.
        is_left = "pod_cidr" not in facts["network"] and not facts["kubernetes_version"]
        if is_left and any(fnmatchcase(one.split()[-1], name) for one in taken for name in OTHER_POD_NETWORKS):
            yield f"{variable} {network} overlaps the remains of a pod network: {', '.join(taken)}", REMOVE_NETWORK
        elif taken:
            remedy = (
                f"The cluster cannot reach those addresses. Before the first installation, set {variable} to a network "
                f"that your site does not use. Later, only the other network can change. {ACCEPT}"
            )
            yield f"{variable} {network} overlaps {', '.join(taken)}", remedy


def summary_routes(facts: Facts) -> Iterator[Words]:
    """Find routes such as 10.0.0.0/8, which do not tell whether the site uses the cluster's part of them."""
    for variable, network in _networks(facts):
        for route in facts["routing"]["routes"]:
            wide = ipaddress.ip_network(route["to"])
            if SHORTEST_SUMMARY <= wide.prefixlen < network.prefixlen and _within(str(network), wide):
                remedy = f"Check that your site does not use {network}: {variable} cannot change later."
                yield f"{variable} {network} is a part of {_route_words(route)}", remedy


def missing_service_route(facts: Facts, version: int) -> Iterator[Words]:
    """Find a node whose own programs cannot connect to Services: the kernel looks for a route before any rule."""
    if not _is_node(facts):
        return
    for network, way in facts["routing"].get("services", {}).items():
        if not way and ipaddress.ip_network(network).version == version:
            command = f"ip route add {network} dev {facts['link'].get('name', 'INTERFACE')}"
            remedy = f"Add a default route, or run `{command}`, {PERMANENT}."
            yield f"no route to the Service network {network}, so programs on the host cannot reach Services", remedy


def routed_nodes(facts: Facts, nodes: Collection[str]) -> Iterator[Words]:
    """Find a pod network of plain routes between nodes that have a router between them. nodes: their addresses."""
    network, routing = facts["asked"]["network"], facts["routing"]
    is_plain = network["kind"] == "bridge" or (network["kind"], network["backend"]) == ("flannel", "host-gw")
    ways = {
        **{peer: way for peer, way in routing.get("peers", {}).items() if peer in nodes},
        **routing.get("_nodes", {}),
    }
    routed = sorted(node for node, way in ways.items() if way.get("via"))
    if routed and is_plain and _is_node(facts):
        problem = f"the node at {routed[0]} is behind a router, so plain routes cannot reach its pods"
        remedy = "Before the first installation, set plainkube_network: flannel and plainkube_network_backend: vxlan."
        yield problem, remedy


def etcd_sources(facts: Facts) -> Iterator[Words]:
    """Find connections that other members refuse, since their source is not in this member's certificate."""
    own = facts["asked"]["address"]
    for peer, way in facts["routing"].get("peers", {}).items():
        if not way:
            yield f"no route to the etcd member at {peer}", "Add a route, or correct plainkube_address of that host."
        elif way["source"] != own and own in facts["addresses"] and peer not in facts["addresses"]:
            via = f" via {way['via']}" if way["via"] else ""
            command = f"ip route replace {peer}{via} dev {way['interface']} src {own}"
            problem = (
                f"connections to the etcd member at {peer} come from {way['source']}, but it accepts only this host's "
                f"plainkube_address {own}"
            )
            yield problem, f"Run `{command}`, {PERMANENT}."


def unreadable(facts: Facts) -> Iterator[Words]:
    """Find a host whose kernel did not answer."""
    if "error" in facts["routing"]:
        remedy = "Allow netlink sockets for Ansible's tasks on this host, for example in its security policy."
        yield f"cannot read the host's addresses and routes: {facts['routing']['error']}", remedy


def _networks(facts: Facts) -> Iterator[tuple[str, Any]]:
    """Yield the variable and the value of each network that must be free on this host."""
    asked = facts["asked"]
    if not _is_node(facts) or asked["allow_network_overlap"] or "error" in facts["routing"]:
        return
    network = asked["network"]
    # The interfaces of the user's own pod network are unknown.
    foreign = network["kind"] == "none" and "pod_cidr" in facts["network"]
    pods = [] if foreign else [network["pod_cidr"], network["pod_cidr_ipv6"]]
    for kind, texts in (("pod", pods), ("service", network["service_cidrs"])):
        for text in filter(None, texts):
            yield f"plainkube_{kind}_cidr{'_ipv6' if ':' in text else ''}", ipaddress.ip_network(text, strict=False)


def _interfaces_in(facts: Facts, network: Any) -> Iterator[str]:
    for found in facts["routing"]["interfaces"]:
        own = ipaddress.ip_interface(found["address"])
        ours = _is_ours(found["name"]) or str(own.ip) == facts["asked"]["node_dns_address"]
        if own.version == network.version and own.network.overlaps(network) and not ours:
            yield f"the network {own.network} of interface {found['name']}"


def _servers_in(facts: Facts, network: Any) -> Iterator[str]:
    # Another check reports the cluster's own DNS.
    servers = [server for server in facts["name_servers"] if server != facts["asked"]["dns_service_ip"]]
    yield from (f"the name server {server}" for server in servers if _within(server, network))
    # Once the cluster runs, the controller may be one of its pods.
    controller = facts["routing"]["controller"]
    if _within(controller, network) and "pod_cidr" not in facts["network"]:
        yield f"the address {controller}, from which Ansible connects"


def _route_words(route: Facts) -> str:
    way = f" via {route['via']}" if route["via"] else f" on {route['interface']}" if route["interface"] else ""
    return f"the route to {route['to']}{way}"


def _is_ours(interface: str) -> bool:
    """Return whether a component creates interfaces with this name."""
    patterns = (
        pattern
        for record in records().values()
        for key in ("cleanup", "explained")
        for pattern in record.get(key, {}).get("interfaces", ())
    )
    return interface != "lo" and any(fnmatchcase(interface, pattern) for pattern in patterns)


def _within(text: str, network: Any) -> bool:
    with contextlib.suppress(ValueError, TypeError):  # not an address, or one of the other family
        return ipaddress.ip_network(text).subnet_of(network)
    return False


def _is_node(facts: Facts) -> bool:
    return bool(facts["asked"]["control_plane"] or facts["asked"]["worker"])
