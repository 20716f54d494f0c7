# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts that follow from the contract and are the same on all hosts. Roles read them from cluster_facts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._components.records import ports
from . import edge, ingress_instances, shared_addresses
from .addresses import address_in
from .booleans import is_true
from .faults import Variables
from .groups import MONITORING, group_variables
from .networks import UNITS, network_traits
from .topology import Hosts, https_urls, node_labels, topology, with_hosts

LOOPBACK = ("localhost", "127.0.0.0/8", "::1")


def derived_facts(
    shared: Variables, hostvars: Mapping[str, Variables], groups: Mapping[str, Sequence[str]]
) -> dict[str, Any]:
    """Return the facts that the lookup facts documents. Raises PlainkubeError if a network is invalid.

    shared: the contract's variables of any host, with defaults. hostvars: each host's variables, with or without them.
    """
    variables = group_variables({MONITORING: shared[MONITORING]})
    hosts = topology(hostvars, groups, *(str(shared[variable]) for variable in variables.values()))
    source = "plainkube_image_source"
    return {
        "topology": hosts,
        "needed_hosts": sorted({host["name"] for host in [*hosts["etcd"], *hosts["control_plane"]]}),
        "node_labels": node_labels(hostvars, hosts),
        "image_sources": sorted({shared[source], *_values(hostvars, hosts["nodes"], source)}),
        **_addresses(shared),
        **_pod_network(shared),
        **_endpoints(shared, hosts),
        **_ingress(shared, hostvars, hosts),
    }


def _values(hostvars: Mapping[str, Variables], hosts: Hosts, variable: str) -> list[Any]:
    """Return the values of a variable on those of the hosts that set it."""
    return list(filter(None, (hostvars[host["name"]].get(variable) for host in hosts)))


def _addresses(shared: Variables) -> dict[str, Any]:
    pods = list(filter(None, [shared["plainkube_pod_cidr"], shared["plainkube_pod_cidr_ipv6"]]))
    services = list(filter(None, [shared["plainkube_service_cidr"], shared["plainkube_service_cidr_ipv6"]]))
    dns = address_in(shared["plainkube_service_cidr"], 10)
    cache = [shared["plainkube_node_dns_address"]] if is_true(shared["plainkube_node_dns"]) else []
    domains = [".svc", f".{shared['plainkube_cluster_domain']}"]
    return {
        "pod_cidrs": pods,
        "service_cidrs": services,
        "api_service_ip": address_in(shared["plainkube_service_cidr"], 1),
        "dns_service_ip": dns,
        "dns_addresses": [*cache, dns] if is_true(shared["plainkube_node_dns_fallback"]) or not cache else cache,
        # Without the hosts' addresses: otherwise each new host would restart containerd on all others.
        "no_proxy": [*LOOPBACK, *pods, *services, *domains, *shared["plainkube_no_proxy"]],
    }


def _pod_network(shared: Variables) -> dict[str, Any]:
    kind, dual_stack = shared["plainkube_network"], bool(shared["plainkube_pod_cidr_ipv6"])
    network = network_traits(kind, shared["plainkube_network_backend"], dual_stack)
    policies = is_true(shared["plainkube_network_policy"]) and kind != "none"
    firewall = [UNITS["kube_router"][0]] if policies and kind != "kube_router" else []
    return {
        "dual_stack": dual_stack,
        "network": network,
        "enforces_policies": policies,
        "runs_kube_router": policies or kind == "kube_router",
        "network_units": [*network["units"], *firewall],
    }


def _endpoints(shared: Variables, hosts: Mapping[str, Hosts]) -> dict[str, Any]:
    port = shared["plainkube_api_port"]
    return {
        "api_endpoint": f"https://127.0.0.1:{port}",
        "api_servers": list(https_urls(hosts["control_plane"], port).values()),
        "api_readiness_urls": list(https_urls(hosts["control_plane"], port, "/readyz").values()),
        "etcd_endpoints": list(https_urls(hosts["etcd"], ports()["etcd"]["client"]).values()),
    }


def _ingress(shared: Variables, hostvars: Mapping[str, Variables], hosts: Mapping[str, Hosts]) -> dict[str, Any]:
    given = [item for items in _values(hostvars, hosts["edge"], "plainkube_edge_services") for item in items]
    services = edge.services(given, hosts, shared["plainkube_api_port"], shared["plainkube_ingress"])
    return {
        **_holders(shared, hosts),
        "all_edge_services": services,
        "api_behind_edge": any(service["kind"] == "api" for service in services),
    }


def _holders(shared: Variables, hosts: Mapping[str, Hosts]) -> dict[str, Any]:
    """Return which hosts run each instance of the ingress controller, and which can hold each shared address."""
    controller, instances = shared["plainkube_ingress"], shared["plainkube_ingress_instances"]
    default_class, address = shared["plainkube_ingress_default_class"], shared["plainkube_ingress_address"]
    resolved = ingress_instances.resolved(controller, instances, default_class, hosts["ingress"], address)
    return {"ingress_instances": resolved, "_shares": shared_addresses.shares(shared, hosts, resolved)}


def with_missing_hosts(
    facts: Mapping[str, Any], shared: Variables, missing: Sequence[Mapping[str, Any]]
) -> dict[str, Any]:
    """Return the facts with hosts that belong to the cluster, but are not in the inventory.

    They are in _peers and in the lists that hosts have of each other. The topology only has those that a run can reach.
    """
    peers = with_hosts(facts["topology"], missing)
    return {**facts, "_peers": peers, **_holders(shared, peers)}
