# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the module host_info has found, as text for a terminal."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._base.plain_text import columns, duration, number_of, paragraph
from ...module_utils._components.host_kinds import PLACES
from ...module_utils._explain.firewall_view import TABLE
from ...module_utils._explain.host_views import SOMEBODY_ELSE, place_of

DROPS_SHOWN = 15


def _port_rows(found: Sequence[Mapping[str, Any]]) -> list[tuple[str, str, str]]:
    rows = []
    for port in found:
        who = port["process"] if port["state"] == "listens" else port["state"]
        comers = f"from {', '.join(port['from'])}: " if port["from"] and not port["local"] else ""
        who = who or ("the kernel" if port["known"] else "?")
        rows.append((f"{port['protocol']} {place_of(port)}".rstrip(), who, comers + port["what_for"]))
    return rows


def _section(title: str, lines: Sequence[str]) -> list[str]:
    return ["", title, *lines] if lines else []


def text(answer: Mapping[str, Any], host: str, address: str) -> str:
    """Return the explanation as text for a terminal."""
    kinds = ", ".join(PLACES[kind] for kind in answer["kinds"]) or "no group of the cluster"
    lines = paragraph(f"{host} ({address}) belongs to: {kinds}", indent=0)
    wrong = [line for words in answer["wrong"] for line in paragraph(words, first="! ")]
    wrong += [line for words in answer["unreadable"] for line in paragraph(words, first="? ")]
    lines += _section("Problems", wrong)
    lines += _section(
        "Units",
        columns(
            (
                unit["name"].removesuffix(".service"),
                unit["state"] + (f" for {duration(unit['seconds'])}" if unit["seconds"] else ""),
                unit["what_for"],
            )
            for unit in answer["units"]
        ),
    )
    for title, local in (
        ("Ports that firewalls must accept", False),
        ("Local ports", True),
    ):
        found = [port for port in answer["ports"] if port["local"] == local and port["known"]]
        lines += _section(title, columns(_port_rows(found)))
    lines += _firewall_lines(answer["firewall"])
    lines += _section(
        "Interfaces",
        columns(
            (
                item["name"],
                f"mtu {item['mtu']}" if item["mtu"] else "",
                item["what_for"] + (f": {', '.join(item['addresses'])}" if item["addresses"] else ""),
            )
            for item in answer["interfaces"]
            if item["known"]
        ),
    )
    lines += _section(
        "Routes",
        columns(
            (item["to"], f"via {item['via']}" if item["via"] else "direct", item["dev"], item["what_for"])
            for item in answer["routes"]
            if item["known"]
        ),
    )
    lines += _section("Packet filter (nft list table FAMILY NAME)", _table_lines(answer["tables"]))
    lines += _section(
        "Mounts",
        columns((str(item["count"]), item["point"], item["what_for"]) for item in answer["mounts"] if item["known"]),
    )
    lines += _section(
        "Certificates, by days until they expire",
        columns((f"{item['days']} d", item["path"], item["what_for"]) for item in answer["certificates"]),
    )
    unknown = [line for words in answer["unknown"] for line in paragraph(words)]
    lines += _section("Unknown: not managed by plainkube.cluster", unknown)
    return "\n".join(lines)


def _table_lines(tables: Sequence[Mapping[str, Any]]) -> list[str]:
    lines = []
    for table in tables:
        if table["owner"] == SOMEBODY_ELSE:
            continue
        size = f"{number_of(table['rules'], 'rule')} in {number_of(table['chains'], 'chain')}"
        what_for = f": {table['what_for']}" if table["what_for"] else ""
        lines += paragraph(f"{table['family']} {table['name']}: {size}, by {table['owner']}{what_for}")
        lines += [line for words in table["details"] for line in paragraph(words, 4)]
    return lines


def _firewall_lines(firewall: Mapping[str, Any]) -> list[str]:
    if not firewall:
        return []
    allowed = ((rule["traffic"], f"from {', '.join(rule['from'])}: {rule['what_for']}") for rule in firewall["allowed"])
    dropped = columns(
        (f"{row['protocol']} {row['port']}", f"from {row['from']}", number_of(row["packets"], "packet"))
        for row in firewall["dropped"][:DROPS_SHOWN]
    )
    if len(firewall["dropped"]) > DROPS_SHOWN:
        more = len(firewall["dropped"]) - DROPS_SHOWN
        dropped += paragraph(f"and {more} more: nft list table {' '.join(TABLE)}")
    total = f"The host firewall has dropped {number_of(firewall['dropped_packets'], 'packet')} since it was loaded"
    return [*_section("The host firewall allows", columns(allowed)), "", total, *dropped]
