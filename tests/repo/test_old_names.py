# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A removed name fails before any change, and the failure names its successor."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import narrowing
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.old_names import successors

ROOT = Path(__file__).resolve().parents[2]
VALIDATE = "playbooks/included/validate_inventory.yml"
ROUTING = yaml.safe_load((ROOT / "meta/runtime.yml").read_bytes())["plugin_routing"]


def run(*arguments: Any, passes: bool = False) -> str:
    command = [str(Path(sys.executable).with_name("ansible-playbook")), *map(str, arguments)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode == 0) == passes, done.stdout + done.stderr
    return " ".join((done.stdout + done.stderr).split())


def inventory_with(folder: Path, everywhere: dict[str, Any], **on_last_host: Any) -> Path:
    inventory = Path(shutil.copytree(ROOT / "inventories/ha", folder / "inventory"))
    last = max(yaml.safe_load((inventory / "hosts.yml").read_bytes())["all"]["children"]["workers"]["hosts"])
    (inventory / "old.yml").write_text(json.dumps({"all": {"vars": everywhere, "hosts": {last: on_last_host}}}))
    return inventory


def play(folder: Path, **content: Any) -> list[Any]:
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, **content}]))
    return ["-i", "localhost,", "-c", "local", folder / "play.yml"]


def test_each_successor_exists_and_no_removed_name_does() -> None:
    assert set(successors().values()) - {""} <= narrowing.inputs().keys()
    assert successors().keys() & narrowing.inputs().keys() == set()
    files = [ROOT / f"plugins/{kind}/{name}.py" for kind, names in ROUTING.items() for name in names]
    assert [path for path in files if path.exists()] == []


def test_the_validation_refuses_each_removed_variable_once(tmp_path: Path) -> None:
    everywhere = dict.fromkeys(successors().keys() - {"dns_cache_entries", "api_proxy_port"}, "{{ undefined }}")
    inventory = inventory_with(tmp_path, everywhere, dns_cache_entries=5)
    said = run("-i", inventory, VALIDATE, "-e", "api_proxy_port=6443")
    assert f"The inventory has {len(successors())} errors; nothing was changed" in said
    for old, new in successors().items():
        assert f"{old}: this variable was removed. {f'Rename it to {new}.' if new else 'Remove it.'}" in said


def test_other_software_may_have_a_variable_with_such_a_name(tmp_path: Path) -> None:
    inventory = inventory_with(tmp_path, {"audit_rules": "of auditd", "plainkube_foreign_variables": ["audit_*"]})
    assert "audit_rules" not in run("-i", inventory, VALIDATE, passes=True)


def test_a_role_that_runs_without_the_validation_refuses_them_too(tmp_path: Path) -> None:
    said = run(*play(tmp_path, roles=["plainkube.cluster.quota"], vars={"tenancy_kubeconfig": "/other"}))
    assert "tenancy_kubeconfig: this variable was removed. Rename it to quota_kubeconfig." in said
    assert "Apply quotas" not in said


def test_so_does_a_role_of_hosts_that_runs_alone(tmp_path: Path) -> None:
    *_hosts, playbook = play(tmp_path, hosts="workers", roles=["plainkube.cluster.node_dns"], connection="local")
    inventory = inventory_with(tmp_path, {"dns_cache_entries": 5})
    assert "Rename it to node_dns_entries." in run("-i", inventory, playbook, "--check", "-e", "ansible_become=false")


def test_a_removed_module_names_its_successor(tmp_path: Path) -> None:
    said = run(*play(tmp_path, tasks=[{"plainkube.cluster.verify_network_policy": {}}]))
    assert "Use the role plainkube.cluster.verify" in said


def test_a_removed_filter_names_its_successor(tmp_path: Path) -> None:
    said = run(*play(tmp_path, tasks=[{"debug": {"msg": "{{ groups | plainkube.cluster.topology }}"}}]))
    assert "Use cluster_facts.topology" in said
