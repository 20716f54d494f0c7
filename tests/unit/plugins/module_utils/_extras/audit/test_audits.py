# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The audit engine: rule merging, exemptions, baseline, summary, collected cluster data and reports."""

from __future__ import annotations

from datetime import date
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit import audits
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.baselines import (
    baseline_of,
    compare,
    known_rules,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.errors import AuditError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.exemptions import (
    Exemption,
    exemptions_in,
    waivers_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.predicates import PREDICATES
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.reports import (
    as_html,
    as_junit,
    failure_message,
    report_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import Rule, rules_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.scopes import Scope
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.subjects import Cluster, kinds_to_read
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.deprecations import deprecated_requests
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.selectors import selects
from audit_examples import NOW, ROOT, whole

TODAY = NOW.date()
RULE = {
    "id": "odd",
    "title": "Odd",
    "why": "It was.",
    "severity": "medium",
    "kinds": ["Deployment"],
    "expression": "metadata.name == 'odd'",
    "fix": "Make it even.",
}


def rules(*changes: dict[str, Any]) -> dict[str, Rule]:
    return rules_of([RULE], list(changes))


def cluster(*entries: dict[str, Any], scope: Scope | None = None) -> Cluster:
    made = Cluster(scope or Scope())
    for entry in entries:
        thing = whole(entry, entry.pop("namespace", "team"))
        made.add(thing["kind"], thing)
    return made


def audit(*entries: dict[str, Any], changes: tuple[dict[str, Any], ...] = (), **options: Any) -> audits.Audit:
    return audits.evaluate(cluster(*entries).subjects(), rules(*changes), NOW, **options)


# --- Rules ------------------------------------------------------------------------------------------------------------


def test_a_change_names_only_what_differs_and_settings_are_merged() -> None:
    shipped = {**RULE, "settings": {"a": 1, "b": 2}}
    merged = rules_of([shipped], [{"id": "odd", "severity": "low", "settings": {"b": 3}}])["odd"]
    assert (merged.severity, merged.title, merged.settings) == ("low", "Odd", {"a": 1, "b": 3})


def test_a_rule_that_looks_in_another_way_loses_its_guard() -> None:
    shipped = {**RULE, "predicate": "runs_as_root", "guard": "[]"}
    del shipped["expression"]
    merged = rules_of([shipped], [{"id": "odd", "expression": "kind"}])["odd"]
    assert (merged.predicate, merged.expression, merged.guard) == ("", "kind", "")


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ("odd", "rules[0]: must be a mapping with the keys of a rule, not 'odd'"),
        ({"id": "Odd"}, "rules[0].id: must consist of lowercase letters"),
        ({"id": "odd", "severty": "low"}, "rules[0].severty: unknown key"),
        ({"id": "odd", "severity": "lo"}, "severity 'lo' is unknown; use one of critical, high, medium, low"),
        ({"id": "odd", "enabled": "no"}, "rules[0].enabled: must be true or false, not 'no'"),
        ({"id": "odd", "kinds": [1]}, "rules[0].kinds: must be a list of texts, not [1]"),
        ({"id": "odd", "kinds": ["Deploymnt"]}, "kinds has Deploymnt; use some of"),
        ({"id": "odd", "kinds": []}, "kinds has no entry"),
        ({"id": "odd", "settings": {"a": 1}}, "rule odd has no such setting; use one of none"),
        ({"id": "odd", "expression": "a["}, "the expression is invalid"),
        ({"id": "odd", "expression": "!a.b"}, "write !(a.b)"),
        ({"id": "odd", "expression": "facts.budget"}, "facts.budget is unknown; use one of"),
        ({"id": "odd", "predicate": "nobody_knows", "expression": ""}, "predicate 'nobody_knows' is unknown"),
        ({"id": "odd", "predicate": "runs_as_root"} | {"expression": "a"}, "has expression and predicate"),
        ({"id": "new"}, "rules[0].why: required"),
    ],
)
def test_faults_of_rules(change: Any, words: str) -> None:
    with pytest.raises(AuditError) as caught:
        rules(change)
    assert words in str(caught.value)


def test_all_faults_are_told_at_once() -> None:
    with pytest.raises(AuditError) as caught:
        rules({"id": "odd", "titel": "x"}, {"id": "new", "title": "x"})
    assert "titel" in str(caught.value) and "rules[1].why" in str(caught.value)


@pytest.mark.parametrize(("answer", "parts"), [("`true`", []), ("'text'", ["text"]), ("['a', 'b']", ["a", "b"])])
def test_what_an_expression_may_answer(answer: str, parts: list[str]) -> None:
    (finding,) = audit({"kind": "Deployment"}, changes=({"id": "odd", "expression": answer},)).findings
    assert finding.parts == parts


@pytest.mark.parametrize("answer", ["`false`", "`null`", "''", "`[]`", "`{}`", "nothing.there"])
def test_answers_that_mean_nothing_was_found(answer: str) -> None:
    assert audit({"kind": "Deployment"}, changes=({"id": "odd", "expression": answer},)).findings == []


@pytest.mark.parametrize(
    ("expression", "words"), [("`5`", "the expression must return"), ("length(`5`)", "fails for Deployment shop")]
)
def test_an_expression_that_cannot_be_used_names_its_rule(expression: str, words: str) -> None:
    with pytest.raises(AuditError, match="rule odd") as caught:
        audit({"kind": "Deployment"}, changes=({"id": "odd", "expression": expression},))
    assert words in str(caught.value)


def test_a_rule_holds_neither_where_it_is_not_meant_to_nor_when_it_is_switched_off() -> None:
    odd = {"kind": "Deployment", "name": "odd"}
    assert len(audit(odd).findings) == 1
    assert audit(odd, changes=({"id": "odd", "not_in_namespaces": ["te*"]},)).findings == []
    off = audit(odd, changes=({"id": "odd", "enabled": False},))
    assert (off.findings, off.checked) == ([], {})


def test_only_what_rules_ask_for_is_read() -> None:
    assert kinds_to_read(["StorageClass"], []) == ("Namespace", "StorageClass")
    workload = kinds_to_read(["Deployment"], ["budgets"])
    assert {"Pod", "PodDisruptionBudget", "LimitRange"} <= set(workload)
    assert not {"Secret", "Ingress", "Node"} & set(workload)


# --- Exemptions -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "until", "reason", "fault"),
    [
        ("until 2026-07-01: a reason", "2026-07-01", "a reason", ""),
        ("  until  2026-07-01 :a: reason ", "2026-07-01", "a: reason", ""),
        ("until 2026-07-01", "2026-07-01", "", "no reason"),
        ("until 2026-07-01: ", "2026-07-01", "", "no reason"),
        ("until 2026-02-30: a reason", "2026-02-30", "a reason", "no date"),
        ("until summer: a reason", "summer", "a reason", "no date"),
        ("a reason", "", "", "no date"),
        ("", "", "", "no date"),
    ],
)
def test_exemptions_by_annotation(text: str, until: str, reason: str, fault: str) -> None:
    (exemption,) = exemptions_in({"annotations": {"audit.plainkube.io/odd": text, "other": "x"}}, rules())
    assert (exemption.until, exemption.reason) == (until, reason)
    assert exemption.fault.startswith(fault)
    assert exemption.holds(TODAY) is not bool(fault)


def test_an_exemption_counts_on_its_last_day_and_no_longer() -> None:
    exemption = Exemption("odd", "2026-06-15", "why")
    assert exemption.holds(date(2026, 6, 15)) and not exemption.is_over(date(2026, 6, 15))
    assert exemption.is_over(date(2026, 6, 16)) and not exemption.holds(date(2026, 6, 16))


def test_rules_about_exemptions_cannot_be_exempted_from() -> None:
    (exemption,) = exemptions_in(
        {"annotations": {"audit.plainkube.io/exemption-expired": "until 2026-07-01: no"}}, ["exemption-expired"]
    )
    assert "cannot be exempted" in exemption.fault


def test_a_namespace_exempts_all_in_it_and_the_caller_what_fits() -> None:
    odd = {"kind": "Deployment", "name": "odd"}
    note = {"annotations": {"audit.plainkube.io/odd": "until 2026-07-01: why"}}
    assert [item.state for item in audit(dict(odd), namespaces={"team": note}).findings] == ["exempt"]
    assert [item.state for item in audit(dict(odd), namespaces={"other": note}).findings] == ["new"]
    for given, state in (
        ({}, "exempt"),
        ({"kinds": ["Workload"], "namespaces": ["te*"], "names": ["o??"]}, "exempt"),
        ({"kinds": ["Service"]}, "new"),
        ({"namespaces": ["x*"]}, "new"),
        ({"names": ["even"]}, "new"),
    ):
        waivers = waivers_of([{"rules": ["odd"], "until": "2026-07-01", "reason": "why", **given}], rules())
        assert [item.state for item in audit(dict(odd), waivers=waivers).findings] == [state]


def test_faults_of_the_caller_s_exemptions_are_told_at_once() -> None:
    with pytest.raises(AuditError) as caught:
        waivers_of(
            [
                {"rules": ["odd", "even"], "until": "2026-07-01", "reason": " "},
                {"rules": ["odd"], "until": "July", "reason": "why"},
            ],
            rules(),
        )
    for words in (
        "exemptions[0].reason: it is empty",
        "exemptions[0].rules: even: there is no such rule",
        "exemptions[1].until: July is not YYYY-MM-DD",
    ):
        assert words in str(caught.value)


# --- Baseline and thresholds ------------------------------------------------------------------------------------------


def finding(name: str = "shop", *parts: str, rule: str = "odd", severity: str = "medium") -> audits.Finding:
    return audits.Finding(rule, severity, "Deployment", "team", name, list(parts))


def test_a_baseline_knows_findings_by_the_stable_words_of_their_parts() -> None:
    baseline = baseline_of([finding("shop", "app (3 restarts)"), finding("gone")])
    seen = audits.Audit([finding("shop", "app (7 restarts)"), finding("new")])
    compare(seen, baseline)
    assert [item.state for item in seen.findings] == ["known", "new"]
    assert [entry["name"] for entry in seen.resolved] == ["gone"]


def test_another_part_makes_a_known_finding_new() -> None:
    seen = audits.Audit([finding("shop", "app", "side")])
    compare(seen, baseline_of([finding("shop", "app")]))
    assert seen.findings[0].state == "new"


@pytest.mark.parametrize("baseline", [None, [], {}, {"version": 1, "findings": [{"rule": "odd"}]}])
def test_a_baseline_that_is_none_is_refused(baseline: Any) -> None:
    with pytest.raises(AuditError, match="again with write_baseline"):
        compare(audits.Audit(), baseline)


@pytest.mark.parametrize(
    ("baseline", "changes", "known"),
    [
        (None, [], "odd second other third"),
        ({"findings": []}, [], "odd"),
        ({"findings": [{"rule": "second"}, {"rule": "removed"}]}, [], "odd second other"),
        ({"findings": [], "rules": ["second"]}, [], "odd second"),
        ({"findings": [], "rules": []}, [{"id": "third", "since": 1}, {**RULE, "id": "own"}], "odd third own"),
        # The user's own rule, whose ID a built-in one has got since.
        ({"findings": [{"rule": "second"}]}, [{**RULE, "id": "second"}], "odd second"),
    ],
)
def test_only_built_in_rules_can_be_newer_than_a_baseline(baseline: Any, changes: list, known: str) -> None:
    later = [{**RULE, "id": name, "since": since} for name, since in (("second", 2), ("other", 2), ("third", 3))]
    assert known_rules(rules_of([RULE, *later], changes), baseline) == set(known.split())


@pytest.mark.parametrize(("fail_on", "count"), [("critical", 0), ("high", 1), ("medium", 2), ("low", 2), ("never", 0)])
def test_the_threshold(fail_on: str, count: int) -> None:
    known = finding("old", severity="critical")
    known.state = "known"
    assert len(audits.breaches([finding(), finding("worse", severity="high"), known], fail_on)) == count


def test_an_audit_of_nothing_is_no_success() -> None:
    with pytest.raises(AuditError, match=r"nothing was audited: the cluster has no workloads \(3 Service"):
        audits.require_something({"Node": 2, "Service": 3}, True)
    audits.require_something({"Pod": 1}, True)


# --- Collected cluster data -------------------------------------------------------------------------------------------


def test_a_pod_is_found_by_its_owner() -> None:
    hashed = {"labels": {"pod-template-hash": "h1"}}
    made = cluster(
        {"kind": "Deployment", "name": "web"},
        {"kind": "CronJob", "name": "night"},
        {"kind": "Job", "name": "night-1", "owner": {"kind": "CronJob", "name": "night"}},
        {"kind": "Pod", "name": "a", **hashed, "owner": {"kind": "ReplicaSet", "name": "web-h1"}},
        {"kind": "Pod", "name": "b", **hashed, "owner": {"kind": "ReplicaSet", "name": "rollout-h1"}},
        {"kind": "Pod", "name": "c", "owner": {"kind": "Job", "name": "night-1"}},
        {"kind": "Pod", "name": "d", "owner": {"kind": "Database", "name": "orders"}},
        {"kind": "Pod", "name": "static-one", "owner": {"kind": "Node", "name": "one"}},
        {"kind": "Pod", "name": "alone"},
    )
    counted = {f"{kind} {name}": pods.count for (kind, _namespace, name), pods in made.pods.items()}
    assert counted == {
        "Deployment web": 1,
        "ReplicaSet rollout-h1": 1,
        "CronJob night": 1,
        "Database orders": 1,
        "Pod static-one": 1,
        "Pod alone": 1,
    }
    names = {(subject["kind"], subject["metadata"]["name"]) for subject in made.subjects()}
    assert ("Job", "night-1") not in names
    assert {("CronJob", "night"), ("Database", "orders"), ("Pod", "alone")} <= names


def test_the_scope_leaves_out_other_namespaces_and_what_is_in_none() -> None:
    entries: list[dict[str, Any]] = [
        {"kind": "Deployment", "namespace": "team-a"},
        {"kind": "Deployment", "namespace": "team-b"},
        {"kind": "Deployment", "namespace": "other"},
        {"kind": "ClusterRole", "rules": []},
    ]
    made = cluster(*entries, scope=Scope(("team-*",), ("team-b",)))
    assert [(subject["kind"], subject["metadata"].get("namespace")) for subject in made.subjects()] == [
        ("Deployment", "team-a")
    ]


@pytest.mark.parametrize(
    ("selector", "selected"),
    [
        (None, False),
        ({}, True),
        ({"matchLabels": {"app": "shop"}}, True),
        ({"matchLabels": {"app": "shop", "x": "y"}}, False),
        ({"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["web"]}]}, True),
        ({"matchExpressions": [{"key": "x", "operator": "NotIn", "values": ["web"]}]}, True),
        ({"matchExpressions": [{"key": "app", "operator": "Exists"}, {"key": "x", "operator": "Exists"}]}, False),
        ({"matchExpressions": [{"key": "x", "operator": "DoesNotExist"}]}, True),
    ],
)
def test_selectors(selector: Any, selected: bool) -> None:
    assert selects(selector, {"app": "shop"}) is selected


@pytest.mark.parametrize(
    ("count", "since", "last", "found"),
    [
        (3, "2026-06-15T00:00:00Z", "2026-06-15T11:00:00Z", True),  # younger than the window: all three are in it
        (3, "2026-06-05T12:00:00Z", "2026-06-15T11:00:00Z", False),  # prorated, one of the three is in the window
        (30, "2026-06-05T12:00:00Z", "2026-06-15T11:00:00Z", True),  # three of thirty
        (30, "2026-06-05T12:00:00Z", "2026-06-14T11:00:00Z", False),  # the last was before the window
        (30, "2026-06-05T12:00:00Z", None, False),
    ],
)  # fmt: skip
def test_restarts_within_a_window(count: int, since: str, last: str | None, found: bool) -> None:
    restart = {"pod": "a", "container": "app", "count": count, "since": since, "last": last, "reason": "Error"}
    subject = {"facts": {"restarts": [restart]}}
    parts = PREDICATES["restarts_often"].function(subject, {"window_hours": 24, "restarts": 3}, NOW)
    assert bool(parts) is found


def test_deprecated_requests_in_metrics() -> None:
    going = '{group="batch",removed_release="1.25",resource="cronjobs",version="v1beta1"} 1'
    staying = '{group="",removed_release="",resource="endpoints",version="v1"} 1'
    name = "apiserver_requested_deprecated_apis"
    assert deprecated_requests(f"# HELP {name} x\n{name}{going}\n{name}{staying}\nother 1\n") == [
        {"group": "batch", "version": "v1beta1", "resource": "cronjobs", "removed_release": "1.25"}
    ]


# --- Reports ----------------------------------------------------------------------------------------------------------


def report(**entry: Any) -> dict[str, Any]:
    outcome = audit({"kind": "Deployment", "name": "odd"}, {"kind": "Deployment", "name": "even"}, **entry)
    return report_of(outcome, rules(), cluster="test", now=NOW, looked_at={"Deployment": 2}, fail_on="low")


def test_the_summary_counts_by_rule_severity_and_namespace() -> None:
    summary = report()["summary"]
    assert (summary["new"], summary["known"], summary["exempt"]) == (1, 0, 0)
    assert summary["by_rule"][0] | {"rule": "odd", "checked": 2, "new": 1} == summary["by_rule"][0]
    assert summary["by_severity"]["medium"]["new"] == 1
    assert summary["by_namespace"] == [
        {"namespace": "team", "critical": 0, "high": 0, "medium": 1, "low": 0, "known": 0, "exempt": 0}
    ]


def test_junit_can_be_read_whatever_is_in_a_finding() -> None:
    data = report()
    data["findings"][0]["parts"] = ['a <b> & "c" \x00\x1b ]]>']
    suites = ElementTree.fromstring(as_junit(data))
    assert (suites.get("tests"), suites.get("failures"), suites.get("skipped")) == ("1", "1", "0")


def test_html_escapes_all_and_fetches_nothing() -> None:
    data = report()
    data["findings"][0]["parts"] = ["<script>alert(1)</script>", '" onload="x']
    page = as_html(data, (ROOT / "plugins" / "data" / "audit-report.html.j2").read_text(encoding="utf-8"))
    assert "<script>alert" not in page and '" onload' not in page
    assert "http" not in page
    assert "1 new finding is low or worse" in page


def test_html_of_a_cluster_in_order() -> None:
    data = report_of(audit(), rules(), cluster="test", now=NOW, looked_at={}, fail_on="never")
    page = as_html(data, (ROOT / "plugins" / "data" / "audit-report.html.j2").read_text(encoding="utf-8"))
    assert "None. 1 rule checked." in page


def test_the_message_of_a_failure_names_the_first_and_counts_the_rest() -> None:
    message = failure_message([finding(f"shop-{number}", "app") for number in range(30)], "medium")
    assert message.startswith("30 new findings are medium or worse:\nmedium: odd: Deployment team/shop-0: app\n")
    assert message.endswith("and 10 more; see the reports")
