# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Survey answers and credential values, passed to ansible-playbook in an extra vars file as AWX does."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from awx_extravars import extravars

pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"


def run(folder: Path, answers: dict[str, Any], *arguments: str) -> tuple[dict[str, Any], str]:
    """Check the contract; return the plainkube_* variables that a role then sees, and Ansible's output."""
    names = [name for name in answers if "_" in name]
    seen = "{{ dict(names | zip(names | map('extract', vars))) | to_json }}"
    tasks = [
        {
            "name": "Check",
            "ansible.builtin.import_role": {"name": "plainkube.cluster.cluster", "rolespec_validate": False},
        },
        {"name": "Say", "ansible.builtin.copy": {"content": seen, "dest": str(folder / "seen"), "mode": "0600"}},
    ]
    play = [{"name": "Check", "hosts": "all", "gather_facts": False, "vars": {"names": names}, "tasks": tasks}]
    (folder / "play.yml").write_text(yaml.safe_dump(play), encoding="utf-8")
    groups = {name: {"hosts": {"localhost": {}}} for name in ("etcd", "control_plane", "workers")}
    shared = {"ansible_connection": "local", "plainkube_address": "192.0.2.11", "plainkube_pod_mtu": 1400}
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": {"vars": shared, "children": groups}}), encoding="utf-8")
    (folder / "extravars").write_text(extravars(answers), encoding="utf-8")
    command = [PLAYBOOK, "-i", folder / "hosts.yml", folder / "play.yml", "-e", f"@{folder}/extravars", *arguments]
    ended = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    seen_file = folder / "seen"
    return json.loads(seen_file.read_text()) if seen_file.exists() else {}, ended.stdout + ended.stderr


def test_roles_see_answers_in_the_types_that_they_want(tmp_path: Path) -> None:
    answers = {
        "plainkube_backup_repository": "/srv/backups",
        "plainkube_backup_password": "01234567012345670",
        "plainkube_cluster_name": "1234",
        "plainkube_network_policy": "false",
        "plainkube_certificate_days": "90",
        "plainkube_api_names": "api.example.org\n192.0.2.10\n",
        "verify_workload": "false",
        "etcd_quota_bytes": "4294967296",
    }
    seen, said = run(tmp_path, answers)
    assert seen == {
        **answers,
        "plainkube_network_policy": False,
        "plainkube_certificate_days": 90,
        "plainkube_api_names": ["api.example.org", "192.0.2.10"],
        "verify_workload": False,
        "etcd_quota_bytes": 4294967296,
    }, said


def test_an_empty_answer_leaves_the_inventory_s_value_and_the_default(tmp_path: Path) -> None:
    seen, said = run(
        tmp_path, dict.fromkeys(("plainkube_pod_mtu", "plainkube_backup_repository", "plainkube_zone"), "")
    )
    assert seen == {"plainkube_pod_mtu": 1400, "plainkube_backup_repository": "", "plainkube_zone": ""}, said


def test_what_does_not_fit_is_named(tmp_path: Path) -> None:
    seen, said = run(tmp_path, {"plainkube_pod_mtu": "long", "plainkube_node_dns": "perhaps"})
    assert seen == {}
    assert 'localhost: plainkube_pod_mtu: "long" is not a whole number' in said
    assert 'localhost: plainkube_node_dns: "perhaps" is not a boolean (true or false)' in said


def test_without_the_callback_a_changed_secret_and_an_empty_answer_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("ANSIBLE_CALLBACKS_ENABLED", "plainkube.cluster.summary")
    password = "01234567012345670"
    seen, said = run(tmp_path, {"plainkube_backup_password": password, "plainkube_zone": ""})
    assert seen == {}
    assert "plainkube_backup_password: must be text in quotes. As a number it may have lost digits" in said
    assert "plainkube_zone: null is not text. Remove it to use the default." in said
    assert password not in said
    assert str(int(password, 8)) not in said


@pytest.mark.parametrize("included", [False, True])
def test_answers_for_other_roles_stay_as_they_are(tmp_path: Path, included: bool) -> None:
    """An included file may use the collection."""
    tasks: list[Any] = [{"ansible.builtin.debug": {"msg": "seen {{ verify_workload is boolean }}"}}]
    if included:
        (tmp_path / "tasks.yml").write_text(json.dumps(tasks))
        tasks = [{"block": [{"ansible.builtin.include_tasks": "tasks.yml"}]}]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    command = [PLAYBOOK, "-i", "host,", tmp_path / "play.yml", "-e", "verify_workload=false"]
    ended = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert f"seen {included}" in ended.stdout, ended.stdout + ended.stderr
