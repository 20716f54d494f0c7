# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Settings, exemptions, namespaces and baselines as people write them: none of them may hide a finding."""

from __future__ import annotations

import codecs
import json

import pytest
from ansible_collections.plainkube.cluster.plugins.action.workload_audit import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits import evaluate, require_checked
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits_io import (
    hold_baseline,
    read_baseline,
    require_replaceable,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.errors import AuditError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.exemptions import idle_waivers, waivers_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import require_enabled, rules_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.scopes import Scope, scope_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.subjects import Cluster
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiModuleAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import shipped_rules
from audit_examples import NOW, whole

SHIPPED = shipped_rules()
RULES = rules_of(SHIPPED, [])
OWN = {"id": "own", "title": "t", "why": "w", "fix": "f", "severity": "low", "kinds": ["Workload"]}
WAIVER = {"rules": ["runs-as-root"], "until": "2027-03-31", "reason": "Tape."}


def audit(rules=RULES, waivers=()):
    cluster = Cluster()
    container = {"env": [{"name": "DB_PASSWORD", "value": "x"}]}
    cluster.add("Deployment", whole({"kind": "Deployment", "containers": [container]}, "team"))
    return evaluate(cluster.subjects(), rules, NOW, waivers)


@pytest.mark.parametrize(
    ("rule", "settings", "words"),
    [
        ("rbac-read-secrets", {"resources": "secrets"}, "rules[0].settings.resources: must be a list"),
        ("rbac-read-secrets", {"verbs": ["GET"]}, "in lower case"),
        ("oom-killed", {"window_hours": "24h"}, "must be a number of hours"),
        ("oom-killed", {"window_hours": 10**12}, "must be a number of hours"),
        ("oom-killed", {"window_hours": True}, "must be a number of hours"),
        ("restarts-often", {"restarts": 0}, "1 or more"),
        ("secret-in-manifest", {"endings": ["PASSWORD, TOKEN"]}, "without spaces or commas"),
        ("secret-in-manifest", {"endings": None}, "must be a list"),
        ("privileges-kept", {"privileges": ["escalatoin"]}, "some of escalation, capabilities, seccomp"),
        ("runtime-socket", {"sockets": ["docker.sock"]}, "absolute paths"),
        ("helm-history", {"revisions": "many"}, "must be a number"),
    ],
)
def test_a_setting_with_which_a_rule_cannot_work_is_refused(rule, settings, words):
    with pytest.raises(AuditError) as caught:
        rules_of(SHIPPED, [{"id": rule, "settings": settings}])
    assert words in str(caught.value)


def test_a_number_may_be_text_and_an_ending_in_lower_case():
    changes = [
        {"id": "helm-history", "settings": {"revisions": "5"}},
        {"id": "secret-in-manifest", "settings": {"endings": ["password"]}},
    ]
    rules = rules_of(SHIPPED, changes)
    assert rules["helm-history"].settings == {"revisions": 5}
    assert [item.parts for item in audit(rules).findings if item.rule == "secret-in-manifest"] == [["app: DB_PASSWORD"]]


@pytest.mark.parametrize(
    ("entry", "words"),
    [
        ({"predicate": "oom_killed"}, "needs settings.window_hours"),
        ({"predicate": "runs_as_root", "kinds": ["Service"]}, "cannot check Service"),
    ],
)
def test_a_predicate_needs_its_settings_and_its_kinds(entry, words):
    with pytest.raises(AuditError, match=words):
        rules_of(SHIPPED, [{**OWN, **entry}])


def test_rules_that_select_nothing_are_a_failure():
    with pytest.raises(AuditError, match="all rules are disabled"):
        require_enabled(rules_of([{**OWN, "expression": "kind", "enabled": False}], []).values())
    nowhere = audit(rules_of([{**OWN, "expression": "kind", "not_in_namespaces": ["*"]}], []))
    with pytest.raises(AuditError, match=r"no enabled rule applies to these objects \(1 Deployment\)"):
        require_checked(nowhere, {"Deployment": 1}, {})


@pytest.mark.parametrize(
    ("entry", "words"),
    [
        ({"names": []}, "exemptions[0].names: the list is empty"),
        ({"names": [" "]}, "exemptions[0].names: the list is empty"),
        ({"namespaces": []}, "exemptions[0].namespaces: the list is empty"),
        ({"rules": []}, "exemptions[0].rules: the list is empty"),
        ({"kinds": ["deployment"]}, "unknown kind deployment; use Deployment"),
        ({"kinds": ["Ingresses"]}, "unknown kind Ingresses; use Ingress"),
        ({"kinds": ["deploy"]}, "unknown kind deploy; use one of"),
        ({"until": "31.03.2027"}, "until: 31.03.2027 is not YYYY-MM-DD"),
        ({"until": "2027-02-30"}, "until: 2027-02-30 is not in the calendar"),
    ],
)
def test_an_exemption_that_names_nothing_is_refused(entry, words):
    with pytest.raises(AuditError) as caught:
        waivers_of([{**WAIVER, **entry}], RULES)
    assert words in str(caught.value)


def test_names_without_a_value_reach_the_module_as_an_empty_list(monkeypatch):
    monkeypatch.setattr(ApiModuleAction, "run_module", lambda _self, arguments, _variables: arguments)
    sent = ActionModule.__new__(ActionModule).run_module({"exemptions": [{**WAIVER, "names": None}]}, {})
    assert sent["exemptions"] == [{**WAIVER, "names": []}]


@pytest.mark.parametrize(
    ("entry", "namespaces", "warning"),
    [
        ({"names": ["other", " shop"]}, (), ""),
        ({"rules": ["privileged", "runs-as-root"]}, (), ""),
        ({"names": ["deleted"]}, (), "matches no finding"),
        ({"kinds": ["Database"]}, (), "matches no finding"),
        ({"names": ["deleted"], "namespaces": ["team"]}, ("team",), "matches no finding"),
        ({"namespaces": ["other"]}, ("team",), ""),
        ({"rules": ["cpu-limit-missing"]}, (), ""),
        ({"until": "2020-01-01"}, (), "ended on 2020-01-01"),
    ],
)
def test_an_exemption_without_an_effect_warns_if_this_audit_can_tell(entry, namespaces, warning):
    waivers = waivers_of([{**WAIVER, **entry}], RULES)
    done = audit(waivers=waivers)
    warnings = idle_waivers(waivers, done.used, done.checked, Scope(namespaces), NOW.date())
    assert [warning in text for text in warnings] == [True] * bool(warning)


def test_namespaces_are_split_and_stripped():
    assert scope_of(["shop", " storage-a", "a b", ""], [" b"]) == Scope(("shop", "storage-a", "a", "b"), ("b",))


@pytest.mark.parametrize(
    ("names", "words"),
    [
        (["shop", "Storage-A"], "no namespace Storage-A"),
        (["shop", "Storage-*"], r"no namespace Storage-\*"),
        (["shop", "storage"], "no namespace storage in the cluster; did you mean storage-a"),
        ([""], "the names are empty"),
    ],
)
def test_a_namespace_that_does_not_exist_is_refused(names, words):
    with pytest.raises(AuditError, match=words):
        scope_of(names).require_found({"shop", "storage-a"}, "the cluster")


def test_a_pattern_without_a_match_only_warns():
    warnings = scope_of(["sh*", "preview-*", "gone"], ["gone"]).require_found({"shop"}, "the cluster")
    assert warnings == ["namespaces: preview-* matches no namespace in the cluster."]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_baseline_from_an_editor_opens_and_is_not_rewritten(tmp_path, encoding):
    path, baseline = tmp_path / "baseline.json", {"version": 1, "findings": []}
    path.write_text(json.dumps(baseline), encoding=encoding)
    assert read_baseline(str(path)) == baseline
    assert not hold_baseline(str(path), baseline, False)
    path.write_bytes(codecs.encode('{"version": 99}', encoding))
    with pytest.raises(AuditError, match="Upgrade the collection"):
        require_replaceable(str(path))


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (
            '{"findings": [\n{"rule": "a", "kind": "b", "namespace": "", "name": "c", "parts": "d"}]}',
            "line 2: findings",
        ),
        ("[" * 1000, "levels deep"),
        ("", "must be a mapping"),
    ],
    ids=["parts", "deep", "empty"],
)
def test_a_damaged_baseline_is_refused_and_can_be_replaced(tmp_path, text, words):
    path = tmp_path / "baseline.json"
    path.write_text(text)
    with pytest.raises(PlainkubeError, match=words):
        read_baseline(str(path))
    require_replaceable(str(path))
