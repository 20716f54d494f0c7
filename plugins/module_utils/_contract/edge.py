# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Services of the edge load balancer: checks of their definitions, and the definitions with defaults filled in."""

from __future__ import annotations

import contextlib
import ipaddress
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._components.records import ports
from . import ingress_instances as ingress
from .faults import Words
from .names import is_address, is_network

Service = Mapping[str, Any]

# HAProxy's limits. A server with weight 0 gets no new requests and keeps its connections.
WEIGHTS = range(257)
EVERY_ADDRESS = ("0.0.0.0", "::")
CERTIFICATES = "/etc/plainkube/edge/certificates"
API_CHECK = "/readyz"

NAME = re.compile(r"[a-z]([a-z0-9-]{0,40}[a-z0-9])?")
SERVICE = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/[a-z]([a-z0-9-]{0,61}[a-z0-9])?")
# Names of frontends that the HAProxy configuration always has.
RESERVED_NAMES = ("metrics",)
DYNAMIC = ("cluster_ingress", "cluster_service")
INVENTORY_LISTS = {
    "cluster_ingress": "ingress",
    "inventory_ingress": "ingress",
    "inventory_control_plane": "control_plane",
}
OF_INGRESS = ("cluster_ingress", "inventory_ingress")
PORTS = range(1, 65536)


def completed(service: Service, api_port: int, controller: str = ingress.TRAEFIK) -> dict[str, Any]:
    """Return a service with all defaults filled in. controller: the ingress controller of the cluster."""
    kind = service["kind"]
    is_api = kind == "api"
    certificates = service.get("certificates") or []
    backends = service.get("backends") or ("inventory_control_plane" if is_api else "cluster_ingress")
    port = service.get("port") or (api_port if is_api else 0)
    namespace, _separator, name = str(service.get("service") or "").partition("/")
    pings = backends in OF_INGRESS
    # At another port or path, a controller from elsewhere may answer.
    is_own = (
        pings and controller in ingress.CONTROLLERS and not (service.get("check_port") or service.get("check_path"))
    )
    address = service.get("address") or EVERY_ADDRESS[0]
    return {
        "name": service["name"],
        "kind": kind,
        "mode": "http" if kind == "http" else "tcp",
        "address": address,
        "port": port,
        "listener": {"address": address, "port": port, "process": "haproxy"},
        "certificates": [
            {**pair, "path": f"{CERTIFICATES}/{service['name']}-{number}.pem"}
            for number, pair in enumerate(certificates, start=1)
        ],
        "backends": backends,
        "dynamic": backends in DYNAMIC,
        "backend_port": service.get("backend_port") or (api_port if is_api else 80 if kind == "http" else port),
        "addresses": list(service.get("addresses") or []),
        "shares": list(service.get("shares") or []),
        "namespace": namespace,
        "service": name,
        "service_port": str(service.get("service_port") or ""),
        "reach": service.get("reach") or "nodes",
        "slots": service.get("slots") or 16,
        # Pods close idle connections when they end, and behind a node port HAProxy cannot tell which pod it talks to.
        "reuse_connections": bool(service.get("reuse_connections", backends != "cluster_service")),
        "proxy_protocol": bool(service.get("proxy_protocol")),
        "trusted_forwarders": list(service.get("trusted_forwarders") or []),
        "check_port": service.get("check_port") or (ingress.PING_PORT if pings else 0),
        "check_path": service.get("check_path") or (API_CHECK if is_api else ingress.PING_PATH if pings else ""),
        # A controller from elsewhere may have no such path.
        "check_status": "200,404" if pings and not service.get("check_path") else "200",
        "_sentinel": {"host": ingress.SENTINEL_HOST, "path": ingress.SENTINEL_PATH} if is_own else {},
        "balance": service.get("balance") or "leastconn",
    }


def services(
    given: Sequence[Service],
    topology: Mapping[str, Sequence[Mapping[str, str]]],
    api_port: int,
    controller: str = ingress.TRAEFIK,
) -> list[dict[str, Any]]:
    """Return the services with defaults, and with the servers that the inventory names.

    A service that follows the cluster's ingress hosts starts with those of the inventory.
    """
    return [
        {**service, "servers": list(_servers(service, topology)), "watched": watched(service)}
        for service in (completed(item, api_port, controller) for item in given)
    ]


def _servers(service: Service, topology: Mapping[str, Sequence[Mapping[str, str]]]) -> Iterator[dict[str, Any]]:
    port = service["backend_port"]
    for host in topology.get(INVENTORY_LISTS.get(service["backends"], ""), ()):
        yield {"name": host["name"], "address": host["address"], "port": port}
    if service["backends"] == "addresses":
        # Shares have weights. Without shares, all servers get the same weight.
        for number, server in enumerate(
            [*({"address": to} for to in service["addresses"]), *service["shares"]], start=1
        ):
            yield {"port": port, **server, "name": f"server{number}"}


def watched(service: Service) -> dict[str, Any]:
    """Return what the unit edge-backends needs to know about a service whose servers it updates."""
    keys = ("name", "backends", "namespace", "service", "reach")
    port = service["backend_port"] if service["backends"] == "cluster_ingress" else service["service_port"]
    return {**{key: service[key] for key in keys}, "port": port}


# Faults of the inventory


def service_faults(given: Sequence[Service]) -> Iterator[Words]:
    """Yield the faults of services whose keys have the right types."""
    seen: dict[str, int] = {}
    for item in given:
        name = str(item["name"])
        seen[name] = seen.get(name, 0) + 1
        for value, problem, remedy in _one_service_faults(item):
            yield f"service {name}: {value}".rstrip(), problem, remedy
    for name, number in seen.items():
        if number > 1:
            yield "", f"{number} services have the name {name}", "Rename all but one."


def _one_service_faults(item: Service) -> Iterator[Words]:
    kind, backends = item["kind"], item.get("backends")
    if not NAME.fullmatch(str(item["name"])) or item["name"] in RESERVED_NAMES:
        problem = "must be at most 42 letters a-z, digits and -, begin with a letter, and not be metrics"
        yield "the name", problem, "HAProxy's frontend and backend are named after it: choose a short one."
    for key in ("port", "backend_port", "check_port"):
        if key in item and item[key] not in PORTS:
            yield f"{key} {item[key]}", "is not a port from 1 to 65535", "Correct it."
    if "port" not in item and kind != "api":
        yield "port", "is missing", "Add the port that the edge listens on."
    if item.get("port") == ports()["edge"]["metrics"]:
        yield f"port {item['port']}", "is the port of HAProxy's metrics", "Choose another port."
    yield from _network_words(item)
    if item.get("certificates") and kind != "http":
        remedy = "Set kind: http to terminate TLS here, or remove certificates to pass TLS through."
        yield "certificates", "requires kind: http", remedy
    if item.get("trusted_forwarders") and kind != "http":
        yield "trusted_forwarders", "requires kind: http", "Set kind: http, or remove trusted_forwarders."
    if kind == "api" and (backends not in (None, "inventory_control_plane") or item.get("proxy_protocol")):
        remedy = "Remove backends and proxy_protocol, or set kind: tcp."
        yield "kind api", "always goes to the control plane, without the PROXY protocol", remedy
    yield from _backend_words(item, kind, backends)
    if not 1 <= int(item.get("slots", 1)) <= 1000:
        remedy = "Set it to the largest number of servers that the service may have at one time."
        yield f"slots {item['slots']}", "is not a number from 1 to 1000", remedy
    if "check_path" in item and not re.fullmatch(r"/[!-~]*", str(item["check_path"])):
        yield f"check_path {item['check_path']}", "is not a path that begins with / and has no spaces", "Correct it."


def _network_words(item: Service) -> Iterator[Words]:
    for key in ("address", "addresses"):
        values = item.get(key) or []
        for value in [values] if isinstance(values, str) else values:
            if not is_address(value):
                yield f"{key} {value}", "is not an IP address", "Correct it; ports have their own keys."
    for value in item.get("trusted_forwarders") or []:
        if not is_network(value):
            yield f"trusted_forwarders {value}", "is not a network such as 192.0.2.0/24", "Correct it."


def _backend_words(item: Service, kind: str, backends: str | None) -> Iterator[Words]:
    listed = [key for key in ("addresses", "shares") if item.get(key)]
    if backends == "addresses" and len(listed) != 1:
        problem = "has both addresses and shares" if listed else "has neither addresses nor shares"
        yield "backends: addresses", problem, "List the backends in one of them."
    elif backends != "addresses":
        for key in listed:
            yield key, "requires backends: addresses", f"Add it, or remove {key}."
    yield from _share_words(item.get("shares") or [])
    if backends == "cluster_service":
        if not SERVICE.fullmatch(str(item.get("service", ""))):
            value = f"service {item['service']}" if item.get("service") else "service"
            problem = "is not of the form namespace/name" if item.get("service") else "is missing"
            yield value, problem, "Name the Service that traffic goes to, as namespace/name."
        if "backend_port" in item:
            remedy = "Name a port of the Service in service_port instead."
            yield "backend_port", "does not work with backends: cluster_service", remedy
    else:
        for key in ("service", "service_port", "reach"):
            if item.get(key):
                yield key, "requires backends: cluster_service", f"Add it, or remove {key}."
        if kind == "tcp" and "port" not in item and "backend_port" not in item:
            yield "backend_port", "is missing", "Add the port of the backends."


def _share_words(shares: Sequence[Mapping[str, Any]]) -> Iterator[Words]:
    for share in shares:
        address = share["address"]
        if not is_address(address):
            yield f"address {address} of shares", "is not an IP address", "Correct it; ports have their own keys."
        if int(share["weight"]) not in WEIGHTS:
            yield f"weight {share['weight']} of {address}", "is not a number from 0 to 256", "Correct it."
        if "port" in share and share["port"] not in PORTS:
            yield f"port {share['port']} of {address}", "is not a port from 1 to 65535", "Correct it."
    if shares and not any(int(share["weight"]) for share in shares):
        yield "shares", "all have weight 0, so that no backend would get requests", "Give one of them a higher weight."


def overlap_faults(complete: Sequence[Service]) -> Iterator[Words]:
    """Yield pairs of services that listen on the same address and port."""
    for number, one in enumerate(complete):
        for other in complete[number + 1 :]:
            if one["port"] and one["port"] == other["port"] and addresses_meet(one["address"], other["address"]):
                addresses = ", ".join(dict.fromkeys((one["address"], other["address"])))
                problem = f"both listen on port {one['port']} ({addresses})"
                value = f"services {one['name']} and {other['name']}"
                yield value, problem, "Give one of them another port or address."


def addresses_meet(one: str, other: str) -> bool:
    return one == other or one in EVERY_ADDRESS or other in EVERY_ADDRESS


def empty_faults(complete: Sequence[Service], topology: Mapping[str, Sequence[Mapping[str, str]]]) -> Iterator[Words]:
    """Yield services whose backends are missing from the inventory."""
    for service in complete:
        if service["backends"] in OF_INGRESS and not topology.get("ingress"):
            yield (
                f"service {service['name']}: backends: {service['backends']}",
                "requires a host in the ingress group",
                "Add nodes to the ingress group, or choose other backends.",
            )


def proxy_faults(
    complete: Sequence[Service], instances: Sequence[ingress.Instance], controller: str, addresses: Sequence[str]
) -> Iterator[Words]:
    """Yield services that disagree with the ingress controller about how it learns the client's address.

    Traefik accepts connections with and without the PROXY protocol, NGINX only with it. addresses: those of the edge
    hosts.
    """
    for service in complete:
        for instance in instances if service["backends"] in OF_INGRESS else ():
            sends, trusted = service["proxy_protocol"], instance["proxy_protocol"]
            if service["backend_port"] not in (instance["http_port"], instance["https_port"]) or (sends and trusted):
                continue
            value, name = f"service {service['name']}:", f"ingress instance {instance['name']}"
            passed_through = service["mode"] == "tcp" and not sends
            if sends:
                problem = f"{name} does not accept the PROXY protocol from the edge"
                yield value, problem, f"Add {', '.join(addresses)} to proxy_protocol of the instance."
            elif trusted and controller != ingress.TRAEFIK:
                remedy = "Set proxy_protocol: true for the service, or remove proxy_protocol from the instance."
                yield value, f"{name} refuses connections without the PROXY protocol", remedy
            elif passed_through and any(_holds(trusted, address) for address in addresses):
                problem = f"{name} trusts the PROXY protocol from the edge, but the service does not send it"
                remedy = "Set proxy_protocol: true: otherwise clients can send it themselves and claim any address."
                yield value, problem, remedy
            elif passed_through and any(_holds(instance["trusted_proxies"], address) for address in addresses):
                problem = f"{name} trusts X-Forwarded headers from the edge, which passes on those of clients"
                remedy = "Use kind: http, or the PROXY protocol in both: otherwise clients can claim any address."
                yield value, problem, remedy


def _holds(networks: Sequence[str], address: str) -> bool:
    """Return whether one of the networks contains the address. Invalid networks are reported elsewhere."""
    with contextlib.suppress(ValueError):
        return any(ipaddress.ip_address(address) in ipaddress.ip_network(str(network)) for network in networks)
    return False


# Faults of the cluster


def missing_in_cluster(complete: Sequence[Service], found: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return cluster_faults() for a list of the API's Services."""
    return cluster_faults(complete, {f"{one['metadata']['namespace']}/{one['metadata']['name']}": one for one in found})


def cluster_faults(complete: Sequence[Service], found: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return what the services need and the cluster does not have. found: Services of the API by namespace/name."""
    faults = []
    for service in complete:
        if service["backends"] != "cluster_service":
            continue
        key = f"{service['namespace']}/{service['service']}"
        if key not in found:
            faults.append(
                f"{service['name']}: the cluster has no Service {key}. Create it, correct its name, or remove this "
                "service from plainkube_edge_services until the Service exists."
            )
            continue
        faults += [f"{service['name']}: {words}" for words in _port_words(service, key, found[key])]
    return faults


def _port_words(service: Service, key: str, there: Mapping[str, Any]) -> Iterator[str]:
    wanted = service["service_port"]
    ports = [port for port in there["spec"].get("ports") or [] if port.get("protocol", "TCP") == "TCP"]
    shown = ", ".join(f"{port.get('name', '')} {port['port']}".strip() for port in ports) or "none"
    fitting = [port for port in ports if not wanted or wanted in (port.get("name"), str(port["port"]))]
    if len(fitting) != 1:
        problem = f"Service {key} has no TCP port {wanted}" if wanted else f"Service {key} needs a service_port"
        yield f"{problem}; its TCP ports: {shown}. Set service_port to one of them."
    elif service["reach"] == "nodes" and not fitting[0].get("nodePort"):
        yield (
            f"Service {key} is of type {there['spec'].get('type', 'ClusterIP')} and has no node port, which "
            "reach: nodes requires. Change its type to NodePort, or set reach: pods if the edge has a route to the pod "
            "network."
        )
