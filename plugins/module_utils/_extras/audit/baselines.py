# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Baselines: the known findings, which do not make an audit fail. Pure: no I/O."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from ..._base.formats import BASELINE
from ..._base.plain_text import number_of
from .audits import Audit, Finding, object_name
from .errors import AuditError
from .reductions import Object
from .rules import Rule

ONLY_WARNS = "the rule only warns"


def baseline_of(findings: Iterable[Finding], rules: Iterable[str] = ()) -> Object:
    """Return findings as a baseline: known findings that do not make an audit fail. rules: all that exist."""
    entries = [
        {
            "rule": finding.rule,
            "kind": finding.kind,
            "namespace": finding.namespace,
            "name": finding.name,
            "parts": sorted(finding.stable_parts),
        }
        for finding in findings
        if finding.state != "exempt"
    ]
    return {"version": BASELINE.version, "rules": sorted(rules), "findings": entries}


def require_known_format(baseline: Any, where: str) -> None:
    """Raise AuditError if a baseline is from a newer release."""
    if isinstance(baseline, dict) and (fault := BASELINE.fault(baseline.get("version"), where)):
        raise AuditError(fault)


def compare(audit: Audit, baseline: Any) -> None:
    """Mark the findings that are in a baseline, and record entries of the baseline that are gone. Raises AuditError.

    A finding with a part that the baseline lacks is new.
    """
    require_known_format(baseline, "the baseline")
    try:
        known = {
            (entry["rule"], entry["kind"], entry["namespace"], entry["name"]): (entry, frozenset(entry["parts"]))
            for entry in baseline["findings"]
        }
    except (KeyError, TypeError) as error:
        raise AuditError(f"baseline: invalid entry ({error!r}); write the file again with write_baseline") from error
    found = set()
    for finding in audit.findings:
        found.add(finding.object)
        if finding.state == "new" and finding.object in known and finding.stable_parts <= known[finding.object][1]:
            finding.state = "known"
    audit.resolved = [entry for key, (entry, _parts) in known.items() if key not in found and not _skipped(audit, *key)]


def _skipped(audit: Audit, rule: str, kind: str, namespace: str, name: str) -> bool:
    skipped = audit.skipped.get(rule)
    return skipped is not None and (not skipped.objects or object_name(kind, namespace, name) in skipped.objects)


def known_rules(rules: Mapping[str, Rule], baseline: Mapping[str, Any] | None) -> set[str]:
    """Return the rules that are not newer than a baseline. Raises AuditError.

    If it does not record its rules, one finding of an edition shows that it knew the whole edition.
    """
    if baseline is None:
        return set(rules)
    if "rules" in baseline:
        edition, recorded = 1, baseline["rules"]
    else:
        found = [rules[entry["rule"]].since for entry in baseline["findings"] if entry["rule"] in rules]
        edition, recorded = max([1, *found]), []
    if not isinstance(recorded, list):
        raise AuditError("baseline: rules is not a list; write the file again with write_baseline")
    return {name for name, rule in rules.items() if rule.since <= edition or name in recorded}


def only_warn(audit: Audit, rules: Mapping[str, Rule], baseline: Mapping[str, Any] | None) -> list[str]:
    """Let the findings of rules that are newer than the baseline count as known. Returns a warning for each such rule.

    A rule that a release adds must not fail an audit that passed with this baseline.
    """
    enforced = known_rules(rules, baseline)
    counts: Counter[str] = Counter()
    for finding in audit.findings:
        if finding.state == "new" and finding.rule not in enforced:
            finding.state, finding.reason = "known", ONLY_WARNS
            counts[finding.rule] += 1
    return [
        f"the new rule {name} ({rules[name].title}) has {number_of(count, 'finding')}, but only warns. To enforce it, "
        "write a new baseline, or set since to 1 for the rule."
        for name, count in counts.items()
    ]
