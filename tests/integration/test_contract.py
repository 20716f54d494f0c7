# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An invalid inventory fails site.yml with one message that lists every error, before any host is contacted."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"


class Site:
    """Runs site.yml with a fake ssh executable that only records that it was called."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.mark = folder / "contacted"
        self.ssh = folder / "ssh"
        self.ssh.write_text(f"#!/bin/sh\ntouch {self.mark}\nexit 255\n", encoding="utf-8")
        self.ssh.chmod(0o755)

    def play(self, playbook: str, groups: dict[str, Any], shared: dict[str, Any], *arguments: str) -> str:
        """Return the output of ansible-playbook, which must fail because no host is reachable."""
        inventory = self.folder / "inventory"
        (inventory / "group_vars").mkdir(parents=True, exist_ok=True)
        variables = {
            "ansible_ssh_executable": str(self.ssh),
            "plainkube_state_dir": str(self.folder / "state"),
            **shared,
        }
        (inventory / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups}}), encoding="utf-8")
        (inventory / "group_vars" / "all.yml").write_text(yaml.safe_dump(variables), encoding="utf-8")
        command = [str(PLAYBOOK), "-i", str(inventory), f"playbooks/{playbook}.yml", *arguments]
        answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
        said = answer.stdout + answer.stderr
        assert answer.returncode != 0, said
        return said

    def run(self, groups: dict[str, Any], shared: dict[str, Any], *arguments: str) -> str:
        """Return the output of ansible-playbook, which must fail without contacting any host."""
        said = self.play("site", groups, shared, *arguments)
        assert not self.mark.exists(), said
        assert not (self.folder / "state").exists(), said
        return said


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path)


def hosts(*numbers: int, **variables: Any) -> dict[str, Any]:
    return {"hosts": {f"node-{number}": {"ansible_host": f"192.0.2.{number}", **variables} for number in numbers}}


def faults_in(said: str) -> list[str]:
    """Return the errors listed in the message, which Ansible prints twice: as an error and as the task result."""
    assert said.count("nothing was changed.") == 2, said
    message = said.split("nothing was changed.\n", 1)[1]
    return [line[2:] for line in message.split("Origin:", 1)[0].splitlines() if line.startswith("- ")]


@pytest.mark.parametrize("arguments", [(), ("--check", "--diff")])
def test_everything_wrong_is_said_at_once(site: Site, arguments: tuple[str, ...]) -> None:
    groups = {
        "etcd": hosts(11, 12),
        "control_plane": {
            "hosts": {
                "node-11": {"plainkube_zone": "{{ nowhere.to_be_found }}"},
                "Node_13": {"ansible_host": "192.0.2.12"},
            }
        },
        "workers": {"hosts": {}},
    }
    shared = {
        "plainkube_pod_cidr": "10.96.0.0/12",
        "plainkube_api_port": "https",
        "plainkube_kubernetes_version": "1.20.0",
        "plainkube_pod_network": "10.0.0.0/8",
    }
    faults = faults_in(site.run(groups, shared, *arguments))
    beginnings = [
        "node-11: plainkube_zone: refers to nowhere, which is not defined",
        "inventory: plainkube_pod_network: unknown variable",
        'inventory: plainkube_api_port: "https" is not a whole number',
        'inventory: plainkube_workers_group: group "workers" is empty',
        'Node_13: inventory_hostname: "Node_13" is not a valid node name',
        "Node_13, node-12: plainkube_address: 192.0.2.12 is set on 2 hosts",
        "inventory: plainkube_service_cidr: 10.96.0.0/16 overlaps plainkube_pod_cidr 10.96.0.0/12",
        "inventory: plainkube_kubernetes_version",
    ]
    for beginning in beginnings:
        assert [fault for fault in faults if fault.startswith(beginning)], (beginning, faults)
    assert len(faults) == len(beginnings), faults


@pytest.mark.long
def test_awx_shows_each_fault_on_a_line_of_its_own(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    """AWX 24.6.1 prints results as JSON, whatever ansible.cfg says."""
    monkeypatch.setenv("ANSIBLE_CALLBACK_RESULT_FORMAT", "json")
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    said = site.run(groups, {"plainkube_api_port": "https", "plainkube_network": "token-ring"})
    lines = [line.strip(" ,") for line in said.splitlines()]
    faults = faults_in(said)
    assert len(faults) == 2
    assert [fault for fault in faults if json.dumps(fault) not in lines] == [], said
    assert "\\n" not in said


@pytest.mark.long
def test_a_version_outside_the_matrix_is_said(site: Site) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    (fault,) = faults_in(site.run(groups, {"plainkube_versions": {"etcd": "3.1.0"}}))
    assert "etcd 3.1.0 is not compatible with Kubernetes" in fault


@pytest.mark.long
def test_an_old_patch_release_is_added_by_its_checksums(site: Site) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    shared = {"plainkube_kubernetes_version": "1.37.0"}
    wrong, unknown = faults_in(site.run(groups, {**shared, "plainkube_artifact_checksums": {"kublet": {}}}))
    assert wrong.startswith("inventory: plainkube_artifact_checksums: artifact 'kublet' is not one of")
    assert "needs its checksums (plainkube_artifact_checksums)" in unknown
    given = {"kubelet": {"1.37.0": {"amd64": "a" * 64}}}
    assert "nothing was changed" not in site.play("site", groups, {**shared, "plainkube_artifact_checksums": given})
    assert site.mark.exists()


def test_everything_wrong_with_an_ingress_and_an_edge_is_said_at_once(site: Site) -> None:
    authority = x509.make_authority("a", "a", timedelta(days=1), 0, None, datetime.now(UTC))
    certificate, key = site.folder / "shop.pem", site.folder / "shop.key"
    certificate.write_text(x509.certificate_pem([authority.certificate]), encoding="utf-8")
    key.write_bytes(x509.key_pem(x509.new_key()))
    old_certificate, old_key = site.folder / "old.pem", site.folder / "old.key"
    past = x509.make_authority("a", "a", timedelta(days=1), 0, None, datetime.now(UTC) - timedelta(days=2))
    old_certificate.write_text(x509.certificate_pem([past.certificate]), encoding="utf-8")
    old_key.write_bytes(x509.key_pem(past.key))
    services = [
        {
            "name": name,
            "kind": "http",
            "port": 443,
            "certificates": [{"certificate": str(old_certificate), "key": path}],
        }
        for name, path in (("web", "none"), ("shop", str(old_key)))
    ]
    groups = {
        **{name: hosts(11) for name in ("etcd", "control_plane")},
        "workers": hosts(11, 12),
        "ingress": hosts(12),
        "edge": {**hosts(20, 21), "vars": {"plainkube_edge_services": services}},
    }
    shared = {
        "plainkube_pod_mtu": 65536,
        "plainkube_ingress_default_class": "publik",
        "plainkube_ingress_instances": [
            {"name": "public", "certificate": str(certificate), "certificate_key": str(key)},
            {"name": "inside", "hosts": ["node-11"]},
            {"name": "shop", "class": "public", "https_port": 8443, "ping_port": 10250},
        ],
    }
    faults = faults_in(site.run(groups, shared))
    instances = "inventory: plainkube_ingress_instances"
    shown = "inventory: plainkube_edge_services"
    beginnings = [
        "inventory: plainkube_pod_mtu: 65536 is neither 0 nor",
        f"{instances}[1].hosts: not in the ingress group: node-11",
        f"{instances}[2].ping_port: 10250 is already used by kubelet",
        f'{instances}[2].class: "public" is already the class of instance public',
        f"{instances}[2]: port 80 on node-12 is already used by instance public",
        f'{instances}: plainkube_ingress_default_class "publik" is not the class of an instance (inside, public)',
        f"{instances}[0].certificate_key: {key} is not the key of certificate a in {certificate}",
        f"{shown}: services web and shop both listen on port 443",
        f"{shown}[0].certificates[0].key: none cannot be used: the file does not exist",
        f"{shown}[0].certificates[0].certificate: a in {old_certificate} expired",
        f"{shown}[1].certificates[0].certificate: a in {old_certificate} expired",
    ]
    for beginning in beginnings:
        assert [fault for fault in faults if fault.startswith(beginning)], (beginning, faults)
    assert len(faults) == len(beginnings), faults


@pytest.mark.long
def test_an_old_certificate_keeps_nobody_from_looking_at_a_cluster(site: Site) -> None:
    groups = {**{name: hosts(11) for name in ("etcd", "control_plane", "workers")}, "edge": hosts(20)}
    pairs = [{"certificate": "none", "key": "none"}]
    backends = {"backends": "inventory_control_plane"}
    services = [{"name": "web", "kind": "http", "port": 80, "certificates": pairs, **backends}]
    shared = {"plainkube_edge_services": services}
    site.play("verify_cluster", groups, shared)
    assert site.mark.exists()


@pytest.mark.long
def test_a_host_that_does_not_exist_cannot_be_explained(site: Site) -> None:
    groups = {**{group: hosts(11) for group in ("etcd", "control_plane", "workers")}, "edge": hosts(20)}
    said = " ".join(site.play("explain_host", groups, {}, "-e", "host=nowhere").split())
    assert 'Host "nowhere" is not in this cluster. Use one of node-11, node-20' in said
    assert not site.mark.exists()
    # An empty survey answer.
    site.play("explain_host", groups, {}, "-e", "host=")
    assert site.mark.exists()


@pytest.mark.long
def test_variables_from_the_command_line_count(site: Site) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    faults = faults_in(site.run(groups, {}, "-e", '{"plainkube_api_port": 80}'))
    assert [fault.split(":")[1].strip() for fault in faults] == ["plainkube_api_port"]
    assert "Did you mean plainkube_api_port?" in " ".join(site.run(groups, {}, "-e", "plainkube_apiport=6443").split())


@pytest.mark.long
def test_a_number_in_quotes_is_named_and_a_boolean_is_understood(site: Site) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    faults = faults_in(site.run(groups, {"plainkube_pod_mtu": "1400", "verify_workload": "false"}))
    assert [fault.split(". ")[:2] for fault in faults] == [
        ['node-11: plainkube_pod_mtu: "1400" is text, not a whole number', "Write 1400 without quotes"],
    ]


@pytest.mark.long
def test_the_advice_for_an_ini_inventory_works_and_a_changed_number_is_found(tmp_path: Path) -> None:
    host = """a ansible_host=192.0.2.1 plainkube_dns_servers='["192.0.2.53"]' plainkube_zone="'1.10'" """
    shared = 'plainkube_node_dns=False\nplainkube_api_names=["a.example.org", "b.example.org"]\n'
    (tmp_path / "hosts").write_text(f"[etcd]\n{host}\n[control_plane]\na\n[workers]\na\n[all:vars]\n{shared}")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text("etcd_backup_calendar: 0 * * * *\nedge_router_password: 0123456\n")
    command = [str(PLAYBOOK), "-i", str(tmp_path / "hosts"), "playbooks/included/validate_inventory.yml"]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    said = answer.stdout + answer.stderr
    password, calendar = faults_in(said)
    assert password.endswith("group_vars/all.yml, line 2). Put it in quotes.")
    assert "is not a schedule" in calendar
    assert "123456" not in said
    assert str(0o123456) not in said


def test_inputs_of_roles_are_checked_before_any_of_them_runs(site: Site) -> None:
    groups = {
        "etcd": hosts(11),
        "control_plane": hosts(11),
        "workers": hosts(11, node_maximum_pods="{{ 100 + 10 }}", etcd_snapshot_dir="{{ etcd_data_dir }}-copies"),
    }
    shared = {"kube_proxy_mode": "ipvs", "node_maximum_pods": "many", "control_plane_apiserver_extra_flags": {}}
    faults = faults_in(site.run(groups, shared, "-e", "verify_workload=never"))
    assert faults == [
        'node-11: kube_proxy_mode: "ipvs" is not one of nftables, iptables. Choose one of them.',
        'node-11: verify_workload: "never" is not a boolean (true or false). Write true or false.',
    ]


@pytest.mark.parametrize(("limit", "sound"), [("node-11,node-12,node-13", True), ("node-11,node-12", False)])
@pytest.mark.long
def test_a_member_of_a_quorum_can_be_demanded(tmp_path: Path, limit: str, sound: bool) -> None:
    groups = {"etcd": hosts(11, 12, 13), "control_plane": hosts(11), "workers": hosts(11, 14)}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups}}), encoding="utf-8")
    task = {"name": "Check", "run_once": True, "plainkube.cluster._validate_contract": {"require_complete": True}}
    play = [{"name": "Check", "hosts": "all", "gather_facts": False, "tasks": [task]}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(play), encoding="utf-8")
    command = [str(PLAYBOOK), "-i", str(tmp_path / "hosts.yml"), str(tmp_path / "play.yml"), "--limit", limit]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (answer.returncode == 0) == sound, answer.stdout + answer.stderr
    assert sound or "inventory: --limit: the run leaves out node-13" in answer.stdout + answer.stderr


def test_later_plays_and_standalone_roles_get_the_same_facts(tmp_path: Path) -> None:
    groups = {
        "etcd": hosts(11),
        "control_plane": hosts(11),
        "workers": hosts(12, plainkube_zone="a", plainkube_address="192.0.2.112"),
        "ingress": hosts(12),
        "edge": {**hosts(20), "vars": {"plainkube_edge_services": [{"name": "api", "kind": "api"}]}},
    }
    inventory = {"all": {"vars": {"plainkube_api_names": ["192.0.2.20"]}, "children": groups}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory), encoding="utf-8")
    role = {"name": "plainkube.cluster.cluster"}
    # Only the registered result of the validation has a message.
    same = [
        "cluster_facts.msg is defined",
        "cluster_facts == cluster_facts | combine(lookup('plainkube.cluster.facts'))",
    ]
    compare = [
        {"ansible.builtin.import_role": {**role, "tasks_from": "contract"}},
        {"ansible.builtin.assert": {"that": same, "success_msg": "Same on {{ inventory_hostname }}"}},
    ]
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.import_role": role}]},
        {"hosts": "cluster_nodes", "gather_facts": False, "tasks": compare},
    ]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
    command = [str(PLAYBOOK), "-i", str(tmp_path / "hosts.yml"), str(tmp_path / "play.yml")]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "Same on node-12" in answer.stdout


@pytest.mark.parametrize(
    ("options", "left_out"), [((), ()), (("--check", "--limit", "all:!node-11:!node-13"), ("node-11", "node-13"))]
)
@pytest.mark.long
def test_plays_run_on_the_hosts_of_their_group(
    tmp_path: Path, options: tuple[str, ...], left_out: tuple[str, ...]
) -> None:
    groups = {
        "etcd": hosts(12),
        "control_plane": hosts(12, 11),
        "workers": hosts(13, 14),
        "edge": hosts(10),
        "others": hosts(9),
    }
    expected = {
        "hosts": ["node-11", "node-12", "node-13", "node-14"],
        "and_edge": ["node-10", "node-11", "node-12", "node-13", "node-14"],
        "etcd": ["node-12"],
        "control_plane": ["node-11", "node-12"],
        "nodes": ["node-11", "node-12", "node-13", "node-14"],
        "edge": ["node-10"],
        "first_control_plane": ["node-11"],
    }
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups}}), encoding="utf-8")
    role = {"name": "Validate", "ansible.builtin.import_role": {"name": "plainkube.cluster.cluster"}}
    plays = [{"name": "Validate", "hosts": "all", "gather_facts": False, "tasks": [role]}]
    for kind in expected:
        show = {"name": "Show", "ansible.builtin.debug": {"msg": f"{kind} has {{{{ inventory_hostname }}}}"}}
        plays.append({"name": kind, "hosts": f"cluster_{kind}", "gather_facts": False, "tasks": [show]})
    (tmp_path / "play.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
    command = [str(PLAYBOOK), "-i", str(tmp_path / "hosts.yml"), str(tmp_path / "play.yml"), *options]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    found = {kind: sorted(re.findall(rf"\b{kind} has (\S+)", answer.stdout)) for kind in expected}
    assert found == {kind: [name for name in names if name not in left_out] for kind, names in expected.items()}
    assert "changed=1" not in answer.stdout


@pytest.mark.parametrize(
    ("services", "names", "server"),
    [
        ([{"name": "api", "kind": "api"}], ["192.0.2.20"], "https://192.0.2.11:6443"),
        ([{"name": "web", "kind": "http", "port": 80}], ["api.example.org"], "https://api.example.org:6443"),
        ([], [], "https://192.0.2.11:6443"),
    ],
)
@pytest.mark.long
def test_runs_ask_the_api_where_it_is_before_there_is_an_edge(
    tmp_path: Path, services: list[Any], names: list[str], server: str
) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers")}
    edge = {**hosts(20), "vars": {"plainkube_edge_services": services}}
    inventory = {"all": {"vars": {"plainkube_api_names": names}, "children": {**groups, "edge": edge}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory), encoding="utf-8")
    tasks = [
        {
            "name": "Know",
            "ansible.builtin.import_role": {"name": "plainkube.cluster.cluster", "tasks_from": "contract"},
        },
        {"name": "Read", "ansible.builtin.include_vars": str(ROOT / "roles/authorities/defaults/main.yml")},
        {"name": "Say", "ansible.builtin.debug": {"var": "authorities_admin_server"}},
    ]
    play = [{"name": "Say", "hosts": "control_plane", "gather_facts": False, "tasks": tasks}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(play), encoding="utf-8")
    command = [str(PLAYBOOK), "-i", str(tmp_path / "hosts.yml"), str(tmp_path / "play.yml")]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert f"authorities_admin_server: {server}\n" in answer.stdout, answer.stdout + answer.stderr


def test_a_value_that_is_nested_too_deeply_is_not_blamed_on_a_template(site: Site) -> None:
    (site.folder / "deep.yml").write_text(f"node_extra_config: {'{a: ' * 300}1{'}' * 300}")
    groups = {"etcd": hosts(11), "control_plane": hosts(11), "workers": hosts(11)}
    [fault] = faults_in(site.run(groups, {}, "-e", f"@{site.folder / 'deep.yml'}"))
    assert "node_extra_config: refers to itself, or is nested too deeply" in fault


def test_an_input_of_a_role_that_cannot_be_rendered_is_named(site):
    groups = {"etcd": hosts(11), "control_plane": hosts(11), "workers": hosts(11)}
    receivers = [{"name": "chat", "slack_configs": [{"title": "{{ .CommonLabels.alertname }}"}]}]
    [fault] = faults_in(site.run(groups, {"kube_monitoring_receivers": receivers}))
    assert "kube_monitoring_receivers: is not a valid template" in fault
    assert "!unsafe" in fault

    (site.folder / "inventory/group_vars/workers.yml").write_text(
        "edge_router_password: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3030\n"
    )
    shared = {"node_maximum_pods": "{{ our_pods }}", "node_system_reserved": "{{ node_kube_reserved }}"}
    said = site.play("verify_cluster", groups, shared)
    assert "node_maximum_pods refers to our_pods" in said
    assert "edge_router_password cannot be decrypted" in said
    assert "node_system_reserved" not in said


def test_an_allow_list_that_the_ingress_would_not_get_is_refused(site: Site) -> None:
    ingress = {**hosts(21), "vars": {"ingress_traefik_every_request": ["office-only"]}}
    control_plane = {**hosts(11), "vars": {"dns_cache_seconds": 20}}
    groups = {"etcd": hosts(11), "control_plane": control_plane, "workers": hosts(21), "ingress": ingress}
    middlewares = {"office-only": {"ipAllowList": {"sourceRange": ["198.51.100.0/24"]}}}
    [fault] = faults_in(site.run(groups, {"dns_cache_seconds": 10, "ingress_traefik_middlewares": middlewares}))
    assert fault.startswith("node-21: ingress_traefik_every_request: is not the same as on node-11")


def test_braces_for_helm_are_one_error_whose_advice_works(site: Site) -> None:
    groups = {"etcd": hosts(11), "control_plane": hosts(11), "workers": hosts(21)}
    text = (
        "plainkube_applications:\n"
        "  - {name: a, namespace: a, chart: 'oci://charts.example.org/a', version: 1.0.0, values: {host: %s}}\n"
    )
    more = site.folder / "more.yml"
    more.write_text(text % "'{{ .Release.Name }}-web'")
    [fault] = faults_in(site.run(groups, {}, "-e", f"@{more}"))
    assert fault.startswith("inventory: plainkube_applications[0].values.host: is not a valid template.")
    assert "write !unsafe before that text" in fault
    more.write_text(text % "!unsafe '{{ .Release.Name }}-web'")
    assert "The inventory has" not in site.play("verify_cluster", groups, {}, "-e", f"@{more}")
    assert site.mark.exists()


UNRENDERED = """
kube_monitoring_receivers: [{name: a, pagerduty_configs: [{routing_key: !vault "$ANSIBLE_VAULT;1.1;AES256\\n3030"}]}]
kube_monitoring_routes: [{receiver: a}]
node_extra_arguments: {a: "{{ misspelt }}"}
dns_image: "{{ lookup('file', '/no/such/file') }}"
etcd_snapshot_dir: "{{ etcd_backup_folder }}/{{ cluster_facts.dns_service_ip }}"
log_shipping_ca: "{{ option_is_off }}"
drill_target: "{{ other_playbook }}"
plainkube_foreign_variables: [drill_target]
"""


def test_what_this_run_cannot_render_stops_it(site: Site) -> None:
    groups = {"etcd": hosts(11), "control_plane": hosts(11), "workers": hosts(11), "monitoring": hosts(40)}
    (site.folder / "more.yml").write_text(UNRENDERED)
    shared = {"plainkube_monitoring": "true", "plainkube_storage": "yes", "plainkube_firewall": "on"}
    shared |= {"local_storage_directory": "/data/", "etcd_data_dir": "/data/etcd"}
    ports = {"host_firewall_ports": [{"port": 1, "from": ["edge", "monitoring"]}]}
    said = site.run(groups, {**shared, **ports}, "-e", f"@{site.folder}/more.yml")
    assert sorted(" ".join(fault.split()[:5]) for fault in faults_in(said)) == [
        "node-11: dns_image: cannot be rendered",
        'node-11: local_storage_directory: "/data/" overlaps with',
        "node-11: node_extra_arguments: refers to misspelt,",
        "node-40: kube_monitoring_receivers: cannot be decrypted.",
    ]
    assert "drill_target refers to other_playbook" in said
    assert set(re.findall(r"admits nobody from (\w+)", said)) == {"edge"}


@pytest.mark.long
def test_a_closed_vault_does_not_stop_a_playbook_that_does_not_need_it(site: Site) -> None:
    groups = {name: hosts(11) for name in ("etcd", "control_plane", "workers", "monitoring")}
    (site.folder / "more.yml").write_text(UNRENDERED)
    said = site.play("restore_etcd", groups, {"plainkube_monitoring": True}, "-e", f"@{site.folder}/more.yml")
    assert "kube_monitoring_receivers cannot be decrypted" in said
    assert site.mark.exists(), said
