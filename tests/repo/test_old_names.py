# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of earlier releases keep working. Each gives one warning with its successor.

test_templates.py shows for each renamed variable that its value has its effect.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names import variables

ROOT = Path(__file__).resolve().parents[2]
ROLES = {"audit", "dns_cache", "node_base", "tenancy"}
LOCAL = ("-i", "localhost,", "-c", "local", "-e", f"ansible_python_interpreter={sys.executable}")
CONTRACT = {"import_role": {"name": "plainkube.cluster.cluster", "tasks_from": "contract"}}
# Newer releases have other versions.
COMPONENTS = ("etcd", "kubernetes", "containerd", "runc", "cni-plugins", "crictl", "coredns", "flannel", "kube-router")
VERSIONS = {name: name for name in COMPONENTS}
VALIDATE = "playbooks/included/validate_inventory.yml"


def run(*arguments: Any, code: int = 0, **extra: Any) -> tuple[str, list[str]]:
    """Run ansible-playbook, and return its output and its warnings about old names."""
    command = [str(Path(sys.executable).with_name("ansible-playbook")), *map(str, arguments), "-e", json.dumps(extra)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    warnings = [" ".join(text.split()) for text in done.stderr.split("[WARNING]:")]
    assert not re.search("deprecat|will be removed", done.stderr, flags=re.IGNORECASE)
    return " ".join(done.stdout.split()), [text for text in warnings if "keeps working" in text]


def named(warnings: list[str]) -> list[str]:
    return sorted(text.partition(" is an old name")[0] for text in warnings)


def playbook(folder: Path, *plays: dict[str, Any]) -> Path:
    (folder / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, **one} for one in plays]))
    return folder / "play.yml"


def test_every_old_playbook_warns_and_imports_the_new_one() -> None:
    paths = list(ROOT.glob("playbooks/*-*.yml"))
    assert len(paths) == 13
    for path in paths:
        warning, work = yaml.safe_load(path.read_text(encoding="utf-8"))
        new = path.name.replace("-", "_")
        assert (warning["vars"]["__cluster_new_playbook"], work["ansible.builtin.import_playbook"]) == (new, new)
        assert path.with_name(new).is_file()


def test_an_old_job_runs_with_its_playbook_and_variables(tmp_path: Path) -> None:
    arguments = ("-i", "inventories/ha", "--limit", "workers", "playbooks/audit-workloads.yml")
    # As a survey of AWX gives them: as text, and empty if there is no answer.
    answers = {"audit_kubeconfig": f"{tmp_path}/old.conf", "audit_write_baseline": "false", "audit_fail_on": ""}
    said, warnings = run(*arguments, code=2, **answers)
    assert f"kubeconfig {tmp_path}/old.conf: the file does not exist" in said
    assert named(warnings) == ["audit_kubeconfig", "audit_write_baseline", "playbooks/audit-workloads.yml"]
    assert warnings[0].endswith("Its successor is playbooks/audit_workloads.yml.")


def test_an_old_job_names_the_member_to_replace_as_before() -> None:
    arguments = ("-i", "inventories/ha", "playbooks/replace-etcd-member.yml")
    said, warnings = run(*arguments, code=2, etcd_restore_member="nobody")
    assert "This rebuilds the etcd member of nobody" in said
    assert named(warnings) == ["etcd_restore_member", "playbooks/replace-etcd-member.yml"]


def test_old_roles_run_their_successors_with_their_parameters(tmp_path: Path) -> None:
    assert {path.name for path in ROOT.glob("roles/*")} - set(role_names()) == ROLES
    # Only here, and not in the working folder.
    (tmp_path / "tenants.yml").write_text("profiles: {}")
    roles = [
        {"role": "plainkube.cluster.audit", "audit_kubeconfig": f"{tmp_path}/old.conf"},
        {"role": "plainkube.cluster.tenancy", "tenancy_file": "tenants.yml"},
        {"role": "plainkube.cluster.node_base", "node_base_certificate_days": 77},
    ]
    plays = [{"roles": [role], "ignore_errors": True} for role in roles]
    passed_on = {"tasks": [{"debug": {"msg": "{{ node_base_certificate_days }} days"}}]}
    said, warnings = run(*LOCAL, playbook(tmp_path, *plays, passed_on))
    assert f"kubeconfig {tmp_path}/old.conf: the file does not exist" in said
    assert "has one fault" in said
    assert "77 days" in said
    (path,) = (text for text in warnings if text.startswith("tenants_file"))
    assert f"{tmp_path}/tenants.yml next to the playbook is used" in path
    warnings.remove(path)
    roles_named = ["The role audit", "The role node_base", "The role tenancy"]
    assert named(warnings) == [*roles_named, "audit_kubeconfig", "tenancy_file"]


def test_ansible_doc_describes_every_role_also_under_an_old_name() -> None:
    command = [str(Path(sys.executable).with_name("ansible-doc")), "-t", "role", "-l", "--json", "plainkube.cluster"]
    listed = json.loads(subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout)
    described = {name.rpartition(".")[2] for name, role in listed.items() if any(role["entry_points"].values())}
    assert described == {*role_names(), *ROLES}


def test_old_roles_and_entries_of_hosts_lead_to_today_s_tasks(tmp_path: Path) -> None:
    calls = [("dns_cache", "main"), ("node", "labels"), ("etcd_restore", "member")]
    tasks = [{"import_role": {"name": f"plainkube.cluster.{role}", "tasks_from": entry}} for role, entry in calls]
    said, _warnings = run("-i", "inventories/ha", "--list-tasks", playbook(tmp_path, {"tasks": tasks}))
    for task in ("node_dns : Run the node-local DNS cache", "node : Label the nodes", "etcd : Promote the member"):
        assert task in said


def test_an_old_input_that_would_lead_to_another_cluster_stops_the_role(tmp_path: Path) -> None:
    inputs = [{"tenancy_kubeconfig": "/one", "quota_kubeconfig": "/other"}, {"tenancy_kubeconfig": "{{ misspelt }}"}]
    role = {"import_role": {"name": "plainkube.cluster.quota"}}
    tasks = [{"block": [role], "rescue": [{"debug": {"msg": "stopped"}}], "vars": given} for given in inputs]
    said, _warnings = run(*LOCAL, playbook(tmp_path, {"tasks": tasks}), plainkube_tenants={"profiles": {}})
    assert "tenancy_kubeconfig: differs from its successor quota_kubeconfig" in said
    assert "'misspelt' is undefined" in said
    assert "quotas and policies" not in said


def test_the_validation_warns_once_about_each_old_variable_that_the_cluster_reads() -> None:
    old = {"plainkube_dns_cache": False, "dns_cache_entries": 5, "api_proxy_port": 6443, "etcd_restore_member": "a"}
    others = {"audit_rules": "of auditd", "dns_cache_seconds": 5, "control_plane_vip": "192.0.2.9"}
    _said, warnings = run("-i", "inventories/ha", VALIDATE, **old, **others)
    assert named(warnings) == sorted(old)


def test_the_validation_refuses_wrong_values_of_old_variables() -> None:
    wrong = {"dns_cache_entries": "many", "api_proxy_port": 7443, "plainkube_dns_cache": False}
    said, _warnings = run("-i", "inventories/ha", VALIDATE, code=2, plainkube_node_dns=True, **wrong)
    assert "The inventory has 3 errors" in said
    assert 'dns_cache_entries: "many" is not a whole number' in said
    assert "api_proxy_port: differs from its successor plainkube_api_port" in said
    assert "plainkube_dns_cache: differs from its successor plainkube_node_dns" in said


@pytest.fixture(scope="module")
def expected() -> dict[str, Any]:
    """Return expressions, each with the value that release 0.3.0 gave it with its inventory ha."""
    found: dict[str, Any] = json.loads((ROOT / "tests/released/503e27b5/expressions.json").read_text(encoding="utf-8"))
    return found


def test_derived_variables_and_filters_have_their_old_values(expected: dict[str, Any], tmp_path: Path) -> None:
    derived = {*variables.table()["derived"], *variables.table()["converted"]}
    assert derived <= expected.keys()
    values = "[" + ", ".join(expected) + "]"
    write = {"copy": {"content": f"{{{{ {values} | to_json }}}}", "dest": f"{tmp_path}/values"}, "run_once": True}
    play = playbook(tmp_path, {"hosts": "control_plane", "tasks": [CONTRACT, write]})
    inventory = ("-i", "tests/released/503e27b5/inventories/ha")
    _said, warnings = run(*inventory, *LOCAL[2:], play, ansible_become=False, cluster_versions=VERSIONS)
    found = dict(zip(expected, json.loads((tmp_path / "values").read_text()), strict=True))
    # Instances have gained keys.
    instances = zip(found["cluster_ingress_instances"], expected["cluster_ingress_instances"], strict=True)
    found["cluster_ingress_instances"] = [{key: now[key] for key in then} for now, then in instances]
    assert found == expected
    filters = {f"The filter {name}" for name in re.findall(r"plainkube\.cluster\.\w+", values)}
    assert len(filters) == 7
    assert named(warnings) == sorted(derived | filters)


def test_a_variable_of_the_user_is_stronger_than_an_old_derived_one(tmp_path: Path) -> None:
    play = {"vars": {"cluster_network": "of ceph"}, "tasks": [CONTRACT, {"debug": {"var": "cluster_network"}}]}
    said, warnings = run(*LOCAL, playbook(tmp_path, play))
    assert "cluster_network: of ceph" in said
    assert warnings == []


def test_old_options_of_modules_work(tmp_path: Path) -> None:
    network = {"kind": "bridge", "backend": "vxlan", "pod_cidr": "10.244.0.0/16", "node_cidr_size": 24}
    host = {
        **{"etcd": False, "control_plane": False, "worker": False, "address": "127.0.0.1"},
        **{"minimum_memory_mib": 1, "minimum_disk_mib": {}, "minimum_kernel": "5.13"},
        "network": {**network, "overhead": 0, "mtu": 0},
        "dns_cache_address": "169.254.20.77",
    }
    rule = {"id": "own", "title": "T", "severity": "low", "kinds": ["RoleBinding"], "why": "W", "fix": "F"}
    rule |= {"leaves_alone": "L", "predicate": "rbac_exec", "settings": {"resources": ["pods/exec"]}}
    kubeconfig = {"kubeconfig": f"{tmp_path}/old.conf"}
    calls = {
        "preflight_facts": {"host": host},
        "etcd_restore": {"state": "known", "data_dir": f"{tmp_path}/etcd"},
        "artifacts": {"items": [], "root": f"{tmp_path}/root", "source": "upstream"},
        "verify_network_policy": {**kubeconfig, "image": "agnhost"},
    }
    tasks: list[Any] = [{f"plainkube.cluster.{name}": given, "register": name} for name, given in calls.items()]
    tasks += [{"plainkube.cluster.workload_audit": {**kubeconfig, "rules": [rule]}, "ignore_errors": True}]
    facts = [
        "preflight_facts.facts.asked.node_dns_address == '169.254.20.77'",
        "etcd_restore.kept_revision == 0 and etcd_restore.token == '' and not etcd_restore.has_data",
        "artifacts['items'] == []",
        "verify_network_policy.ways == []",
    ]
    play = playbook(tmp_path, {"tasks": [CONTRACT, *tasks, {"assert": {"that": facts}}]})
    said, warnings = run(*LOCAL, "--check", play)
    assert "old.conf: the file does not exist" in said
    assert named(warnings) == [
        "The module verify_network_policy",
        "The option host.dns_cache_address of preflight_facts",
        "The predicate rbac_exec",
        "The state known of etcd_restore",
    ]


@pytest.mark.parametrize("name", ["tenants.schema.json", "audit-rules.schema.json"])
def test_the_old_place_of_a_schema_leads_to_it(name: str) -> None:
    target = (ROOT / "data" / json.loads((ROOT / "data" / name).read_text(encoding="utf-8"))["$ref"]).resolve()
    assert target == ROOT / "plugins/data" / name
    assert target.is_file()
