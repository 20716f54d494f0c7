# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Allowed load targets: only IP addresses on loopback or in the network of a lab on this machine."""

from __future__ import annotations

import ipaddress
import socket
import urllib.parse
from collections.abc import Callable
from dataclasses import dataclass

# Each lab in this repository has a /24 in this range, on a local bridge.
LABS = ipaddress.IPv4Network("10.89.0.0/16")
PORTS = {"http": 80, "https": 443}


class Refused(ValueError):
    """The target is not allowed."""


@dataclass(frozen=True)
class Target:
    """Where requests go."""

    scheme: str
    address: str
    port: int

    @property
    def url(self) -> str:
        """The target's URL."""
        return f"{self.scheme}://{self.address}:{self.port}"


def source_towards(address: str) -> str:
    """Return the local source address for packets to `address`, without sending any."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect((address, 9))
        except OSError:
            return ""
        return str(probe.getsockname()[0])


def parse(url: str, source: Callable[[str], str] = source_towards) -> Target:
    """Return the target that a URL names. Raises Refused."""
    parts = urllib.parse.urlsplit(url)
    if parts.scheme not in PORTS or parts.path.strip("/") or parts.query:
        raise Refused(f"{url}: use http://ADDRESS[:PORT] or https://ADDRESS[:PORT] without a path")
    try:
        address = ipaddress.IPv4Address(parts.hostname or "")
        port = parts.port or PORTS[parts.scheme]
    except ValueError:
        raise Refused(
            f"{url}: use an IPv4 address instead of a name, so that no other host gets the load by mistake"
        ) from None
    if not address.is_loopback:
        network = ipaddress.IPv4Network(f"{address}/24", strict=False)
        here = source(str(address))
        if address not in LABS or not here or ipaddress.IPv4Address(here) not in network:
            raise Refused(
                f"{url}: {address} is neither loopback nor in the network of a lab that runs on this machine; "
                "no other target is allowed"
            )
    return Target(parts.scheme, str(address), port)
