# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Health checks of the network: the maximum packet size between pods, and the rules of kube-proxy."""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Iterator
from pathlib import Path

from .results import Definition, Result, attempt_seconds, reason_of

# --- Maximum packet size ----------------------------------------------------------------------------------------------

# From linux/in.h, linux/in6.h, linux/sched.h and linux/sockios.h, since Python's socket module lacks them.
IP_MTU_DISCOVER, IP_PMTUDISC_PROBE = 10, 3
IPV6_MTU_DISCOVER, IPV6_PMTUDISC_PROBE = 23, 3
CLONE_NEWNET = 0x40000000
SIOCGIFMTU = 0x8921
# The size of the IP and ICMP headers together.
IPV4_HEADERS, IPV6_HEADERS = 28, 48
# ICMP echo request and reply. Key: whether it is IPv6.
ECHO_TYPES = {False: (8, 0), True: (128, 129)}
# The name of the interface in every pod.
POD_LINK = b"eth0"
NETWORK_NAMESPACES = "/run/netns"
SMALLER_PACKETS = (8900, 1480, 1450, 1420, 1400, 1280, 1000, 576)


@contextlib.contextmanager
def inside_network_of(address: str) -> Iterator[None]:
    """Run this thread in the network namespace of the pod that has this address. Raises OSError."""
    import ctypes
    import socket

    library = ctypes.CDLL(None, use_errno=True)

    def enter(descriptor: int) -> None:
        if library.setns(descriptor, CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))

    with contextlib.ExitStack() as opened:
        own = opened.enter_context(open("/proc/thread-self/ns/net", "rb"))
        for path in sorted(Path(NETWORK_NAMESPACES).iterdir()):
            with open(path, "rb") as namespace:
                enter(namespace.fileno())
            opened.callback(enter, own.fileno())
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            with socket.socket(family, socket.SOCK_DGRAM) as probe, contextlib.suppress(OSError):
                # This succeeds only in the namespace that has the address.
                probe.bind((address, 0))
                break
        else:
            raise OSError(f"no network namespace of this host has the address {address}")
        yield


def link_mtu(name: bytes = POD_LINK) -> int:
    """Return the MTU of an interface in the network namespace of this thread. Raises OSError."""
    import fcntl
    import socket
    import struct

    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as any_socket:
        answer = fcntl.ioctl(any_socket.fileno(), SIOCGIFMTU, struct.pack("16si12x", name, 0))
    return int(struct.unpack("16si12x", answer)[1])


def route_mtu(host: str) -> int:
    """Return the MTU that the pod network has set on the route to a host, as Cilium does. 0 if it has set none."""
    from .._base.reading import ReadError, run_json

    try:
        # Without fibmatch, an MTU that the kernel has learned would hide a narrow link on the way.
        routes = run_json(["ip", "-j", "route", "get", "fibmatch", host]) or []
    except ReadError:
        return 0
    return next((int(one["mtu"]) for route in routes for one in route.get("metrics", ()) if "mtu" in one), 0)


def checksum(packet: bytes) -> int:
    """Return the internet checksum of a packet of even length (RFC 1071)."""
    total = sum(int.from_bytes(packet[at : at + 2], "big") for at in range(0, len(packet), 2))
    while total > 0xFFFF:
        total = (total & 0xFFFF) + (total >> 16)
    return total ^ 0xFFFF


def echo_request(identifier: bytes, length: int, is_ipv6: bool) -> bytes:
    """Return an ICMP echo request. identifier: 4 bytes."""
    packet = bytes([ECHO_TYPES[is_ipv6][0], 0, 0, 0]) + identifier + bytes(length - 8)
    # For IPv6 the kernel calculates the checksum, which includes the addresses.
    sound = b"" if is_ipv6 else checksum(packet + bytes(length % 2)).to_bytes(2, "big")
    return packet[:2] + sound + packet[2 + len(sound) :]


def echoed(host: str, size: int, timeout: float) -> str:
    """Send a packet of this size that must not be fragmented. Return why no reply came, or an empty string."""
    import socket

    is_ipv6 = ":" in host
    family, protocol = (socket.AF_INET6, socket.IPPROTO_ICMPV6) if is_ipv6 else (socket.AF_INET, socket.IPPROTO_ICMP)
    identifier = os.urandom(4)
    end = time.monotonic() + timeout
    try:
        with socket.socket(family, socket.SOCK_RAW, protocol) as channel:
            if is_ipv6:
                channel.setsockopt(socket.IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_PROBE)
                # With IPv6, the sender itself would fragment the packet.
                channel.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_DONTFRAG, 1)
            else:
                channel.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE)
            channel.connect((host, 0))
            channel.send(echo_request(identifier, size - (IPV6_HEADERS if is_ipv6 else IPV4_HEADERS), is_ipv6))
            reply = bytes([ECHO_TYPES[is_ipv6][1], 0])
            while True:
                channel.settimeout(max(end - time.monotonic(), 0.001))
                answer = channel.recv(65536)
                # With IPv4, the packet includes the IP header.
                answer = answer if is_ipv6 else answer[(answer[0] & 0x0F) * 4 :]
                if answer[:2] == reply and answer[4:8] == identifier:
                    return ""
    except OSError as error:
        return reason_of(error)


def attempt_unfragmented(definition: Definition) -> Result:
    """Check that host, another pod, answers a packet of the maximum size that the pod `source` can send."""
    host = str(definition["host"])
    size = int(definition.get("bytes") or min(filter(None, (link_mtu(), route_mtu(host)))))
    expected = f"{host} answers a packet of {size} bytes that must not be fragmented"
    fault = echoed(host, size, attempt_seconds(definition))
    if not fault:
        return Result(True, f"{size} bytes arrive", expected)
    smaller = (tried for tried in SMALLER_PACKETS if tried < size and not echoed(host, tried, 0.3))
    arrives = next(smaller, 0)
    return Result(False, f"{fault}; {f'{arrives} bytes arrive' if arrives else 'smaller ones do not arrive'}", expected)


# --- kube-proxy's rules -----------------------------------------------------------------------------------------------

# About 20 rules do not depend on Services. Many more would mean that something else has added rules to the table.
FIXED_RULES_AT_MOST = 60


def attempt_proxy_rules(definition: Definition) -> Result:
    """Check that kube-proxy's table (family ip or ip6) has only the rules that its Services need."""
    from .._base.reading import ReadError, run_json
    from .._explain.proxy_rules import Table, count

    family = str(definition.get("family") or "ip")
    expected = f"every rule in table {family} kube-proxy belongs to a Service"
    try:
        table = Table(run_json(["nft", "-j", "-t", "list", "table", family, "kube-proxy"]) or {})
    except ReadError as error:
        return Result(True, f"kube-proxy has no nftables table on this host ({error})", expected, applicable=False)
    counts = count(table)
    fixed = counts.kinds.get("", (0, 0))[1]
    seen = (
        f"{counts.rules} rules in {counts.chains} chains: {fixed} fixed, "
        f"{counts.rules - fixed} for {counts.ports} ports of Services"
    )
    return Result(fixed <= FIXED_RULES_AT_MOST, seen, expected)
