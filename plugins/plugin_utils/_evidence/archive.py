# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Joining the sections of the evidence to a summary and an archive.

A section is the evidence of the API or of one host: its files by name, its findings, and its log.
"""

from __future__ import annotations

import io
import re
import tarfile
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ...module_utils._base.errors import printable, shortened
from ...module_utils._base.plain_text import number_of, paragraph
from .findings import Rank

type Section = dict[str, Any]
# No host can have this name.
CLUSTER = "/cluster"
SHOWN = 10
LEVELS = ("CRITICAL", "WARNING", "NOTE")


def directory_of(source: str) -> str:
    """Return the directory of a section in the archive."""
    return "cluster" if source == CLUSTER else f"hosts/{source}"


def filtered(section: Section, change: Callable[[str], str]) -> Section:
    """Return a section with all its texts changed."""
    return {
        "files": {name: change(text) for name, text in section["files"].items()},
        "findings": [(int(rank), change(text), see) for rank, text, see in section["findings"]],
        "log": [(outcome, name, change(reason)) for outcome, name, reason in section["log"]],
    }


def _has_answered(section: Section) -> bool:
    """Return whether a section has evidence. An API server without etcd only says that it is not ready."""
    return bool(section["files"].keys() - {"readyz.txt"})


def _with_gaps(section: Section) -> list[tuple[int, str, str]]:
    failed = [name for outcome, name, _reason in section["log"] if outcome == "failed"]
    gap = (Rank.NOTE, f"Could not collect {', '.join(failed)}", "/collector.log")
    return [*section["findings"], gap] if failed and _has_answered(section) else list(section["findings"])


def _findings(sections: Mapping[str, Section]) -> list[tuple[str, str, str]]:
    """Return level, text and file of each finding, worst first. Hosts share one that only differs in its figures."""
    groups: dict[tuple[int, str, str], dict[str, str]] = {}
    for source, section in sections.items():
        for rank, text, see in _with_gaps(section):
            kind = re.sub(rf"\b(\d+|{re.escape(source)})\b", "", text)
            is_own = source == CLUSTER or rank == Rank.SILENT_HOST or source in groups.get((rank, kind, see), ())
            groups.setdefault((rank, f"{source} {text}" if is_own else kind, see), {})[source] = text
    lines = []
    for (rank, _kind, see), texts in sorted(groups.items(), key=lambda item: item[0][0]):
        first, *others = texts
        hosts = ", ".join(texts) if len(set(texts.values())) == 1 else f"{first} (similar on {', '.join(others)})"
        file = see[1:] if see.startswith("/") else f"{directory_of(first)}/{see}" * (see in sections[first]["files"])
        text = ("" if first == CLUSTER else f"{hosts}: ") + shortened(texts[first], 400)
        lines.append((Rank(rank).level, printable(text), file))
    return lines


def summary(title: str, sections: Mapping[str, Section], at_most: int | None = None) -> list[str]:
    """Return the lines of the summary. With at_most, it has only the worst findings, and does not name files."""
    findings = _findings(sections)
    hosts = [section for source, section in sections.items() if source != CLUSTER]
    answered = f"{sum(map(_has_answered, hosts))} of {number_of(len(hosts), 'host')}"
    levels = [level for level, _text, _file in findings]
    critical, warnings, notes = map(levels.count, LEVELS)
    counts = f"{critical} critical, {number_of(warnings, 'warning')}, {number_of(notes, 'note')}"
    lines = [
        title,
        f"Collected from {answered}, {'and from' if _has_answered(sections[CLUSTER]) else 'but not from'} the API.",
        f"Findings: {counts}." if findings else "Nothing was found to be wrong.",
    ]
    if left := sum(how == "left out" and name.startswith("pods/") for one in hosts for how, name, _why in one["log"]):
        lines.insert(2, f"Left out: {number_of(left, 'container log')}. collector.log says why.")
    for level in LEVELS:
        listed = [(text, file) for one, text, file in findings[:at_most] if one == level]
        lines += ["", level] if listed else []
        for text, file in listed:
            lines += paragraph(text, first="- ") + ([f"    See {file}"] if file and not at_most else [])
    if at_most and len(findings) > at_most:
        lines += ["", f"summary.txt has {len(findings) - at_most} more."]
    return lines


def _versions(sections: Mapping[str, Section]) -> Iterator[str]:
    for source, section in sections.items():
        files = section["files"]
        found = re.findall(r'(?m)^PRETTY_NAME="?([^"\n]*)', files.get("system/release.txt", ""))
        found += [f"Linux {release}" for release in files.get("system/kernel.txt", "").split()[2:3]]
        found += sorted(
            {" ".join(one) for one in re.findall(r"/plainkube/(.+?)/(.+?)/", files.get("system/programs.txt", ""))}
        )
        yield from (f"{source}: {one}" for one in found)


def files_of(title: str, controller: str, sections: Mapping[str, Section]) -> dict[str, str]:
    """Return all files of the archive by name. controller: its line for the list of versions."""
    log = [
        f"{directory_of(source)}: {name}: {outcome}: {shortened(reason, 1000)}"
        for source, section in sections.items()
        for outcome, name, reason in section["log"]
    ]
    own = {
        "summary.txt": summary(title, sections),
        "versions.txt": [controller, *_versions(sections)],
        "collector.log": log,
    }
    return {
        **{name: "".join(f"{line}\n" for line in lines) for name, lines in own.items()},
        **{
            f"{directory_of(source)}/{name}": text
            for source, section in sections.items()
            for name, text in sorted(section["files"].items())
        },
    }


def packed(root: str, files: Mapping[str, str], moment: float) -> bytes:
    """Return a compressed tar archive of files that only their owner can read."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=6) as archive:
        for name, text in files.items():
            content = text.encode(errors="replace")
            # Names come from hosts, and must not lead out of the directory.
            member = tarfile.TarInfo("/".join([root, *(part for part in name.split("/") if part.strip("."))]))
            member.size, member.mode, member.mtime = len(content), 0o600, int(moment)
            archive.addfile(member, io.BytesIO(content))
    return buffer.getvalue()


def checks_text(report: Mapping[str, Any]) -> str:
    """Return the results of a host's health checks, with advice for those that fail."""
    hints = {failed["name"]: failed["hint"] for failed in report["failures"]}
    lines = []
    for result in report["results"]:
        lines += [
            f"{result['name']}: {result['state']}",
            f"  expected: {result['expected']}",
            f"  seen: {result['seen']}",
        ]
        lines += [f"  warning: {warning}" for warning in result["warnings"]]
        lines += [f"  what to do: {hints[result['name']]}"] if hints.get(result["name"]) else []
    return "\n".join(lines) + "\n"
