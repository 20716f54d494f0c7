#!/usr/bin/python3
# Managed by plainkube.cluster, role kube_proxy.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restores the routes to the pods of other nodes as soon as the host's network management has removed them.

systemd-networkd deletes all routes that it does not know when it starts, and the kernel drops the routes of a link that
goes down or loses its address. Pod networks notice that late or never. This program remembers their routes and adds
them again. It forgets a route that the pod network or an administrator deletes. The messages are those of rtnetlink(7).
"""

from __future__ import annotations

import argparse
import errno
import ipaddress
import os
import select
import socket
import struct
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple, Union

HEADER, ROUTE, ATTRIBUTE = struct.Struct("=IHHII"), struct.Struct("=8BI"), struct.Struct("=HH")
ERROR, DONE, NEW_ROUTE, DELETE_ROUTE, GET_ROUTE = 2, 3, 24, 25, 26
REQUEST, ACKNOWLEDGE, DUMP, CREATE_ONLY = 0x1, 0x4, 0x300, 0x600
DESTINATION, GATEWAY, MAIN_TABLE, ON_LINK = 1, 5, 254, 0x4
# Links, IPv4 addresses, IPv4 routes and IPv6 routes. IPv4 routes vanish with their link or address without a message.
GROUPS = 0x1 | 0x10 | 0x40 | 0x400
SO_RCVBUFFORCE, BUFFER_BYTES = 33, 8 << 20
# The "proto" of the routes of flannel and ip(8), kube-router, and node-routes. Network managers use others.
PROTOCOLS = (3, 17, 76)
RETRY_SECONDS = 1

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


class Message(NamedTuple):
    """A message of the kernel. sender: the socket whose request caused it, or 0."""

    kind: int
    sender: int
    body: bytes


def messages(data: bytes) -> Iterator[Message]:
    """Yield the messages in a datagram."""
    start = 0
    while start < len(data):
        length, kind, _flags, _sequence, sender = HEADER.unpack_from(data, start)
        yield Message(kind, sender, data[start + HEADER.size : start + length])
        start += (length + 3) & ~3


def ask(kind: int, flags: int, body: bytes) -> list[Message]:
    """Return the kernel's answers to a request. Raises OSError."""
    answers: list[Message] = []
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(HEADER.pack(HEADER.size + len(body), kind, REQUEST | flags, 1, 0) + body)
        while True:
            for message in messages(kernel.recv(1 << 16)):
                if message.kind in (ERROR, DONE):
                    code = -struct.unpack_from("=i", message.body)[0]
                    if code:
                        raise OSError(code, os.strerror(code))
                    return answers
                answers.append(message)


def pods_behind(route: bytes, networks: Sequence[Network]) -> str:
    """Return the destination of a route to the pods of another node, or an empty string for any other route."""
    family, prefix, _source, _service, table, protocol, *_rest = ROUTE.unpack_from(route)
    if family not in (socket.AF_INET, socket.AF_INET6) or table != MAIN_TABLE or protocol not in PROTOCOLS:
        return ""
    attributes, start = {}, ROUTE.size
    while start < len(route):
        length, kind = ATTRIBUTE.unpack_from(route, start)
        attributes[kind] = route[start + ATTRIBUTE.size : start + length]
        start += (length + 3) & ~3
    if DESTINATION not in attributes or GATEWAY not in attributes:
        return ""
    address = ipaddress.ip_address(attributes[DESTINATION])
    return f"{address}/{prefix}" if any(address in network for network in networks) else ""


def manages_network(sender: int) -> bool:
    """Return whether a request came from the kernel or from a network manager.

    Network managers send their requests through the socket on which they follow the kernel's messages. Pod networks and
    ip(8) open a socket for each request, which follows no group of messages.
    """
    sockets = (line.split() for line in Path("/proc/self/net/netlink").read_text(encoding="ascii").splitlines()[1:])
    following = {int(row[2]) for row in sockets if int(row[1]) == socket.NETLINK_ROUTE and int(row[3], 16)}
    return sender == 0 or sender in following


class Routes:
    """The routes to pods that this host should have, by destination."""

    def __init__(self, networks: Sequence[Network]) -> None:
        self.networks = networks
        self.events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
        try:
            self.events.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        except PermissionError:
            # In a user namespace, the host's limit applies.
            self.events.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
        self.events.bind((0, GROUPS))
        self.events.setblocking(False)
        self.wanted: dict[str, bytes] = {}
        self.faults: dict[str, str] = {}

    def present(self) -> dict[str, bytes]:
        """Return the routes to pods that the kernel has."""
        routes = (message.body for message in ask(GET_ROUTE, DUMP, bytes(ROUTE.size)))
        return {pods: route for route in routes if (pods := pods_behind(route, self.networks))}

    def news(self) -> Iterator[Message]:
        """Yield the messages that have arrived."""
        while True:
            try:
                yield from messages(self.events.recv(1 << 16))
            except BlockingIOError:
                return
            except OSError as error:
                # Messages were lost. At worst, a route to a node that has left comes back.
                if error.errno != errno.ENOBUFS:
                    raise

    def repair(self) -> bool:
        """Learn what has changed, and add the missing routes. Return whether none is missing now."""
        # Read before the messages, so that the reason is known for each route that is missing here.
        present = self.present()
        self.wanted.update(present)
        for kind, sender, route in self.news():
            pods = pods_behind(route, self.networks) if kind in (NEW_ROUTE, DELETE_ROUTE) else ""
            if not pods:
                continue
            if kind == NEW_ROUTE:
                self.wanted[pods] = route
            elif manages_network(sender):
                present.pop(pods, None)
            else:
                self.wanted.pop(pods, None)
        faults = {pods: fault for pods in sorted(set(self.wanted) - set(present)) if (fault := self.add(pods))}
        for pods, fault in faults.items() - self.faults.items():
            print(f"Cannot restore the route to {pods} yet: {fault}", flush=True)
        self.faults = faults
        return not faults

    def add(self, pods: str) -> str:
        """Add a route unless there is one. Return the reason if that must be tried again, else an empty string."""
        *fields, flags = ROUTE.unpack_from(self.wanted[pods])
        # The other flags describe a state, and the kernel refuses them in a request.
        route = ROUTE.pack(*fields, flags & ON_LINK) + self.wanted[pods][ROUTE.size :]
        try:
            ask(NEW_ROUTE, ACKNOWLEDGE | CREATE_ONLY, route)
        except OSError as error:
            if error.errno == errno.ENODEV:
                # Its interface no longer exists.
                del self.wanted[pods]
            elif error.errno != errno.EEXIST:
                return str(error.strerror)
        else:
            print(f"Restored the route to {pods}", flush=True)
        return ""


def main() -> None:
    """Follow the kernel's messages, forever."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("networks", nargs="+", type=ipaddress.ip_network, help="networks of all pods")
    routes = Routes(parser.parse_args().networks)
    complete = routes.repair()
    print(f"Watching the routes to pods: {len(routes.wanted)} so far", flush=True)
    while True:
        changed, _writable, _failed = select.select([routes.events], [], [], None if complete else RETRY_SECONDS)
        # The kernel announces a lost link or address before it drops the routes, so look once more afterwards.
        complete = routes.repair() and not changed


if __name__ == "__main__":
    main()
