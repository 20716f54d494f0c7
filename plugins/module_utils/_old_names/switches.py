# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The settings with which callers of the filters firewall, listeners and expected_on turned components on in 1.0.0."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def components_of_switches(cluster: Mapping[str, Any]) -> list[str]:
    """Return the components with ports that such settings turn on. New components do not belong here."""
    network = cluster["network"]
    switches = {
        "node-routes": network == "bridge",
        "flannel": network == "flannel",
        "kube-router": network == "kube_router" or (network != "none" and cluster.get("policies")),
        "node-dns": cluster.get("node_dns"),
        "keepalived": cluster.get("edge_address"),
        "load-balancer": cluster.get("load_balancer"),
        "metrics-proxy pod-targets node-exporter": cluster.get("metrics"),
        "kube-proxy ingress prometheus alertmanager blackbox-exporter": True,
    }
    return [name for names, is_on in switches.items() if is_on for name in names.split()]
