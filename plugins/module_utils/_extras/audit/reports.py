# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of an audit as JSON, JUnit and HTML. Pure: texts from plain data."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import lru_cache
from typing import Any
from xml.etree import ElementTree

from ..._base.errors import printable
from ..._base.report_text import xml_text
from .audits import Audit, Finding, as_data, breaches, object_name, place_words, skipped_words, summary_of
from .reductions import plural
from .rules import SEVERITIES, Rule

try:
    import jinja2

    HAS_JINJA2 = True
except ImportError:
    HAS_JINJA2 = False

Object = dict[str, Any]
FORMATS = ("json", "junit", "sarif", "html")
# Documented by the fragment audit_reports.
ARGUMENTS: dict[str, dict[str, Any]] = {
    "reports": {"type": "dict", "options": {name: {"type": "path"} for name in FORMATS}},
    "cluster_name": {"type": "str", "default": "Kubernetes cluster"},
    "report_template": {"type": "str"},
}


def report_of(
    audit: Audit,
    rules: Mapping[str, Rule],
    *,
    cluster: str,
    now: datetime,
    looked_at: Mapping[str, int],
    fail_on: str,
    not_audited: Mapping[str, int] | None = None,
) -> Object:
    """Return everything in a report as plain data. not_audited: the objects of other kinds in manifests."""
    return {
        "cluster": cluster,
        "time": now.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "looked_at": dict(looked_at),
        "fail_on": fail_on,
        "breaches": len(breaches(audit.findings, fail_on)),
        "summary": summary_of(audit, rules),
        "findings": as_data(audit.findings),
        "resolved": audit.resolved,
        "skipped": [
            {"rule": name, "title": rules[name].title, "reason": entry.reason, "objects": entry.objects}
            for name, entry in audit.skipped.items()
        ],
        "warnings": audit.warnings,
        "not_audited": dict(not_audited or {}),
        "rules": {
            name: {key: getattr(rules[name], key) for key in ("title", "why", "severity", "fix", "leaves_alone")}
            for name in audit.checked
        },
    }


def as_json(report: Mapping[str, Any]) -> str:
    """Return a report as JSON."""
    return json.dumps(report, indent=1) + "\n"


def as_junit(report: Mapping[str, Any]) -> str:
    """Return a report for CI: a suite for each rule, a failed case for each new finding, a skipped case for other
    findings and for a rule that was skipped.

    Any other rule has one passed case.
    """
    cases: dict[str, list[ElementTree.Element]] = {entry["rule"]: [] for entry in report["summary"]["by_rule"]}
    for found in report["findings"]:
        cases[found["rule"]].append(_case(found, report["rules"][found["rule"]]))
    for entry in report["skipped"]:
        case = ElementTree.Element("testcase", classname=entry["rule"], name=entry["title"])
        ElementTree.SubElement(case, "skipped", message=skipped_words(entry))
        cases.setdefault(entry["rule"], []).append(case)
    for entry in report["summary"]["by_rule"]:
        if not cases[entry["rule"]]:
            words = f"{entry['title']}: no finding in {entry['checked']} objects"
            cases[entry["rule"]].append(ElementTree.Element("testcase", classname=entry["rule"], name=words))
    root = ElementTree.Element("testsuites", name=f"audit of {report['cluster']}")
    for name, own in cases.items():
        ElementTree.SubElement(root, "testsuite", name=name, timestamp=report["time"].rstrip("Z")).extend(own)
    for group in (root, *root):
        for count, tag in (("tests", "testcase"), ("failures", "failure"), ("skipped", "skipped"), ("errors", "error")):
            group.set(count, str(len(list(group.iter(tag)))))
    return xml_text(root)


def _case(found: Mapping[str, Any], rule: Mapping[str, str]) -> ElementTree.Element:
    """Return the test case for a finding."""
    case = ElementTree.Element("testcase", classname=found["rule"], name=object_title(found))
    if found["file"]:
        case.attrib.update(file=found["file"], line=str(found["line"]))
    if found["state"] == "new":
        message = f"{rule['title']}: {', '.join(found['parts'])}"
        lines = (place_words(found), *found["parts"], f"Why: {rule['why']}", f"What to do: {rule['fix']}")
        failure = ElementTree.SubElement(case, "failure", type=found["severity"], message=message)
        failure.text = "\n".join(filter(None, lines))
    else:
        until = f"exempt until {found['until']}: " if found["state"] == "exempt" else ""
        ElementTree.SubElement(case, "skipped", message=until + (found["reason"] or "in the baseline"))
    return case


@lru_cache(maxsize=1)
def _compiled(template: str) -> Any:
    environment = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters["thousands"] = lambda number: f"{number:,}"
    environment.filters["plural"] = plural
    environment.filters.update(place_words=place_words, skipped_words=skipped_words)
    return environment.from_string(template)


def as_html(report: Mapping[str, Any], template: str) -> str:
    """Return a report as a self-contained HTML file. All texts in it are escaped."""
    groups: dict[str, list[Object]] = {name: [] for name in report["rules"]}
    for found in report["findings"]:
        groups[found["rule"]].append(found)
    text: str = _compiled(template).render(
        **report,
        severities=SEVERITIES,
        found_by_rule=groups,
        namespaces=sorted({found["namespace"] for found in report["findings"]}),
        exempt=[found for found in report["findings"] if found["state"] == "exempt"],
        day=datetime.strptime(report["time"], "%Y-%m-%dT%H:%M:%SZ").strftime("%d %B %Y, %H:%M UTC").lstrip("0"),
    )
    return text


def object_title(found: Mapping[str, Any]) -> str:
    """Return the object of a finding for messages, with its number of pods."""
    replicas = f" x{found['replicas']}" if (found["replicas"] or 0) > 1 else ""
    return object_name(found["kind"], found["namespace"], found["name"]) + replicas


def failure_message(findings: Iterable[Finding], fail_on: str, most: int = 20) -> str:
    """Return the message for a failed audit: the number of findings, and the first ones by name."""
    listed = list(findings)
    lines = [
        f"{entry.severity}: {entry.rule}: {object_title(vars(entry))}"
        + (f": {', '.join(entry.parts)}" * bool(entry.parts))
        + (f" ({place_words(vars(entry))})" * bool(entry.file))
        for entry in listed[:most]
    ]
    rest = [f"and {len(listed) - most} more; see the reports"] if len(listed) > most else []
    count = "1 new finding is" if len(listed) == 1 else f"{len(listed)} new findings are"
    return printable("\n".join([f"{count} {fail_on} or worse:", *lines, *rest]))


def skipped_warning(report: Mapping[str, Any]) -> list[str]:
    """Return a warning that names the skipped rules, if there are any."""
    names = [entry["rule"] + " (for some objects)" * bool(entry["objects"]) for entry in report["skipped"]]
    return [f"These rules need a cluster, and were skipped: {', '.join(names)}."] if names else []
