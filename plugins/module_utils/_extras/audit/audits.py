# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks subjects against rules, and counts the findings. Pure: no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date, datetime
from fnmatch import fnmatchcase
from typing import Any, Callable

from .errors import AuditError
from .exemptions import Exemption, Waiver, exemptions_in
from .expressions import Expression, ExpressionError
from .predicates import PREDICATES
from .reductions import CLUSTER_WIDE, WORKLOADS, Object
from .rules import SEVERITIES, Rule
from .subjects import SUBJECT_KINDS, kinds_meant

NEVER = "never"
STATES = ("new", "known", "exempt")
NEEDS_CLUSTER = "it needs a cluster"
# The number of objects that a message names; further ones are counted.
SHOWN_OBJECTS = 5


@dataclass
class Finding:
    """A rule that an object violates."""

    rule: str
    severity: str
    kind: str
    namespace: str
    name: str
    # The containers, resources or subjects concerned; empty for the object as a whole.
    parts: list[str]
    replicas: int | None = None
    state: str = "new"
    # Only for exempt findings. Those of a rule that only warns have a reason too.
    until: str = ""
    reason: str = ""
    # Only for manifests. source: the template from which the file was rendered, if it says so.
    file: str = ""
    line: int | None = None
    source: str = ""

    @property
    def object(self) -> tuple[str, str, str, str]:
        """What identifies the finding's object in a baseline."""
        return self.rule, self.kind, self.namespace, self.name

    @property
    def stable_parts(self) -> frozenset[str]:
        """The parts, without details that may change from day to day."""
        return frozenset(part.partition(" (")[0] for part in self.parts)


@dataclass
class Skipped:
    """Why a rule was not checked: for some objects, or at all if it names none."""

    reason: str
    objects: list[str] = field(default_factory=list)


@dataclass
class Audit:
    """The result of an audit."""

    findings: list[Finding] = field(default_factory=list)
    # How many objects were checked for each rule.
    checked: dict[str, int] = field(default_factory=dict)
    # Findings in the baseline that no longer exist.
    resolved: list[Object] = field(default_factory=list)
    skipped: dict[str, Skipped] = field(default_factory=dict)
    # The exemptions from the options that cover a finding.
    used: set[Waiver] = field(default_factory=set)
    warnings: list[str] = field(default_factory=list)

    def skip(self, rule: str, reason: str, kind: str, namespace: str, name: str) -> None:
        """Note that a rule was not checked for one object."""
        self.skipped.setdefault(rule, Skipped(reason)).objects.append(object_name(kind, namespace, name))


def object_name(kind: str, namespace: str, name: str) -> str:
    """Return an object as messages name it."""
    return f"{kind} {namespace}/{name}" if namespace and kind != "Namespace" else f"{kind} {name}"


def place_words(found: Mapping[str, Any]) -> str:
    """Return file and line of a finding for messages, empty for one in a cluster."""
    if not found.get("file"):
        return ""
    return f"{found['file']}:{found['line']}" + (f", from {found['source']}" if found["source"] else "")


def skipped_words(entry: Mapping[str, Any]) -> str:
    """Return for what and why a rule in a report was skipped."""
    objects = entry["objects"]
    rest = f" and {len(objects) - SHOWN_OBJECTS} more" if len(objects) > SHOWN_OBJECTS else ""
    named = f" for {', '.join(objects[:SHOWN_OBJECTS])}{rest}" if objects else ""
    return f"skipped{named}: {entry['reason']}"


def evaluate(
    subjects: Iterable[Object],
    rules: Mapping[str, Rule],
    now: datetime,
    waivers: Sequence[Waiver] = (),
    namespaces: Mapping[str, Mapping[str, Any]] | None = None,
) -> Audit:
    """Check every subject against every enabled rule.

    namespaces: the metadata of each namespace, whose exemptions apply to everything in it. Raises AuditError for a rule
    that cannot be evaluated. A subject can have "unknown": the facts that it lacks, each with the reason.
    """
    enabled = [rule for rule in rules.values() if rule.enabled]
    by_kind: dict[str, list[tuple[Rule, Callable[[Object], list[str] | None]]]] = {kind: [] for kind in SUBJECT_KINDS}
    for rule in enabled:
        eye = _eye(rule, now)
        for kind in kinds_meant(rule.kinds):
            by_kind[kind].append((rule, eye))
    given = {name: exemptions_in(metadata, rules) for name, metadata in (namespaces or {}).items()}
    audit = Audit(checked={rule.id: 0 for rule in enabled})
    facts = {rule.id: rule.facts for rule in enabled}
    today = now.date()
    for subject in subjects:
        kind = subject["kind"]
        namespace, name = subject["metadata"].get("namespace", ""), subject["metadata"]["name"]
        within = name if kind == "Namespace" else namespace
        own = exemptions_in(subject["metadata"], rules)
        if kind == "Cluster":
            own += [waiver.exemption for waiver in waivers]
        subject["facts"]["exemptions"] = [
            {"rule": item.rule, "until": item.until, "fault": item.fault, "over": item.is_over(today)} for item in own
        ]
        for rule, eye in by_kind.get(kind, by_kind["Pod"]):
            if any(fnmatchcase(within, pattern) for pattern in rule.not_in_namespaces):
                continue
            if unknown := [why for fact, why in subject.get("unknown", {}).items() if fact in facts[rule.id]]:
                audit.skip(rule.id, unknown[0], kind, within, name)
                continue
            audit.checked[rule.id] += 1
            parts = eye(subject)
            if parts is None:
                continue
            finding = Finding(rule.id, rule.severity, kind, within, name, parts, subject["facts"].get("replicas"))
            reasons = [*own, *given.get(within, ())] if kind != "Cluster" else []
            covering = [item for item in waivers if item.exemption.rule == rule.id and item.covers(kind, within, name)]
            audit.used.update(covering)
            _exempt(finding, [*reasons, *(waiver.exemption for waiver in covering)], today)
            audit.findings.append(finding)
    audit.findings.sort(
        key=lambda item: (SEVERITIES.index(item.severity), item.rule, item.namespace, item.kind, item.name)
    )
    return audit


def _eye(rule: Rule, now: datetime) -> Callable[[Object], list[str] | None]:
    """Return the function that finds a rule's parts in a subject, or None if it finds nothing."""
    if rule.predicate:
        function = PREDICATES[rule.predicate].function
        return lambda subject: _parts(rule, function(subject, rule.settings, now))
    compiled = Expression(rule.expression)

    def search(subject: Object) -> list[str] | None:
        try:
            return _parts(rule, compiled.search({**subject, "settings": rule.settings}))
        except ExpressionError as error:
            raise AuditError(
                f"rule {rule.id}: the expression fails for {subject['kind']} {subject['metadata']['name']}: {error}"
            ) from error

    return search


def _parts(rule: Rule, answer: Any) -> list[str] | None:
    """Return the result of an expression or predicate as a list of parts, None if there is no finding."""
    if answer is None or answer is False or answer in ("", [], {}):
        return None
    if answer is True:
        return []
    if isinstance(answer, str):
        return [answer]
    if isinstance(answer, list) and all(isinstance(part, str) for part in answer):
        return answer
    raise AuditError(
        f"rule {rule.id}: the expression must return true, false, null, a text or a list of texts, not {answer!r}"
    )


def _exempt(finding: Finding, exemptions: Iterable[Exemption], today: date) -> None:
    """Mark a finding as exempt if an exemption is valid today."""
    for exemption in exemptions:
        if exemption.rule == finding.rule and exemption.holds(today):
            finding.state, finding.until, finding.reason = "exempt", exemption.until, exemption.reason
            return


# --- Summary ----------------------------------------------------------------------------------------------------------


def summary_of(audit: Audit, rules: Mapping[str, Rule]) -> Object:
    """Return the number of findings by state, and of the new ones by severity, rule and namespace."""
    by_rule: dict[str, Object] = {
        name: {
            "rule": name,
            "title": rules[name].title,
            "severity": rules[name].severity,
            "checked": checked,
            **dict.fromkeys(STATES, 0),
        }
        for name, checked in audit.checked.items()
    }
    by_namespace: dict[str, Object] = {}
    by_severity: dict[str, Object] = {severity: dict.fromkeys(STATES, 0) for severity in SEVERITIES}
    total = dict.fromkeys(STATES, 0)
    for finding in audit.findings:
        total[finding.state] += 1
        by_rule[finding.rule][finding.state] += 1
        by_severity[finding.severity][finding.state] += 1
        entry = by_namespace.setdefault(
            finding.namespace,
            {"namespace": finding.namespace, **dict.fromkeys(SEVERITIES, 0), "known": 0, "exempt": 0},
        )
        entry[finding.severity if finding.state == "new" else finding.state] += 1
    return {
        **total,
        "resolved": len(audit.resolved),
        "by_severity": by_severity,
        "by_rule": sorted(
            by_rule.values(), key=lambda entry: (SEVERITIES.index(entry["severity"]), -entry["new"], entry["rule"])
        ),
        "by_namespace": sorted(
            by_namespace.values(),
            key=lambda entry: (*(-entry[severity] for severity in SEVERITIES), entry["namespace"]),
        ),
    }


def breaches(findings: Iterable[Finding], fail_on: str) -> list[Finding]:
    """Return the new findings with at least this severity."""
    if fail_on == NEVER:
        return []
    limit = SEVERITIES.index(fail_on)
    return [finding for finding in findings if finding.state == "new" and SEVERITIES.index(finding.severity) <= limit]


def require_something(looked_at: Mapping[str, int], whole_cluster: bool) -> None:
    """Raise AuditError if there were no workloads, because an audit of nothing proves nothing."""
    if not any(looked_at.get(kind) for kind in WORKLOADS):
        seen = ", ".join(f"{count} {kind}" for kind, count in looked_at.items() if kind not in CLUSTER_WIDE and count)
        where = "the cluster has no workloads" if whole_cluster else "the selected namespaces have no workloads"
        raise AuditError(
            f"nothing was audited: {where} ({seen or 'nothing else either'}); check that this is the right cluster, "
            "and the spelling of the namespaces"
        )


def require_checked(audit: Audit, looked_at: Mapping[str, int], others: Mapping[str, int]) -> None:
    """Raise AuditError if no rule checked any object. others: the objects of kinds that are not audited."""
    if not any(audit.checked.values()):
        seen = ", ".join(f"{count} {kind}" for kind, count in {**others, **looked_at}.items())
        raise AuditError(
            f"nothing was audited: no enabled rule applies to these objects ({seen or 'none in these namespaces'}); "
            "check the objects, the namespaces, and kinds and not_in_namespaces of the rules"
        )


def as_data(findings: Iterable[Finding]) -> list[Object]:
    """Return findings as plain data."""
    return [asdict(finding) for finding in findings]
