# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kinds of hosts in a cluster."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

# The places that a component's record can name, with their descriptions.
PLACES: dict[str, str] = {
    "hosts": "every host",
    "etcd": "etcd members",
    "control_plane": "control-plane hosts",
    "nodes": "nodes",
    "ingress": "ingress hosts",
    "edge": "edge hosts",
    "monitoring": "monitoring hosts",
    "pods": "pods",
    "controller": "the controller",
    "clients": "your clients",
    "peers": "your routers",
    "itself": "the host itself",
}
GROUPS = ("etcd", "control_plane", "nodes", "ingress", "edge", "monitoring")
# The protocols that have ports, and the numbers of those whose names nftables only knows from /etc/protocols.
WITH_PORTS = ("tcp", "udp", "sctp")
PROTOCOL_NUMBERS = {"vrrp": "112", "ipip": "4", "gre": "47", "esp": "50"}


def kinds_of(topology: Mapping[str, Any], host: str) -> list[str]:
    """Return the members of GROUPS that a host belongs to."""
    return [group for group in GROUPS if host in {item["name"] for item in topology.get(group, ())}]
