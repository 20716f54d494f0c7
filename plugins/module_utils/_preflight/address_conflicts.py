# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding out whether a host can take new shared addresses: they are in its network, and nobody answers for them."""

from __future__ import annotations

import ipaddress
import select
import socket
import struct
import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .._host import netlink, shared_addresses

ETH_P_ARP, ETH_P_IP, ETHERNET, REQUEST, REPLY = 0x0806, 0x0800, 1, 1, 2
# Hardware, protocol, their lengths, operation, then hardware and IP address of the sender and of the target.
ARP = struct.Struct("!HHBBH6s4s6s4s")
ROUNDS, ROUND_SECONDS = 3, 0.3


def answering(interface: str, addresses: Collection[str], every: bool = True) -> dict[str, set[str]]:
    """Return the MAC addresses that answer for each address. Probes change no cache (RFC 5227). Raises OSError.

    every: also wait for further answers when each address has one.
    """
    found: dict[str, set[str]] = {address: set() for address in addresses}
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, ETH_P_ARP))
        *_others, hardware, own = link.getsockname()
        if hardware != ETHERNET:
            raise OSError(f"{interface} is not an Ethernet interface")
        for _round in range(ROUNDS):
            for address in addresses:
                probe = ARP.pack(ETHERNET, ETH_P_IP, 6, 4, REQUEST, own, bytes(4), bytes(6), socket.inet_aton(address))
                link.sendto(probe, (interface, ETH_P_ARP, 0, 0, b"\xff" * 6))
            end = time.monotonic() + ROUND_SECONDS
            while (left := end - time.monotonic()) > 0 and select.select([link], [], [], left)[0]:
                operation, mac, sender = ARP.unpack(link.recv(ARP.size).ljust(ARP.size))[4:7]
                if operation == REPLY and socket.inet_ntoa(sender) in found:
                    found[socket.inet_ntoa(sender)].add(mac.hex(":"))
                if not every and all(found.values()):
                    return found
    return found


def inspect(facts: Mapping[str, Any]) -> dict[str, Any]:
    """Return the facts for the preflight check of the shared addresses."""
    asked = facts["asked"]
    return {"_address_obstacles": obstacles(facts["link"].get("name", ""), asked["_routers"], asked["_nodes"])}


def obstacles(interface: str, routers: Sequence[Mapping[str, Any]], hosts: Sequence[str]) -> dict[str, str]:
    """Return what is wrong with each address that is new to this host. hosts: the own addresses of all nodes."""
    new = {router["address"] for router in routers} - shared_addresses.configured()
    # Another check reports a host that lacks its own address.
    if not (new and interface):
        return {}
    try:
        own = {ipaddress.ip_interface(found["address"]): found["name"] for found in netlink.interfaces()}
        networks = [one.network for one, name in own.items() if name == interface and one.version == 4]
        inside = {one for one in new if any(_is_usable(one, network) for network in networks)}
        macs = answering(interface, {*inside, *hosts}) if inside else {}
    except OSError as error:
        return dict.fromkeys(new, f"cannot be checked: {error}")
    shown = ", ".join(str(network) for network in networks if network.num_addresses > 1) or "a single address"
    found = dict.fromkeys(new - inside, f"is outside the network of {interface} ({shown})")
    for address in inside:
        # Another node may hold it already.
        if strangers := macs[address].difference(*(macs[host] for host in hosts)):
            found[address] = f"is in use by the machine with the MAC address {min(strangers)}"
    return {**found, **{str(one.ip): f"is in use on {name}" for one, name in own.items() if str(one.ip) in new}}


def _is_usable(address: str, network: Any) -> bool:
    return bool(network.network_address < ipaddress.IPv4Address(address) < network.broadcast_address)
