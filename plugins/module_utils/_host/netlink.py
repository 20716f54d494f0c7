# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asking the kernel for a host's addresses and routes (rtnetlink(7)). It needs no program, and sends no packet."""

from __future__ import annotations

import ipaddress
import os
import re
import socket
import struct
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

from .._base.text_files import text_of

HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence number, port
ATTRIBUTE = struct.Struct("=HH")  # length, type
ADDRESS = struct.Struct("=BBBBI")  # family, prefix length, flags, scope, interface
ROUTE = struct.Struct("=BBBBBBBBI")  # family, prefix length, source's, tos, table, protocol, scope, type, flags
NLMSG_ERROR, NLMSG_DONE, RTM_GETADDR, RTM_GETROUTE = 2, 3, 22, 26
NLM_F_REQUEST, NLM_F_DUMP = 0x1, 0x300
IFA_ADDRESS, IFA_LOCAL = 1, 2
RTA_DST, RTA_OIF, RTA_GATEWAY, RTA_PREFSRC = 1, 4, 5, 7
RTN_UNICAST, RTPROT_KERNEL = 1, 2
# An entry of the kernel's cache: a path MTU or a redirect that it has learnt for one address.
RTM_F_CLONED = 0x200
FAMILIES = {4: socket.AF_INET, 6: socket.AF_INET6}
# A router can have a million routes. A few are enough to show a conflict.
MOST_ROUTES = 20


def routing(host: Mapping[str, Any], has_pods: bool) -> dict[str, Any]:
    """Return what the host has in the pod and Service networks, and its ways to Services and etcd members.

    host: the option of preflight_facts. has_pods: whether routes into the pod network are the cluster's own.
    """
    network = host["network"]
    pods = _networks([network["pod_cidr"], network["pod_cidr_ipv6"]])
    services = _networks(network["service_cidrs"])
    peers = [peer for peer in host["etcd_members"] if host["etcd"] and peer != host["address"]]
    try:
        foreign = (
            route
            for route in routes()
            if _overlaps(route["to"], pods + services) and not (has_pods and _inside(route["to"], pods))
        )
        return {
            "interfaces": [found for found in interfaces() if _overlaps(found["address"], pods + services)],
            "routes": list(islice(foreign, MOST_ROUTES)),
            "services": {str(service): way_to(str(service[1])) for service in services},
            "peers": {peer: way_to(peer) for peer in peers},
            "_nodes": {node: way_to(node) for node in host.get("_nodes", ())},
            "controller": ssh_client(os.getpid()),
        }
    except OSError as error:
        return {"error": str(error)}


def interfaces() -> Iterator[dict[str, str]]:
    """Yield each address with its prefix length, and the name of its interface."""
    for body in _ask(RTM_GETADDR, NLM_F_DUMP, ADDRESS.pack(0, 0, 0, 0, 0)):
        family, prefix, _flags, _scope, index = ADDRESS.unpack_from(body)
        if family in FAMILIES.values():
            found = _attributes(body[ADDRESS.size :])
            address = _address(found.get(IFA_LOCAL) or found[IFA_ADDRESS])
            yield {"name": _name(index), "address": f"{address}/{prefix}"}


def link_of(address: str) -> tuple[str, int] | None:
    """Return (interface, MTU) of the interface that has an address, or None if there is none."""
    for found in interfaces():
        if found["address"].partition("/")[0] == address:
            return found["name"], int(text_of(f"/sys/class/net/{found['name']}/mtu"))
    return None


def routes() -> Iterator[dict[str, str]]:
    """Yield the routes of all tables, except default and cached ones, and those that only follow from an address."""
    for body in _ask(RTM_GETROUTE, NLM_F_DUMP, ROUTE.pack(*[0] * 9)):
        family, prefix, _source, _tos, _table, protocol, _scope, kind, flags = ROUTE.unpack_from(body)
        if flags & RTM_F_CLONED:
            continue
        if family in FAMILIES.values() and prefix and kind == RTN_UNICAST and protocol != RTPROT_KERNEL:
            found = _attributes(body[ROUTE.size :])
            yield {"to": f"{_address(found[RTA_DST])}/{prefix}", **_next_hop(found)}


def way_to(address: str) -> dict[str, str]:
    """Return source address, gateway and interface of a packet to an address. Empty if there is no route."""
    target = ipaddress.ip_address(address)
    question = ROUTE.pack(FAMILIES[target.version], target.max_prefixlen, *[0] * 7)
    question += ATTRIBUTE.pack(ATTRIBUTE.size + len(target.packed), RTA_DST) + target.packed
    for body in _ask(RTM_GETROUTE, 0, question):
        found = _attributes(body[ROUTE.size :])
        return {"source": _address(found.get(RTA_PREFSRC)), **_next_hop(found)}
    return {}


def ssh_client(pid: int) -> str:
    """Return the address from which a process was started with SSH, or an empty string."""
    # sudo removes the variable, but the processes above it have it.
    while pid > 1:
        client = re.search(r"(?:^|\0)SSH_CONNECTION=([0-9a-fA-F.:]+)", text_of(f"/proc/{pid}/environ"))
        if client:
            return client[1]
        parent = re.search(r"(?m)^PPid:\s*([0-9]+)", text_of(f"/proc/{pid}/status"))
        pid = int(parent[1]) if parent else 0
    return ""


def _ask(kind: int, flags: int, question: bytes) -> Iterator[bytes]:
    """Yield the kernel's answers; none if it refuses a single question. Raises OSError if it refuses a list."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.settimeout(10)
        kernel.send(HEADER.pack(HEADER.size + len(question), kind, NLM_F_REQUEST | flags, 1, 0) + question)
        while True:
            data = kernel.recv(65536)
            while data:
                length, answer = HEADER.unpack_from(data)[:2]
                body, data = data[HEADER.size : length], data[_aligned(length) :]
                if answer == NLMSG_ERROR and flags:
                    number = -struct.unpack_from("=i", body)[0]
                    raise OSError(number, os.strerror(number))
                if answer in (NLMSG_ERROR, NLMSG_DONE):
                    return
                yield body
            if not flags:
                return


def _attributes(data: bytes) -> dict[int, bytes]:
    found = {}
    while len(data) >= ATTRIBUTE.size:
        length, kind = ATTRIBUTE.unpack_from(data)
        found[kind], data = data[ATTRIBUTE.size : length], data[_aligned(length) :]
    return found


def _aligned(length: int) -> int:
    return max(4, (length + 3) & ~3)


def _next_hop(found: Mapping[int, bytes]) -> dict[str, str]:
    name = _name(struct.unpack("=I", found[RTA_OIF])[0]) if RTA_OIF in found else ""
    return {"via": _address(found.get(RTA_GATEWAY)), "interface": name}


def _address(packed: bytes | None) -> str:
    return str(ipaddress.ip_address(packed)) if packed else ""


def _name(index: int) -> str:
    try:
        return socket.if_indextoname(index)
    except OSError:  # the interface of a pod that has just ended
        return ""


def _networks(texts: Sequence[str]) -> list[Any]:
    return [ipaddress.ip_network(text, strict=False) for text in texts if text]


def _overlaps(text: str, networks: Sequence[Any]) -> bool:
    found = ipaddress.ip_network(text, strict=False)
    return any(found.version == network.version and found.overlaps(network) for network in networks)


def _inside(text: str, networks: Sequence[Any]) -> bool:
    found = ipaddress.ip_network(text, strict=False)
    return any(found.version == network.version and found.subnet_of(network) for network in networks)
