# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The report of harden_hosts.yml: what each host does not meet, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils._base.errors import printable
from ...module_utils._base.plain_text import number_of, paragraph
from ...module_utils._hardening.controls import turned_on
from .hardening_data import SAKES, shipped

TURNED_OFF, FINDINGS = "Turned off by host_hardening_skip", "Needs your attention"


def report(results: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the report for these hosts."""
    hosts_of: dict[tuple[str, str], list[str]] = {}
    for host, result in sorted(results.items()):
        for entry in _entries(result):
            hosts_of.setdefault(entry, []).append(host)
    counts = sorted({len(result["controls"]) for result in results.values()})
    applied = number_of(counts[-1], "control") if len(counts) == 1 else f"{counts[0]} to {counts[-1]} controls"
    others = ", ".join(host for host, result in sorted(results.items()) if not result["has_benchmark"])
    source = "" if others else " of CIS server level 1"
    lines = [f"{applied}{source} on {number_of(len(results), 'host')}: docs/hardening-controls.md"]
    if others:
        lines += paragraph(f"The controls follow the CIS benchmark for Debian, which does not cover {others}.")
    for title in (*(f"Exceptions: {sake}" for sake in SAKES.values()), TURNED_OFF, FINDINGS):
        own = [
            text + ("" if len(hosts) == len(results) else f" ({', '.join(hosts)})")
            for (heading, text), hosts in hosts_of.items()
            if heading == title
        ]
        lines += ["", title, *(line for text in own for line in paragraph(printable(text), first="- "))] if own else []
    return lines


def _entries(result: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the heading and the text of everything that a host does not meet."""
    data = shipped("exceptions")
    conditions: Sequence[Any] = [data["conditions"][name] for name in dict.fromkeys(result["left_out"].values())]
    for exception in (*data["exceptions"], *conditions):
        yield f"Exceptions: {SAKES[exception['for']]}", exception["reason"]
    if off := [
        name for name in turned_on(shipped("controls"), ()) if name not in {*result["controls"], *result["left_out"]}
    ]:
        yield TURNED_OFF, ", ".join(off)
    for finding in result["findings"]:
        yield FINDINGS, finding
