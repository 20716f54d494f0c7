# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pages of the manual that list what stands elsewhere: the units of all records, and the remedies of all pages."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_kinds import PLACES
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import listed, records

# On these pages, every section is about a symptom or a loss.
WHOLE = ("troubleshooting.md", "restore.md", "etcd.md")


def units() -> Iterator[str]:
    """Yield the lines of the page of units, after its title."""
    yield "The collection runs these systemd units. `systemctl cat <unit>` shows a unit's whole command line."
    for place, words in PLACES.items():
        rows = [
            f"| {', '.join(names)} | {record['purpose']} | {record.get('option', 'always')} |"
            for record in records().values()
            if record["hosts"].replace("and_edge", "hosts") == place
            and (names := [f"`{unit['name']}`" for unit in listed(record, "units") if unit.get("enabled", True)])
        ]
        if rows:
            yield from ("", f"## On {words}", "", "| Units | Purpose | Turned on by |", "|---|---|---|", *rows)


def messages(docs: Path) -> Iterator[str]:
    """Yield the lines of the index of messages, after its title."""
    yield "Search this page for some words of your message. [Alerts](alerts.md) have a page of their own."
    others = sorted({path.name for path in docs.glob("*.md")} - {*WHOLE, "messages.md"})
    for name in (*WHOLE, *others):
        text = (docs / name).read_text(encoding="utf-8")
        part = text if name in WHOLE else text.partition("\n## Troubleshooting\n")[2].partition("\n## ")[0]
        if headings := re.findall(r"(?m)^###? (?!Troubleshooting)(.+)", part):
            yield from ("", "#" + text.partition("\n")[0], "")
            yield from (f"- [{heading}]({name}#{_anchor(heading)})" for heading in headings)


def _anchor(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
