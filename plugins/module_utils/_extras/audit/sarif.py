# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of an audit as SARIF 2.1.0, for code scanning and editors. Pure: plain data from plain data."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from .audits import object_name, skipped_words
from .reductions import Object

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
LEVELS = {"critical": "error", "high": "error", "medium": "warning", "low": "note"}


def sarif_of(report: Mapping[str, Any], directory: Path) -> Object:
    """Return a report as a SARIF log. Files below directory are named relative to it."""
    numbers = {name: number for number, name in enumerate(report["rules"])}
    notes = [("note", f"{entry['rule']} was {skipped_words(entry)}.") for entry in report["skipped"]]
    notes += [("warning", text) for text in report["warnings"]]
    run = {
        "tool": {
            "driver": {
                "name": f"plainkube.cluster.{'ingress' if 'moves' in report else 'workload'}_audit",
                "rules": [_rule(name, rule) for name, rule in report["rules"].items()],
            }
        },
        "invocations": [
            {
                "executionSuccessful": True,
                "endTimeUtc": report["time"],
                "toolExecutionNotifications": [{"level": level, "message": _message(text)} for level, text in notes],
            }
        ],
        "results": [
            {**_result(found, report["rules"][found["rule"]], directory), "ruleIndex": numbers[found["rule"]]}
            for found in report["findings"]
        ],
        "properties": {"cluster": report["cluster"]},
    }
    return {"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}


def _rule(name: str, rule: Mapping[str, str]) -> Object:
    return {
        "id": name,
        "shortDescription": _message(rule["title"]),
        "fullDescription": _message(rule["why"]),
        "help": _message(rule["fix"]),
        "defaultConfiguration": {"level": LEVELS[rule["severity"]]},
        "properties": {"severity": rule["severity"]},
    }


def _result(found: Mapping[str, Any], rule: Mapping[str, str], directory: Path) -> Object:
    name = object_name(found["kind"], found["namespace"], found["name"])
    details = f": {'; '.join(found['parts'])}" if found["parts"] else ""
    origin = f" (from {found['source']})" if found["source"] else ""
    location: Object = {"logicalLocations": [{"name": found["name"], "fullyQualifiedName": name, "kind": "resource"}]}
    if found["file"]:
        location["physicalLocation"] = {
            "artifactLocation": {"uri": _uri(found["file"], directory)},
            "region": {"startLine": found["line"]},
        }
    suppressions = []
    if found["state"] != "new":
        until = f"exempt until {found['until']}: " if found["state"] == "exempt" else ""
        suppressions.append({"kind": "external", "justification": until + (found["reason"] or "in the baseline")})
    return {
        "ruleId": found["rule"],
        "level": LEVELS[found["severity"]],
        "message": _message(f"{name}{origin}: {rule['title']}{details}"),
        "locations": [location],
        # A finding stays the same one when its object moves to another line.
        "partialFingerprints": {"object/v1": hashlib.sha256(json.dumps([found["rule"], name]).encode()).hexdigest()},
        "suppressions": suppressions,
    }


def _message(text: str) -> Object:
    """Return a text in which nothing is a placeholder or a link."""
    return {"text": text.replace("{", "{{").replace("}", "}}").replace("](", "] (")}


def _uri(file: str, directory: Path) -> str:
    path = directory / file
    if path.is_relative_to(directory):
        return quote(path.relative_to(directory).as_posix(), errors="surrogateescape")
    return path.as_uri()
