# Managed by plainkube.cluster, role kube_proxy.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies the loadBalancerSourceRanges of Services to their node ports. kube-proxy only applies them to the address."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._host.firewall_table import rules_generation

# All are installed next to this program.
from pool_follower import Follower, items_of, run
from service_addresses import RANGES_ANNOTATION, Service, ours

CONFIGURATION = "/etc/plainkube/source-ranges.json"
TABLE = "inet plainkube_source_ranges"


def packet_rules(services: Sequence[Service], balancers: Sequence[str]) -> str:
    """Return the table that guards the node ports. balancers: the addresses of edge hosts, which check the clients."""
    lines = "".join(f"    {line}\n" for service in services for line in _lines(service, balancers))
    return f"""table {TABLE} {{}}
delete table {TABLE}
table {TABLE} {{
  chain before_kube_proxy {{
    type filter hook prerouting priority mangle;
    ct state new fib daddr type local iifname != "lo" jump node_ports
  }}
  chain node_ports {{
{lines}  }}
}}
"""


def _lines(service: Service, balancers: Sequence[str]) -> Iterator[str]:
    annotated = (service["metadata"].get("annotations") or {}).get(RANGES_ANNOTATION, "")
    ranges = service["spec"].get("loadBalancerSourceRanges") or [text for text in annotated.split(",") if text.strip()]
    networks = []
    for text in (*ranges, *balancers):
        # A range that cannot be read lets nobody in.
        with suppress(ValueError):
            networks.append(ipaddress.ip_network(text.strip(), strict=False))
    for port in service["spec"].get("ports", ()) if ranges else ():
        if port.get("nodePort"):
            traffic = f"{port['protocol'].lower()} dport {port['nodePort']:d}"
            yield from (f"{traffic} {'ip' if one.version == 4 else 'ip6'} saddr {one} accept" for one in networks)
            yield f"{traffic} drop"


class SourceRanges(Follower):
    """Keeps the table up to date."""

    def __init__(self, given: Mapping[str, Any]) -> None:
        super().__init__(given)
        self.watched = [self.services]
        self.loaded, self.compared = "", b""

    def reconcile(self) -> None:
        """Serve the Services, and leave their addresses to others. Raises OSError."""
        self.faults = self.serve(ours(items_of(self.services)))

    def serve(self, services: Sequence[Service]) -> list[str]:
        """Load the rules if they have changed, or if a reload of the host's firewall has deleted them."""
        wanted, generation = packet_rules(services, self.given["balancers"]), rules_generation()
        may_be_lost = not generation or generation != self.compared
        if wanted != self.loaded or (may_be_lost and f"table {TABLE}" not in run(["nft", "list", "tables"])):
            run(["nft", "--file", "-"], wanted)
        self.loaded, self.compared = wanted, generation
        return []


if __name__ == "__main__":
    SourceRanges(json.loads(Path(CONFIGURATION).read_text(encoding="utf-8"))).follow()
