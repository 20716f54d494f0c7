# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The nftables table with which a drill drops packets."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

TABLE = "plainkube_drill"
# Declaring the table first makes its deletion work whether it exists or not.
DELETION = f"table inet {TABLE}\ndelete table inet {TABLE}\n"


def table(drops: Iterable[Mapping[str, Any]], ssh_ports: Iterable[int]) -> str:
    """Return the input for nft. Each of drops has addresses or networks, a port, or both. SSH always passes."""
    ssh = ", ".join(str(port) for port in sorted({int(port) for port in ssh_ports}))
    rules = [
        f"tcp dport {{ {ssh} }} accept",
        f"tcp sport {{ {ssh} }} accept",
        "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
        *(rule for drop in drops for rule in _rules(drop)),
    ]
    body = "".join(f"    {rule}\n" for rule in rules)
    # Before connection tracking, so open connections are hit too, and a Service still has its own address.
    chains = "".join(
        f"  chain {hook} {{\n    type filter hook {hook} priority raw; policy accept;\n{body}  }}\n"
        for hook in ("prerouting", "output")
    )
    return f"{DELETION}table inet {TABLE} {{\n{chains}}}\n"


def _rules(drop: Mapping[str, Any]) -> Iterator[str]:
    networks = [ipaddress.ip_network(address) for address in drop.get("addresses", ())]
    for address_side, port_side in (("daddr", "dport"), ("saddr", "sport")):
        port = f"meta l4proto {{ tcp, udp }} th {port_side} {int(drop['port'])} " if "port" in drop else ""
        if port and "addresses" not in drop:
            yield f"{port}drop"
        for version, family in ((4, "ip"), (6, "ip6")):
            if own := sorted({str(network) for network in networks if network.version == version}):
                yield f"{family} {address_side} {{ {', '.join(own)} }} {port}drop"
