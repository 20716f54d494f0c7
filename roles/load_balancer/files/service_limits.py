# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why a Service that has an address does not work as its owner has asked. Nothing here does any I/O."""

from __future__ import annotations

from collections.abc import Iterator

# All are installed next to this file.
from api_watch import Objects
from edge_servers import endpoint_states
from service_addresses import Service, sources_of


def is_local(service: Service) -> bool:
    """Return whether only a node with one of its pods may take a Service's traffic."""
    return bool(service["spec"].get("externalTrafficPolicy") == "Local")


def serving_nodes(slices: Objects) -> set[str]:
    """Return the nodes of the endpoints that take connections. An empty name stands for those outside the cluster."""
    return {endpoint.get("nodeName", "") for _piece, endpoint, state in endpoint_states(slices) if state == "ready"}


def common_limits(service: Service, slices: Objects) -> Iterator[str]:
    """Yield what does not work with or without edge hosts. slices: those of the Service."""
    nodes = serving_nodes(slices)
    if not nodes:
        yield "The Service has no ready endpoint."
    elif is_local(service) and not any(nodes):
        yield "externalTrafficPolicy is Local, but no endpoint is on a node."
    if "IPv6" in service["spec"].get("ipFamilies", ()):
        yield "The pool has no IPv6 addresses."
    if not sources_of(service):
        yield "loadBalancerSourceRanges has no IPv4 network."


def proxy_limits(service: Service, reach: str) -> Iterator[str]:
    """Yield what an edge host cannot do."""
    spec = service["spec"]
    if reach != "pods" and not all("nodePort" in port for port in spec["ports"]):
        yield "Only ports with a nodePort are forwarded. Remove allocateLoadBalancerNodePorts."
    if is_local(service):
        yield "Despite externalTrafficPolicy: Local, pods see the address of an edge host, which is a proxy."
    if spec.get("sessionAffinity") == "ClientIP":
        yield "Despite sessionAffinity, edge hosts spread the connections of a client."
