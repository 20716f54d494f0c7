# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the host firewall would cut on the hosts that do not have it yet."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from ipaddress import ip_address
from typing import Any

from ...module_utils._components.firewall_rules import Firewall, firewall_of
from ...module_utils._contract.load_balancer import pool
from .._procedures.in_use import Cluster, Cut

ROLE, PORTS = "host_firewall", "host_firewall_ports"
POD_CLIENTS, ROUTED, LINK_LOCAL = (f"{ROLE}_{name}" for name in ("pod_clients", "routed_networks", "link_local"))
# The keys of firewall_of(), with their inputs.
SITE = frozendict(
    admins=f"{ROLE}_admin_networks",
    clients=f"{ROLE}_client_networks",
    pod_clients=POD_CLIENTS,
    routed=ROUTED,
    link_local=LINK_LOCAL,
    ports=PORTS,
)
SHARED = ("plainkube_api_address", "plainkube_ingress_address", "plainkube_edge_address")


def cuts(cluster: Cluster) -> Iterator[Cut]:
    """Yield the servers, ports of pods and Services, and connections that no rule admits."""
    task = cluster.task
    found = {host: facts["_in_use"] for host, facts in cluster.hosts.items() if "_in_use" in facts}
    if not found:
        return
    traffic = task.variable("cluster_traffic")
    common = {
        "peers": [peer["address"] for peer in task.variable("plainkube_bgp_peers")],
        "shared": [task.variable(name) for name in SHARED],
        "services": task.variables["cluster_facts"]["service_cidrs"],
    }
    given = {host: {name: cluster.setting(ROLE, name, host) for name in SITE.values()} for host in cluster.hosts}
    for host, in_use in found.items():
        site = {key: given[host][name] for key, name in SITE.items()} | common
        ssh_ports = task.variables["hostvars"][host]["__preflight_facts"]["inspected"]["_ssh_ports"]
        firewall = firewall_of({**traffic, "_ssh_ports": ssh_ports}, host, site)
        is_node = "nodes" in traffic["topology"]["kinds"][host]
        served = [*in_use["servers"], *(_published(cluster, host) if is_node else ())]
        for cut in cuts_of(firewall, served, in_use["connections"], cluster.hosts[host]["addresses"]):
            [(name, entries)] = cut.keep.items()
            is_common = all(other[name] == given[host][name] for other in given.values())
            keep = {name: [*given[host][name], *entries]}
            yield replace(cut, what=f"{host}: {cut.what}", keep=keep, host="" if is_common else host)


def _published(cluster: Cluster, host: str) -> Iterator[dict[str, Any]]:
    """Yield the ports that the kernel of a node forwards to pods."""

    def server(port: Mapping[str, Any], key: str, thing: Mapping[str, Any], kind: str) -> dict[str, Any]:
        name = "{namespace}/{name}".format_map(thing["metadata"])
        return {"protocol": port["protocol"].lower(), "port": port[key], "program": f"the {kind} {name}"}

    for pod in cluster.objects("/api/v1/pods"):
        spec = pod["spec"]
        # The ports of a pod in the host's network are among the listeners, if it uses them.
        if spec.get("nodeName") == host and pod["status"]["phase"] == "Running" and not spec.get("hostNetwork"):
            ports = (port for container in spec["containers"] for port in container.get("ports", ()))
            yield from (server(port, "hostPort", pod, "pod") for port in ports if port.get("hostPort"))
    ours = set(pool(cluster.task.variable("plainkube_load_balancer_addresses")))
    for service in cluster.objects("/api/v1/services"):
        assigned = {one.get("ip") for one in service["status"].get("loadBalancer", {}).get("ingress", ())}
        is_external = service["spec"].get("externalIPs") or assigned - {None, *ours}
        for port in service["spec"].get("ports", ()):
            keys = [*(["nodePort"] if port.get("nodePort") else ()), *(["port"] if is_external else ())]
            yield from (server(port, key, service, "Service") for key in keys)


def cuts_of(
    firewall: Firewall, served: Sequence[Mapping[str, Any]], connections: Sequence[Any], own: Sequence[str]
) -> Iterator[Cut]:
    """Yield what a host's firewall would cut, each with the new entry of one input. own: the host's addresses."""
    closed = {
        (one["protocol"], one["port"]): one["program"]
        for one in served
        if not any(rule.covers(one["protocol"], one["port"]) for rule in firewall.rules)
    }
    for (protocol, port), program in closed.items():
        yield Cut(f"{program} serves {protocol} port {port}", {PORTS: [{"port": port, "protocol": protocol}]})
    # These are covered above, for all clients.
    others = [one for one in connections if (one[0], one[3]) not in closed]
    found = (_of_connection(firewall, own, *connection) for connection in others)
    yield from {cut.what: cut for cut in found if cut}.values()


def _of_connection(
    firewall: Firewall,
    own: Sequence[str],
    protocol: str,
    client: str,
    asked: str,
    asked_port: int,
    server: str,
    port: int,
) -> Cut | None:
    """Return why the firewall would refuse a connection, in the order of its rules."""
    is_in = firewall.is_in
    if client in own or protocol == "icmpv6" or ip_address(client).is_loopback or ip_address(client).is_link_local:
        return None
    if is_in(client, "pods"):
        if protocol == "tcp" and port in firewall.private and (server in own or is_in(server, "every_address")):
            entry = {"port": port, "protocol": protocol, "from": ["pods", "nodes"]}
            return Cut(f"the pod at {client} connects to port {port} of the host {server}", {PORTS: [entry]})
        if is_in(server, "link_local") and port != 53:
            what = f"the pod at {client} connects to the link-local address {server}"
            return None if is_in(server, "link_local_open") else Cut(what, {LINK_LOCAL: [server]})
        if server not in own:
            return None
    elif is_in(server, "pods") and server not in own:
        if is_in(client, "pod_clients") or any(rule.to and is_in(asked, rule.to) for rule in firewall.rules):
            return None
        if is_in(asked, "pods", "services"):
            return Cut(f"{client} connects to pods through this host", {POD_CLIENTS: [client]})
    elif asked not in own and server not in own:
        what = f"this host routes connections of {client}"
        return None if is_in(client, "routed") else Cut(what, {ROUTED: [client]})
    ports = {asked_port, port} if server in own else {asked_port}
    if any(rule.covers(protocol, one) and is_in(client, *rule.sources) for rule in firewall.rules for one in ports):
        return None
    # The others are answers, or come from the cluster's own tunnels and addresses.
    if protocol not in ("tcp", "udp", "sctp", "icmp") or port == 68:
        return None
    number = port if server in own else asked_port
    sources = ["pods", "nodes"] if is_in(client, "pods") else ["nodes"] if is_in(client, "nodes") else [client]
    entry = {**({"port": number} if number else {}), "protocol": protocol, "from": sources}
    return Cut(
        f"{client} connects to {f'{protocol} port {number}' if number else 'this host by ping'}", {PORTS: [entry]}
    )
