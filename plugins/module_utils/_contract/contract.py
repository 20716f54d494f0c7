# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The contract: the rules for a cluster's inventory and its plainkube_* variables.

Everything here takes plain data and returns all faults at once, so that an inventory has to be corrected only once.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Callable

from .._components import hooks
from .._components.host_ports import node_ports, taken_ports
from . import edge, oidc
from . import ingress_instances as ingress
from .addresses import IPV4, IPV6, address_faults, dual_stack_faults, network_faults
from .booleans import is_true
from .faults import INVENTORY, Fault, Variables, each, shown
from .groups import GROUP_VARIABLES, Inventory, group_faults, members_of, name_faults
from .load_balancer import POOL
from .placement import EVERY_HOST
from .specification import agreement_faults, checked_by_type, spelling_faults, without_secret
from .twin import twin_faults
from .values import VALUE_CHECKS, split_port

# Variables that may differ between hosts, each with the kind of hosts that read it. All others describe the cluster.
HOST_VARIABLES = {
    "plainkube_address": EVERY_HOST,
    "plainkube_address_ipv6": EVERY_HOST,
    "plainkube_artifact_source": EVERY_HOST,
    "plainkube_dns_servers": "nodes",
    "plainkube_edge_address": "edge",
    "plainkube_edge_interface": "edge",
    "plainkube_edge_services": "edge",
    "plainkube_image_source": "nodes",
    "plainkube_node_labels": "nodes",
    "plainkube_node_taints": "nodes",
    "plainkube_zone": EVERY_HOST,
}
# Bytes that IP-in-IP adds to a packet (RFC 2003).
IPIP_OVERHEAD = 20
# The minor release of Kubernetes in which mutating admission policies became generally available.
MUTATING_POLICIES_SINCE = 36
SHORTEST_BACKUP_PASSWORD = 12
# Bytes of authentication data in a VRRP packet (RFC 2338).
LONGEST_ROUTER_PASSWORD = 8
MISREAD_BY_KEEPALIVED = re.compile(r'[\x00-\x20\x7f"{}]|\$_[A-Z]|[#!].*\\|\\.*[#!]')
ENVIRONMENT_VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")

VersionFaults = Callable[[str, Mapping[str, str]], Iterable[str]]


def contract_faults(
    specification: Mapping[str, Any], inventory: Inventory, version_faults: VersionFaults
) -> list[Fault]:
    """Return everything that is wrong with an inventory.

    specification is the options part of an argument specification. version_faults returns sentences about a Kubernetes
    version and its overrides.
    """
    faults = list(spelling_faults(specification, inventory.set_names))
    hosts, type_faults = checked_by_type(specification, inventory.hosts)
    faults += type_faults
    faults += agreement_faults(hosts, (name for name in specification if name not in HOST_VARIABLES))
    shared = {variable: value for variables in reversed(list(hosts.values())) for variable, value in variables.items()}
    faults += group_faults(inventory, shared)
    faults += name_faults(hosts)
    nodes = members_of(inventory, shared, "control_plane", "workers")
    for family in (IPV4, IPV6):
        faults += address_faults(family, hosts)
        faults += network_faults(family, hosts, shared, len(nodes))
    faults += dual_stack_faults(hosts, shared, nodes)
    for variable, check in VALUE_CHECKS.items():
        for host, value in each(hosts, variable):
            faults += [Fault(host, variable, *words) for words in check(value)]
    if "plainkube_kubernetes_version" in shared:
        version, overrides = str(shared["plainkube_kubernetes_version"]), shared.get("plainkube_versions", {})
        for words in version_faults(version, overrides):
            faults.append(
                Fault(
                    INVENTORY,
                    "plainkube_kubernetes_version, plainkube_versions",
                    "",
                    words,
                    "",
                )
            )
    faults += twin_faults(inventory, shared)
    faults += _dns_faults(hosts, shared)
    faults += hooks.findings("contract", **offered(inventory, hosts, shared))
    faults += oidc.provider_faults(shared.get(oidc.VARIABLE, ()), str(shared.get("plainkube_cluster_domain")))
    return [without_secret(fault) for fault in faults]


def offered(inventory: Inventory, hosts: Mapping[str, Variables], shared: Variables) -> dict[str, Any]:
    """Return the arguments that every validator of a record can ask for."""
    members = {
        f"{kind}_hosts": [name for name in members_of(inventory, shared, kind) if name in hosts]
        for kind in ("edge", "ingress")
    }
    return {"inventory": inventory, "hosts": hosts, "shared": shared, **members}


def router_password_faults(
    inputs: Mapping[str, Variables], hosts: Mapping[str, Variables], edge_hosts: Iterable[str]
) -> Iterator[Fault]:
    """Yield VRRP passwords that keepalived refuses. It only runs on edge hosts with a shared address."""
    routers = {
        host: inputs[host]
        for host in edge_hosts
        if inputs[host].get("edge_address", hosts[host].get("plainkube_edge_address"))
    }
    for names, password in each(routers, "edge_router_password"):
        if len(str(password).encode()) > LONGEST_ROUTER_PASSWORD:
            problem = f"is longer than {LONGEST_ROUTER_PASSWORD} characters (bytes), the limit of VRRP"
            yield Fault(names, "edge_router_password", "", problem, "Shorten it.")
        elif MISREAD_BY_KEEPALIVED.search(str(password)):
            problem = "contains a space or a character that keepalived would misread"
            yield Fault(names, "edge_router_password", "", problem, "Use letters and digits.")


def backup_faults(shared: Variables) -> Iterator[Fault]:
    """Yield what is wrong with the password and the environment of the backups' repository."""
    repository, password = shared.get("plainkube_backup_repository"), shared.get("plainkube_backup_password")
    if repository and password is not None and len(password) < SHORTEST_BACKUP_PASSWORD:
        yield Fault(
            INVENTORY,
            "plainkube_backup_password",
            "",
            f"must have at least {SHORTEST_BACKUP_PASSWORD} characters, since plainkube_backup_repository is set",
            "Generate a long one, store it in a vault, and keep a copy outside the cluster: "
            "without it no backup can be restored.",
        )
    environment = shared.get("plainkube_backup_environment") or {}
    for name in environment:
        if not ENVIRONMENT_VARIABLE.fullmatch(str(name)):
            yield Fault(
                INVENTORY,
                "plainkube_backup_environment",
                "",
                f"{shown(str(name))} is not the name of an environment variable",
                "Correct it.",
            )


def _dns_faults(hosts: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield wrong DNS settings, such as forwarding to the cluster's own DNS, which would forward the query back."""
    circular = {str(shared.get("plainkube_node_dns_address")): "the node-local DNS cache"}
    services = IPV4.network(shared.get("plainkube_service_cidr"), strict=False)
    if services is not None:
        circular[str(services[10])] = "the cluster's own DNS service"
    for host, servers in each(hosts, "plainkube_dns_servers"):
        for server in servers:
            if str(server) in circular:
                problem = f"is {circular[str(server)]}, which would forward queries to itself"
                remedy = "List the name servers of your site, or none."
                yield Fault(host, "plainkube_dns_servers", str(server), problem, remedy)
    release = re.match(r"1\.([0-9]+)\.", str(shared.get("plainkube_kubernetes_version")))
    if shared.get("plainkube_dns_ndots") and release and int(release.group(1)) < MUTATING_POLICIES_SINCE:
        yield Fault(
            INVENTORY,
            "plainkube_dns_ndots",
            str(shared["plainkube_dns_ndots"]),
            f"requires Kubernetes 1.{MUTATING_POLICIES_SINCE} or newer, and this is "
            f"{shared['plainkube_kubernetes_version']}, whose API server has no mutating admission policies",
            "Set it to 0 until the cluster is upgraded. Pods can set dnsConfig.options themselves.",
        )
    domain = str(shared.get("plainkube_cluster_domain"))
    for zone, servers in (shared.get("plainkube_dns_zones") or {}).items():
        variable = f"plainkube_dns_zones.{zone}"
        if zone == domain or str(zone).endswith("." + domain):
            remedy = "Remove it. Services and plainkube_dns_hosts add names to this zone."
            yield Fault(INVENTORY, variable, "", "this zone belongs to the cluster itself", remedy)
        for server in servers if isinstance(servers, (list, tuple)) else ():
            if split_port(str(server))[0] in circular:
                problem = f"is {circular[split_port(str(server))[0]]}, which would forward queries to itself"
                yield Fault(INVENTORY, variable, str(server), problem, "List the name servers of this zone.")


def edge_faults(inventory: Inventory, hosts: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield what is wrong with the services and the address of the edge."""
    members = {
        role: members_of(inventory, shared, role) for role in ("ingress", "edge") if GROUP_VARIABLES[role] in shared
    }
    at_edge = {name: hosts[name] for name in members.get("edge", ()) if name in hosts}
    variable = "plainkube_edge_services"
    for host, given in each(at_edge, variable):
        complete = [edge.completed(item, int(shared.get("plainkube_api_port", 0))) for item in given]
        topology_of_hosts = {"ingress": [{"name": name} for name in members.get("ingress", ())]}
        for words in (*edge.overlap_faults(complete), *edge.empty_faults(complete, topology_of_hosts)):
            yield Fault(host, variable, *words)
        controller, instances = shared.get("plainkube_ingress"), shared.get("plainkube_ingress_instances")
        if controller in ingress.CONTROLLERS and instances is not None:
            there = ingress.with_defaults(controller, instances)
            of_edge = [
                str(variables["plainkube_address"])
                for variables in at_edge.values()
                if "plainkube_address" in variables
            ]
            for words in edge.proxy_faults(complete, there, controller, of_edge):
                yield Fault(host, variable, *words)
        if any(item["kind"] == "api" for item in complete) and not shared.get("plainkube_api_names", True):
            remedy = "Add the name or address by which clients reach the edge: the API's certificate must contain it."
            yield Fault(INVENTORY, "plainkube_api_names", "", "empty, but the edge has an API service", remedy)
    addresses = {str(variables.get("plainkube_address")): name for name, variables in hosts.items()}
    for host, variables in at_edge.items():
        address = variables.get("plainkube_edge_address", "")
        if address and address in addresses:
            problem = f"is already plainkube_address of {addresses[address]}"
            yield Fault(host, "plainkube_edge_address", address, problem, "Choose a free address.")
        if address and not variables.get("plainkube_edge_interface", "here"):
            remedy = "Name the interface that gets the address, as `ip link` shows it."
            yield Fault(host, "plainkube_edge_interface", "", "not set, but plainkube_edge_address is", remedy)


def bgp_faults(shared: Variables) -> Iterator[Fault]:
    """Yield a fault if a tunnel has no room for its header."""
    tunnel = shared.get("plainkube_bgp_tunnel", "none")
    if tunnel != "none" and shared.get("plainkube_network") == "kube_router" and not shared.get("plainkube_pod_mtu"):
        yield Fault(
            INVENTORY,
            "plainkube_pod_mtu",
            "",
            f"must be set, since plainkube_bgp_tunnel is {tunnel}",
            f"Use the smallest MTU between nodes minus {IPIP_OVERHEAD}, which is {1500 - IPIP_OVERHEAD} on most "
            "networks.",
        )


def kube_proxy_faults(shared: Variables, edge_hosts: Sequence[str]) -> Iterator[Fault]:
    """Yield what needs kube-proxy, if it is turned off."""
    variable = "plainkube_kube_proxy"
    if is_true(shared.get(variable, True)):
        return
    if shared.get("plainkube_network", "none") != "none":
        problem = f"is off, but the pod network {shared['plainkube_network']} does not serve Services"
        yield Fault(INVENTORY, variable, "", problem, "Turn it on, or install your own with plainkube_network: none.")
    if shared.get(POOL) and not edge_hosts:
        problem = f"is off, but nodes need kube-proxy to serve {POOL}"
        yield Fault(INVENTORY, variable, "", problem, "Add edge hosts, or let your pod network announce addresses.")


def own_network_warnings(shared: Variables) -> Iterator[str]:
    """Yield what may not work without kube-proxy. That depends on the user's pod network, so it is no fault."""
    if shared.get("plainkube_ingress_address") and not is_true(shared.get("plainkube_kube_proxy", True)):
        yield (
            "Without kube-proxy, your pod network may not serve host ports at plainkube_ingress_address, and no check "
            "would notice. By default, Cilium does not. Try the address from another machine: see docs/network.md."
        )


def ingress_faults(inventory: Inventory, shared: Variables) -> Iterator[Fault]:
    """Yield what is wrong with the instances of the ingress controller."""
    variable = "plainkube_ingress_instances"
    needed = (variable, "plainkube_ingress", "plainkube_ingress_default_class", "plainkube_ingress_group")
    if any(name not in shared for name in needed):
        return
    hosts = members_of(inventory, shared, "ingress")
    taken = {**taken_ports(("etcd", "control_plane", "nodes")), **dict.fromkeys(node_ports(), "node ports")}
    if "plainkube_api_port" in shared:
        taken[shared["plainkube_api_port"]] = "the API"
    words = ingress.faults(
        shared["plainkube_ingress"],
        shared[variable],
        shared["plainkube_ingress_default_class"],
        hosts,
        taken if hosts else {},
    )
    for part, value, problem, remedy in words:
        yield Fault(INVENTORY, variable + part, value, problem, remedy)
