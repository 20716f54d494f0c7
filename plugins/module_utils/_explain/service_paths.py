# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The path of packets to a Service on one host, and where this host differs from the API. Pure functions.

A view is the result of service_views from the API's objects, empty if the API did not answer. Facts were read from the
host: tables (kube-proxy's rules by family), routes, DNS answers, and what was unreadable.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from .._base.plain_text import at, number_of
from .proxy_rules import Packet, Table, Verdict, follow, service_of

View = Mapping[str, Any]
End = tuple[str, int]
# The senders that use each kind of address.
ENTRY_SOURCES = {
    "cluster IP": ("pod", "host"),
    "node port": ("outside",),
    "external IP": ("outside",),
    "load balancer": ("outside",),
}


@dataclass(frozen=True)
class ExaminedNode:
    """The host to examine: name and address of its node, and the addresses of all nodes by name.

    has_own_network: the pod network is the user's, so that nothing is known about its routes.
    """

    name: str
    address: str
    nodes: Mapping[str, str] = field(default_factory=dict)
    has_own_network: bool = False


@dataclass(frozen=True)
class Facts:
    """Everything read from a host at one time.

    tables: kube-proxy's rules by family (ip, ip6). routes: the route to each endpoint address, or the error. names:
    answers of DNS servers. unreadable: what could not be read, and why.
    """

    tables: Mapping[str, Table] = field(default_factory=dict)
    routes: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    names: Sequence[Mapping[str, Any]] = ()
    unreadable: Sequence[str] = ()


@dataclass(frozen=True)
class Entry:
    """An address and port of a Service, and what the rules do with packets to it, by sender."""

    kind: str
    address: str
    protocol: str
    port: int
    port_name: str
    fates: Mapping[str, Verdict]

    @property
    def title(self) -> str:
        """The name for messages."""
        return f"{self.kind} {at(self.address, self.port)} {self.protocol}"


def family(address: str) -> str:
    """Return the family of an address in nft's terms."""
    return "ip6" if ":" in address else "ip"


def entries(view: View, host: ExaminedNode, facts: Facts) -> list[Entry]:
    """Return all entry points of a Service on this host, for the address families whose rules were read."""
    found = []
    for port in view["ports"]:
        places = [("cluster IP", address, port["port"]) for address in view["cluster_ips"]]
        places += [("external IP", address, port["port"]) for address in view["external_ips"]]
        places += [("load balancer", address, port["port"]) for address in view["load_balancer_ips"]]
        if port["node_port"]:
            places.append(("node port", host.address, port["node_port"]))
        for kind, address, number in places:
            table = facts.tables.get(family(address))
            if table is not None and table.there:
                packets = (Packet(source, address, port["protocol"], number) for source in ENTRY_SOURCES[kind])
                fates = {packet.source: follow(table, packet) for packet in packets}
                found.append(Entry(kind, address, port["protocol"], number, port["name"], fates))
    return found


def entries_by_name(namespace: str, name: str, facts: Facts) -> list[Entry]:
    """Return the entry points of a Service from a host's rules alone, for when the API does not answer."""
    found = []
    for table in facts.tables.values():
        for map_name, kind in (("service-ips", "cluster IP"), ("service-nodeports", "node port")):
            for key, verdict in table.maps.get(map_name, {}).items():
                chain = str(verdict.get("goto", {}).get("target", ""))
                if service_of(chain).startswith(f"{namespace}/{name}/"):
                    address = key[0] if len(key) == 3 else _node_port_address(table)
                    protocol, port = key[-2:]
                    sources = ENTRY_SOURCES[kind]
                    fates = {source: follow(table, Packet(source, address, protocol, port)) for source in sources}
                    found.append(Entry(kind, address, protocol, port, service_of(chain).rpartition("/")[2], fates))
    return found


def _node_port_address(table: Table) -> str:
    return str(next(iter(table.sets.get("nodeport-ips", {}).get("elem", ())), ""))


# --- Comparison with the API ------------------------------------------------------------------------------------------


def wanted_endpoints(view: View, entry: Entry, source: str, host: ExaminedNode) -> list[End]:
    """Return the endpoints that kube-proxy should use: the ready ones, or else terminating ones that still serve.

    With traffic policy Local, only those on this host.
    """
    policy = view["internal_policy"] if entry.kind == "cluster IP" else view["external_policy"]
    local = policy == "Local" and not (entry.kind != "cluster IP" and source != "outside")
    candidates = [
        endpoint
        for endpoint in view["endpoints"]
        if family(endpoint["address"]) == family(entry.address)
        and entry.port_name in endpoint["ports"]
        and (not local or endpoint["node"] == host.name)
    ]
    usable = [endpoint for endpoint in candidates if endpoint["ready"]]
    usable = usable or [endpoint for endpoint in candidates if endpoint["serving"] and endpoint["terminating"]]
    return [(endpoint["address"], endpoint["ports"][entry.port_name]) for endpoint in usable]


def differences(view: View, found: Sequence[Entry], host: ExaminedNode, facts: Facts) -> list[str]:
    """Return where this host differs from the API, one sentence each, with the command that shows more."""
    lines: list[str] = []
    for entry in found:
        for source, fate in entry.fates.items():
            lines += _rules_against_api(view, entry, source, fate, host)
    lines += _routes_against_api(view, host, facts)
    lines += _names_against_api(view, facts)
    return list(dict.fromkeys(lines))


def _rules_against_api(view: View, entry: Entry, source: str, fate: Verdict, host: ExaminedNode) -> Iterable[str]:
    by_address = {endpoint["address"]: endpoint for endpoint in view["endpoints"]}
    wanted, has = wanted_endpoints(view, entry, source, host), fate.endpoints
    for rule in fate.unknown:
        yield f"{rule} is of an unknown kind, so the path after it is unknown"
    if not has and wanted and not fate.unknown:
        what = f"are {fate.verdict}" if fate.verdict else "are not translated"
        yield (
            f"packets to {entry.title} {what} on {host.name}, although the API has "
            f"{number_of(len(wanted), 'endpoint')}: kube-proxy is not up to date; see journalctl -u kube-proxy"
        )
        return
    for end in has:
        if end not in wanted:
            known = by_address.get(end[0])
            why = "is not an endpoint in the API: its pod is gone" if known is None else f"is {state_of(known)}"
            yield (
                f"{host.name} still forwards packets for {entry.title} to {at(*end)}, which {why}; kube-proxy is not "
                "up to date; see journalctl -u kube-proxy"
            )
    if not view["prefers_near"]:
        for end in wanted:
            if has and end not in has:
                pod = pod_words(by_address[end[0]])
                yield (
                    f"{host.name} forwards no packets for {entry.title} to {at(*end)} ({pod}), which is ready in the "
                    "API; kube-proxy is not up to date; see journalctl -u kube-proxy"
                )


def _routes_against_api(view: View, host: ExaminedNode, facts: Facts) -> Iterable[str]:
    addresses = {address: name for name, address in host.nodes.items()}
    for endpoint in view["endpoints"]:
        route = facts.routes.get(endpoint["address"])
        node = endpoint["node"]
        # A pod in the host network is reached like its host.
        if route is None or not node or endpoint["address"] in addresses:
            continue
        where = f"the route to {endpoint['address']} (pod on {node})"
        gateway = route.get("gateway", "")
        if route.get("fault"):
            yield f"{where}: {route['fault']}"
        elif host.has_own_network:
            continue
        elif route.get("dst") == "default":
            yield f"{where} is the default route: {host.name} has no route to the pods of {node}; see ip route"
        elif node == host.name and gateway:
            yield f"{where} leads to {gateway}, but the pod is on this host; see ip route"
        elif node != host.name and _is_by_node(gateway, route):
            # With a router between the hosts, the router is the gateway to the pods too.
            direct = facts.routes.get(host.nodes.get(node, ""), {}).get("gateway") or host.nodes.get(node)
            if direct and gateway not in (direct, host.nodes.get(node)):
                yield f"{where} leads to {gateway}, which is {addresses.get(gateway, 'not a node')}; see ip route"


def _is_by_node(gateway: str, route: Mapping[str, str]) -> bool:
    """Return whether a gateway has to be a node's address. Nodes are only known by their IPv4 addresses here."""
    return bool(gateway) and family(gateway) == "ip" and not _inside(gateway, route.get("dst", ""))


def _inside(address: str, network: str) -> bool:
    """Return whether an address is in a network: the gateway of a tunnel has an address from the pod network."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(network)
    except ValueError:
        return False


def _names_against_api(view: View, facts: Facts) -> Iterable[str]:
    ready = [endpoint["address"] for endpoint in view["endpoints"] if endpoint["ready"]]
    wanted = set(ready if view["headless"] else view["cluster_ips"])
    for answer in facts.names:
        asked = f"DNS server {answer['server']}, name {answer['name']}"
        if answer.get("fault"):
            yield f"{asked}: {answer['fault']}"
            continue
        got = set(answer["addresses"])
        same_family = {address for address in wanted if family(address) == "ip"}
        if view["external_name"]:
            if answer["code"] != "NOERROR":
                yield f"{asked}: {answer['code']}, so {view['external_name']} cannot be resolved"
        elif got != same_family:
            said = ", ".join(sorted(got)) or answer["code"]
            yield f"{asked}: the answer is {said}, but the API has {', '.join(sorted(same_family)) or 'no address'}"


def state_of(endpoint: Mapping[str, Any]) -> str:
    """Return the state of an endpoint."""
    if endpoint["terminating"]:
        return "terminating, still serving" if endpoint["serving"] else "terminating"
    return "ready" if endpoint["ready"] else "not ready"


def pod_words(endpoint: Mapping[str, Any]) -> str:
    """Return the pod and the node of an endpoint."""
    who = f"pod {endpoint['pod']}" if endpoint["pod"] else "no pod"
    return f"{who} on {endpoint['node']}" if endpoint["node"] else who


def findings(service: str, view: View, host: ExaminedNode, facts: Facts) -> dict[str, Any]:
    """Return the result of the module service_path_info. service: namespace and name."""
    namespace, _separator, name = service.partition("/")
    found = entries(view, host, facts) if view else entries_by_name(namespace, name, facts)
    return {
        "ways": [asdict(entry) for entry in found],
        "has_rules": any(table.there for table in facts.tables.values()),
        "routes": facts.routes,
        "names": facts.names,
        "differences": differences(view, found, host, facts) if view else [],
        "unreadable": facts.unreadable,
    }
