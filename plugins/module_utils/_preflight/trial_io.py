# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sending probes, and the process that waits for them at the ports of a new host. Nothing is written to its disk."""

from __future__ import annotations

import contextlib
import ipaddress
import os
import re
import select
import socket
import struct
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .address_conflicts import ETH_P_IP, answering

# An abstract socket. The receiver tells what has arrived to whoever connects as its own user, and then ends.
CONTROL = "\0plainkube-network-trial"
# If the run is killed, and no other follows.
LIFE_SECONDS = 900
CONNECT_SECONDS, REPEATS, PAUSE_SECONDS = 5, 3, 0.1
MARK = re.compile(rb"plainkube-trial-(\d{1,9})[.]")
# The fields of a trial.Probe, and its number.
Numbered = Mapping[str, Any]


def listen(probes: Sequence[Numbered], interface: str) -> list[int]:
    """Start the receiver. Return the probes that it cannot wait for, because a port is not to be had."""
    untried: list[int] = []
    with contextlib.ExitStack() as opened:
        control, channels = opened.enter_context(socket.socket(socket.AF_UNIX)), []
        control.bind(CONTROL)
        control.listen()
        for place in {_place(probe) for probe in probes}:
            try:
                channels.append(opened.enter_context(_listener(*place, interface)))
            except OSError:
                untried += [probe["number"] for probe in probes if _place(probe) == place]
        if not os.fork():
            try:
                _detach([control, *channels])
                _receive(control, channels, {probe["number"] for probe in probes})
            finally:
                os._exit(0)
    return untried


def _place(probe: Numbered) -> tuple[str, str, str]:
    return probe["protocol"], probe["address"], probe["port"]


def _listener(protocol: str, address: str, port: str, interface: str) -> socket.socket:
    if protocol == "tcp":
        return socket.create_server((address, int(port)), backlog=socket.SOMAXCONN)
    channel = socket.socket(socket.AF_INET if protocol == "udp" else socket.AF_PACKET, socket.SOCK_DGRAM)
    try:
        channel.bind((address, int(port)) if protocol == "udp" else (interface, ETH_P_IP))
    except OSError:
        channel.close()
        raise
    return channel


def _detach(kept: Sequence[socket.socket]) -> None:
    """Leave Ansible's login, which waits until nobody has its output open."""
    os.setsid()
    for number in {*map(int, os.listdir("/proc/self/fd"))} - {channel.fileno() for channel in kept}:  # noqa: PTH208
        with contextlib.suppress(OSError):
            os.close(number)


def _receive(control: socket.socket, channels: list[socket.socket], expected: set[int]) -> None:
    arrived: set[int] = set()
    end, delays = time.monotonic() + LIFE_SECONDS, 0
    while (left := end - time.monotonic()) > 0:
        ready = select.select([*channels, control], [], [], left)[0]
        for channel in set(ready) - {control}:
            with contextlib.suppress(OSError):
                arrived |= expected & set(map(int, MARK.findall(_read(channel))))
        # What has arrived before the question is read first. But on a busy link, packets never stop.
        delays = delays + 1 if control in ready else 0
        if ready == [control] or delays > socket.SOMAXCONN:
            with control.accept()[0] as asker:
                if _is_own_user(asker):
                    for channel in (*channels, control):
                        channel.close()
                    asker.sendall(" ".join(map(str, arrived)).encode())
                    return


def _read(channel: socket.socket) -> bytes:
    if channel.type == socket.SOCK_DGRAM:
        return channel.recv(128)
    with channel.accept()[0] as connection:
        connection.settimeout(CONNECT_SECONDS)
        return connection.recv(128)


def _is_own_user(channel: socket.socket) -> bool:
    _process, user, _group = struct.unpack("3i", channel.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    return bool(user == os.geteuid())


def finish() -> list[int] | None:
    """End the receiver, and return the probes that have arrived. None if no receiver answers."""
    with socket.socket(socket.AF_UNIX) as control, contextlib.suppress(OSError):
        control.settimeout(60)
        control.connect(CONTROL)
        if _is_own_user(control):
            with control.makefile() as answer:
                return sorted(map(int, answer.read().split()))
    return None


def send(probes: Sequence[Numbered], interface: str) -> list[int]:
    """Send probes. Return those that cannot be sent: a packet between pods needs a neighbour on an Ethernet."""
    of_pods = [probe for probe in probes if probe["protocol"] not in ("tcp", "udp")]
    macs: dict[str, set[str]] = {}
    with contextlib.suppress(OSError):
        macs = answering(interface, {probe["address"] for probe in of_pods}, every=False) if of_pods else {}
    untried = [probe["number"] for probe in of_pods if not macs.get(probe["address"])]
    with ThreadPoolExecutor(64) as pool:
        list(pool.map(lambda probe: _send(probe, interface, macs), (p for p in probes if p["number"] not in untried)))
    return untried


def _send(probe: Numbered, interface: str, macs: Mapping[str, set[str]]) -> None:
    """Only the receiver tells whether it has worked."""
    (protocol, address, port), mark = _place(probe), b"plainkube-trial-%d." % probe["number"]
    with contextlib.suppress(OSError):
        if protocol == "tcp":
            with socket.create_connection((address, int(port)), CONNECT_SECONDS) as connection:
                connection.sendall(mark)
        elif protocol == "udp":
            _repeat(socket.AF_INET, mark, (address, int(port)))
        else:
            mac = bytes.fromhex(min(macs[address]).replace(":", ""))
            _repeat(socket.AF_PACKET, _between_pods(port, mark), (interface, ETH_P_IP, 0, 0, mac))


def _repeat(family: int, data: bytes, place: tuple[Any, ...]) -> None:
    with socket.socket(family, socket.SOCK_DGRAM) as channel:
        for attempt in range(REPEATS):
            time.sleep(PAUSE_SECONDS if attempt else 0)
            channel.sendto(data, place)


def _between_pods(network: str, data: bytes) -> bytes:
    """Return a UDP packet between the last two addresses of a network, to the port of the discard service."""
    pods = ipaddress.IPv4Network(network, strict=False)
    # With a time to live of 1, the target does not forward it.
    head = struct.pack("!BBHIBB", 0x45, 0, 28 + len(data), 0, 1, socket.IPPROTO_UDP)
    ends = pods[-2].packed + pods[-3].packed
    checksum = -sum(struct.unpack("!9H", head + ends)) % 0xFFFF
    return head + struct.pack("!H", checksum) + ends + struct.pack("!4H", 9, 9, 8 + len(data), 0) + data
