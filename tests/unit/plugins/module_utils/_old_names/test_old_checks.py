# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check types, predicates and results of earlier releases."""

from __future__ import annotations

import json
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import checks
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.predicates import PREDICATES
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names.checks import attempt_etcd_first_start
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names.results import with_old_keys
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import old_names


@pytest.mark.parametrize(
    ("answer", "ok"), [({"responses": ["pod-b"]}, True), ({"responses": ["c"]}, False), ({"errors": ["pod-b"]}, False)]
)
def test_dial_asks_a_pod_to_connect(web: Any, answer: dict[str, Any], ok: bool) -> None:
    web.files["/dial?host=192.0.2.7&port=80&request=hostname&protocol=http&tries=1"] = json.dumps(answer).encode()
    definition = {"type": "dial", "via": web.url.removeprefix("http://"), "target": "192.0.2.7:80", "contains": "pod-b"}
    checks.require_valid({"old": definition})
    result = checks.attempt(definition)
    assert result.ok is ok
    assert result.warnings[0].startswith("The check type dial is an old name")


@pytest.mark.parametrize(
    ("member", "ok"), [({"name": "a"}, True), ({"name": "a", "clientURLs": ["x"]}, False), ({"name": "b"}, False)]
)
def test_a_member_without_data_starts_only_if_it_never_ran(tmp_path: Path, member: dict[str, Any], ok: bool) -> None:
    definition = {"type": "etcd_first_start", "data_dir": str(tmp_path), "member": "a", "endpoints": ["http://etcd"]}
    checks.require_valid({"old": definition})
    assert attempt_etcd_first_start(lambda *_: (200, json.dumps({"members": [member]})), definition).ok is ok
    (tmp_path / "member/wal").mkdir(parents=True)
    assert checks.attempt(definition).ok


@pytest.mark.parametrize(("resource", "found"), [("pods/exec", ["User ann"]), ("*", ["User ann"]), ("pods/log", [])])
def test_rbac_exec_finds_who_may_run_commands(resource: str, found: list[str]) -> None:
    given = {"rules": [{"predicate": "rbac_exec", "settings": {"resources": ["pods/exec"]}}]}
    (rule,) = old_names.with_old_predicates(given)["rules"]
    granted = [{"apiGroups": [""], "resources": [resource], "verbs": ["get"]}]
    binding = {"subjects": [{"kind": "User", "name": "ann"}], "facts": {"system": False, "granted": granted}}
    assert PREDICATES[rule["predicate"]].function(binding, rule["settings"], datetime.now()) == found


def test_only_inputs_that_the_working_folder_lacks_come_from_the_playbook_s(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "plays").mkdir()
    for name in ("both", "plays/both", "plays/old"):
        (tmp_path / name).touch()
    monkeypatch.chdir(tmp_path)
    given = {"kubeconfig": "both", "baseline": "old", "tenants_file": "nowhere", "report_csv": "old"}
    assert old_names.with_old_paths(given, "plays") == {**given, "baseline": f"{tmp_path}/plays/old"}


def test_a_result_has_both_keys_or_neither() -> None:
    assert with_old_keys("etcd_migrate", {"key_count": 0}) == {"key_count": 0, "keys": 0}
    assert with_old_keys("etcd_snapshot_info", {"entries": [1]}) == {"entries": [1], "keys": [1]}
    assert with_old_keys("etcd_snapshot_info", {"sound": True}) == {"sound": True}
