# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives Services of the type LoadBalancer an address that a node holds. kube-proxy forwards their packets.

A file for each address tells keepalived whether this node can serve it.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._host.firewall_table import rules_generation

# All are installed next to this program.
from api_watch import Objects
from edge_backends import write
from pool_follower import Follower, run
from service_addresses import VIP, Service, address_of, name_of
from service_limits import is_local, serving_nodes

CONFIGURATION = "/etc/plainkube/node-pool/configuration.json"
TABLE = "ip plainkube_node_pool"
# A host port, such as port 80 of the ingress, takes packets to every address of its host. So the chain of the CNI
# plugin portmap gets a rule that skips connections with this mark. Without our table, that rule does nothing.
MARK = "0x00000080"
HOST_PORTS = "ip cni_hostport hostports"
SKIP_HOST_PORTS = f"""add table ip cni_hostport
add chain {HOST_PORTS}
insert rule {HOST_PORTS} ct mark & {MARK} != 0 return
"""
# Calico's portmap uses iptables instead, and so does the standard one unless its configuration says otherwise.
IPTABLES_HOST_PORTS = "CNI-HOSTPORT-DNAT"
SKIP_IN_IPTABLES = "-m connmark --mark {0:#x}/{0:#x} -j RETURN".format(int(MARK, 16))


def packet_rules(pool: Sequence[str]) -> str:
    """Return the table that refuses all packets to the pool which kube-proxy has not forwarded."""
    return f"""table {TABLE} {{}}
delete table {TABLE}
table {TABLE} {{
  set pool {{ type ipv4_addr; elements = {{ {", ".join(pool)} }}; }}
  chain from_others {{
    type filter hook prerouting priority mangle;
    ip daddr @pool ct mark set ct mark or {MARK}
  }}
  chain from_this_host {{
    type filter hook output priority mangle;
    ip daddr @pool ct mark set ct mark or {MARK}
  }}
  chain nothing_else {{
    type filter hook input priority filter - 1;
    ct direction reply accept
    ip daddr @pool meta l4proto tcp reject with tcp reset
    ip daddr @pool meta l4proto != icmp drop
  }}
}}
"""


def unserved(services: Sequence[Service], slices: Mapping[str, Objects], node: str) -> set[str]:
    """Return the addresses whose packets kube-proxy would drop on a node. slices: by the name of their Service."""
    local = filter(is_local, services)
    return {address_of(service) for service in local if node not in serving_nodes(slices.get(name_of(service), {}))}


def _has_mark(thing: str) -> bool:
    with suppress(OSError):
        return MARK in run(["nft", "list", *thing.split()])
    return False


def _skip_host_ports_of_iptables() -> None:
    """Add the rule to the chain of portmap, if it has one in iptables. Raises OSError."""
    try:
        rules = run(["iptables", "-t", "nat", "-S", IPTABLES_HOST_PORTS])
    except OSError:
        return
    if SKIP_IN_IPTABLES not in rules:
        run(["iptables", "-t", "nat", "-I", IPTABLES_HOST_PORTS, *SKIP_IN_IPTABLES.split()])


class NodePool(Follower):
    """Keeps the packet rules and keepalived's files up to date."""

    ip_mode, manager = VIP, "plainkube-node-pool"

    def __init__(self, given: Mapping[str, Any]) -> None:
        super().__init__(given)
        self.guarded = b""
        # Before the API answers, because the host may hold addresses already.
        self.guard(anew=True)

    def guard(self, anew: bool = False) -> None:
        """Keep other listeners from answering. A reload of the host's firewall may have deleted the rules."""
        # Starting nft every few seconds would be most of this program's work.
        generation = rules_generation()
        if generation and generation == self.guarded:
            return
        if anew or not _has_mark(f"table {TABLE}"):
            run(["nft", "--file", "-"], packet_rules(self.given["pool"]))
        if not _has_mark(f"chain {HOST_PORTS}"):
            run(["nft", "--file", "-"], SKIP_HOST_PORTS)
        _skip_host_ports_of_iptables()
        self.guarded = generation

    def serve(self, services: Sequence[Service]) -> list[str]:
        """Tell keepalived which addresses to leave to other nodes. Raises OSError."""
        self.guard()
        lacking = unserved(services, self.slices_by_service(), self.given["node"])
        for address in self.given["pool"]:
            path, text = Path(self.given["folder"], f"unserved-{address}"), "1\n" if address in lacking else "0\n"
            if not path.exists() or path.read_text(encoding="utf-8") != text:
                write(str(path), text)
        return []


if __name__ == "__main__":
    NodePool(json.loads(Path(CONFIGURATION).read_text(encoding="utf-8"))).follow()
