# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The results of applying quotas, for people and programs."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any
from xml.etree import ElementTree

from ..._base.report_text import csv_text, xml_text
from .quotas import Item, Live, Path, flattened, value_at


def rows(outcomes: Mapping[str, Sequence[Mapping[str, Any]]]) -> list[dict[str, str]]:
    """Return all results as table rows."""
    return [
        {
            "outcome": outcome,
            **{key: str(entry.get(key, "")) for key in ("tenant", "kind", "namespace", "name", "reason")},
        }
        for outcome, entries in outcomes.items()
        for entry in entries
    ]


def diff(item: Item, after: Live | None) -> dict[str, str]:
    """Return the fields that we manage in an object, before and after, as text."""
    title = item.title
    claimed = flattened(item.wanted) if item.wanted else {}
    before = {path: value_at(item.live, path) for path in {*claimed, *item.live.owned}} if item.live else {}
    later = {path: value_at(after, path) if after else value for path, value in claimed.items()}
    return {
        "before_header": title if item.live else "nothing",
        "after_header": title if later else "nothing",
        "before": _as_text(before),
        "after": _as_text(later),
    }


def _as_text(values: Mapping[Path, Any]) -> str:
    return "".join(
        f"{'.'.join(path)}: {json.dumps(value)}\n" for path, value in sorted(values.items()) if value is not None
    )


def csv_report(table: Sequence[Mapping[str, str]]) -> str:
    """Return the table as CSV."""
    columns = ("outcome", "tenant", "kind", "namespace", "name", "reason")
    return csv_text([columns, *([row[name] for name in columns] for row in table)])


def junit_report(table: Sequence[Mapping[str, str]]) -> str:
    """Return the table as JUnit XML, with one case for each object, which fails if the object was refused."""
    refused = [row for row in table if row["outcome"] == "refused"]
    suite = ElementTree.Element(
        "testsuite", name="plainkube.cluster.quota", tests=str(len(table)), failures=str(len(refused))
    )
    for row in table:
        name = f"{row['kind']} {row['namespace']}/{row['name']}" if row["namespace"] else f"{row['kind']} {row['name']}"
        case = ElementTree.SubElement(suite, "testcase", classname=row["tenant"] or "none", name=name)
        if row["outcome"] == "refused":
            ElementTree.SubElement(case, "failure", message=row["reason"])
    return xml_text(suite)
