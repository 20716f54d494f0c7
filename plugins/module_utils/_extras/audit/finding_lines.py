# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The new findings of an audit, for the output of a run."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._base.errors import printable, shortened
from .audits import place_words

LISTED = 50
LONGEST = 600


def finding_lines(findings: Sequence[Mapping[str, Any]]) -> list[str]:
    new = [finding for finding in findings if finding.get("state", "new") == "new"]
    lines = [shortened(printable(_line(finding)), LONGEST) for finding in new[:LISTED]]
    if len(new) > LISTED:
        lines.append(f"{len(new) - LISTED} more: to see them, audit fewer namespaces or write a report")
    return lines


def _line(finding: Mapping[str, Any]) -> str:
    name = "/".join(filter(None, [finding["namespace"], finding["name"]]))
    parts = f" ({'; '.join(finding['parts'])})" if finding["parts"] else ""
    place = f" in {place_words(finding)}" if finding.get("file") else ""
    return f"{finding['severity']}: {finding['kind']} {name}{place}: {finding['rule']}{parts}"
