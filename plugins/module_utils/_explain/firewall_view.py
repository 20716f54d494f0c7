# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the host firewall allows and what it has dropped, from the table that the kernel has."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._components.host_kinds import PLACES, PROTOCOL_NUMBERS

TABLE = ("inet", "plainkube_firewall")
RULE = re.compile(r'^\s*ip6? saddr (\{[^}]*\}|\S+) (.*?) ?accept comment "(.*)"$', re.MULTILINE)
# Their addresses do not follow from the hosts of the inventory, so the addresses say more than the name.
OF_THE_SITE = ("controller", "clients", "peers")
ANYWHERE = ("0.0.0.0/0", "::/0")
# Without /etc/protocols, nft only knows numbers.
NUMBERS = {"icmp": "1", "tcp": "6", "udp": "17", "icmpv6": "58", "sctp": "132", **PROTOCOL_NUMBERS}
PROTOCOL_NAMES = {number: name for name, number in NUMBERS.items()}


def view(entries: Sequence[Mapping[str, Any]], allowed: str) -> dict[str, Any]:
    """Return allowed, dropped (most packets first) and dropped_packets.

    entries: the table as nft lists it in JSON. allowed: its chain of that name, as text.
    """
    sets = {entry["set"]["name"]: entry["set"].get("elem", []) for entry in entries if "set" in entry}
    rules: dict[tuple[str, str], dict[str, None]] = {}
    for source, traffic, purpose in RULE.findall(allowed):
        rules.setdefault((_traffic(traffic), purpose), {}).update(dict.fromkeys(_sources(source, sets)))
    dropped = [
        {
            "from": address,
            "protocol": _traffic(str(protocol)),
            "port": port,
            "packets": item["elem"]["counter"]["packets"],
        }
        for name in ("dropped_ipv4", "dropped_ipv6")
        for item in sets.get(name, ())
        for address, protocol, port in [item["elem"]["val"]["concat"]]
    ]
    return {
        "allowed": [
            {
                "traffic": traffic,
                "from": ["anywhere"] if set(ANYWHERE) <= set(sources) else [*sources],
                "what_for": purpose,
            }
            for (traffic, purpose), sources in rules.items()
        ],
        "dropped": sorted(dropped, key=lambda row: (-row["packets"], row["from"], row["port"])),
        "dropped_packets": sum(entry["counter"]["packets"] for entry in entries if "counter" in entry),
    }


def _traffic(match: str) -> str:
    words = [word for word in match.split() if word not in ("dport", "meta", "l4proto")]
    if len(words) == 1:
        return PROTOCOL_NAMES.get(words[0], words[0])
    return " ".join(words) or "everything"


def _sources(source: str, sets: Mapping[str, Sequence[Any]]) -> Iterator[str]:
    if not source.startswith("@"):
        yield from source.strip("{ }").split(", ")
        return
    place = source[1:].rpartition("_")[0]
    if place not in OF_THE_SITE:
        yield PLACES.get(place, place)
        return
    for element in sets.get(source[1:], ()):
        yield "{addr}/{len}".format_map(element["prefix"]) if "prefix" in element else str(element)
