# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Properties of each pod network: its packet overhead, kernel modules and systemd units."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._base.errors import PlainkubeError

# Bytes that the network adds to a packet between hosts. WireGuard adds 60 over IPv4 and 80 over IPv6; flannel always
# reserves 80. VXLAN carries IPv6 in IPv6 packets, whose longer header flannel does not account for.
FLANNEL_OVERHEAD = {"host-gw": 0, "vxlan": 50, "wireguard": 80}
FLANNEL_OVERHEAD_OF_IPV6 = {"host-gw": 0, "vxlan": 20, "wireguard": 0}
FLANNEL_MODULES: Mapping[str, list[str]] = {"host-gw": [], "vxlan": ["vxlan"], "wireguard": ["wireguard"]}
# The unit that identifies each of our pod networks, and a text in it that units of other installers lack.
UNITS = {
    "bridge": ("node-routes.service", ""),
    "flannel": ("flanneld.service", ""),
    "kube_router": ("kube-router.service", "--run-router=true"),
}


def network_traits(kind: str, backend: str, dual_stack: bool = False) -> dict[str, Any]:
    """Return the properties of a network (plainkube_network) and flannel's backend. Raises PlainkubeError.

    overhead: bytes that it adds to a packet between hosts; overhead_unknown_to_it: the part that it does not subtract
    from the MTU by itself. kernel_modules: those that not every node needs. units: what it runs on a node.
    """
    if kind not in (*UNITS, "none") or (kind == "flannel" and backend not in FLANNEL_OVERHEAD):
        raise PlainkubeError(
            f"Unknown network {kind!r} with backend {backend!r}. "
            "See plainkube_network and plainkube_network_backend in the README of the role cluster."
        )
    of_ipv6 = FLANNEL_OVERHEAD_OF_IPV6[backend] if kind == "flannel" and dual_stack else 0
    return {
        "overhead": (FLANNEL_OVERHEAD[backend] if kind == "flannel" else 0) + of_ipv6,
        "overhead_unknown_to_it": of_ipv6,
        "kernel_modules": FLANNEL_MODULES[backend] if kind == "flannel" else [],
        "units": [UNITS[kind][0]] if kind in UNITS else [],
    }
