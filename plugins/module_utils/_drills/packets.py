# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The nftables table with which a drill drops packets."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

TABLE = "plainkube_drill"
# Declaring the table first makes its deletion work whether it exists or not.
DELETION = f"table inet {TABLE}\ndelete table inet {TABLE}\n"


def table(drops: Sequence[Mapping[str, Any]], ssh_ports: Iterable[int]) -> str:
    """Return the input for nft. SSH always passes.

    Each of drops has addresses or networks, a port, or both. With only_from, it drops what arrives for these addresses
    from elsewhere.
    """
    ssh = ", ".join(str(port) for port in sorted({int(port) for port in ssh_ports}))
    chains = ""
    # Before connection tracking, so open connections are hit too, and a Service still has its own address.
    for hook in ("prerouting", "output"):
        rules = [
            f"type filter hook {hook} priority raw; policy accept;",
            f"tcp dport {{ {ssh} }} accept",
            f"tcp sport {{ {ssh} }} accept",
            "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
            *(rule for drop in drops for rule in _rules(drop, hook)),
        ]
        chains += "\n    ".join([f"  chain {hook} {{", *rules]) + "\n  }\n"
    return f"{DELETION}table inet {TABLE} {{\n{chains}}}\n"


def _rules(drop: Mapping[str, Any], hook: str) -> Iterator[str]:
    addresses = _sets(drop.get("addresses", ()))
    if "only_from" in drop:
        for family, own in addresses.items() if hook == "prerouting" else ():
            yield f"{family} daddr {own} {family} saddr != {_sets(drop['only_from'])[family]} drop"
        return
    for address_side, port_side in (("daddr", "dport"), ("saddr", "sport")):
        port = f"meta l4proto {{ tcp, udp }} th {port_side} {int(drop['port'])} " if "port" in drop else ""
        if port and "addresses" not in drop:
            yield f"{port}drop"
        yield from (f"{family} {address_side} {own} {port}drop" for family, own in addresses.items())


def _sets(addresses: Iterable[str]) -> dict[str, str]:
    """Return addresses as sets of nft, by family."""
    found: dict[str, set[str]] = {}
    for network in map(ipaddress.ip_network, addresses):
        found.setdefault("ip" if network.version == 4 else "ip6", set()).add(str(network))
    return {family: f"{{ {', '.join(sorted(own))} }}" for family, own in found.items()}
