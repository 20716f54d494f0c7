# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each input takes effect where the inventory sets it, or is refused. Ansible reads the inventories."""

from __future__ import annotations

import functools
import json
import re
import runpy
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.plainkube.cluster.plugins.action._validate_contract import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import placement
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import HOST_VARIABLES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import readers
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.read_inputs import ReadInputs
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults

ROOT = ROLES.parent
LOADER = DataLoader()
GROUPS = {
    "etcd": ["etcd-1"],
    "control_plane": ["control-1", "control-2"],
    "workers": ["worker-1", "worker-2"],
    "ingress": ["worker-1"],
    "edge": ["edge-1"],
    "monitoring": ["watch-1"],
}
HOSTS = sorted({host for hosts in GROUPS.values() for host in hosts})


def load(path: Path) -> Any:
    return yaml.load(path.read_bytes(), Loader=yaml.CSafeLoader) or {}


OF_ROLES = {name: role for role in role_names() for name in specification_of(role) if role != "cluster"}


def faults_of(source: Path) -> list[str]:
    """Return what the validation says about an inventory."""
    inventory = InventoryManager(LOADER, [str(source)])
    manager = VariableManager(LOADER, inventory)
    hostvars = HostVars(inventory, manager, LOADER)
    hosts = inventory.get_hosts()
    variables = manager.get_vars(host=hosts[0]) | {"hostvars": hostvars, "ansible_inventory_sources": [str(source)]}
    variables |= {"ansible_play_hosts_all": [host.name for host in hosts], "ansible_run_tags": ["all"]}
    variables |= {"ansible_skip_tags": []}
    task = SimpleNamespace(tags=[], get_play=lambda: SimpleNamespace(vars={}), get_vars=dict)
    action = ActionModule(task, SimpleNamespace(), None, LOADER, Templar(LOADER, variables))
    try:
        action._validate(variables, require_complete=False, certificates=False)
    except Faults as error:
        return re.findall(r"(?m)^- (.*)", str(error))
    return []


@pytest.fixture
def faults(tmp_path):
    def of(**variables):
        """Takes the variables of groups and of hosts, whose names have _ for -. The group site has all hosts."""
        addresses = {host: {"ansible_host": f"198.51.100.{number}"} for number, host in enumerate(HOSTS, start=11)}
        groups = {name: {"hosts": {host: addresses[host] for host in hosts}} for name, hosts in GROUPS.items()}
        groups |= {"all": {"vars": {}}, "site": {"children": dict.fromkeys(GROUPS)}}
        for name, own in variables.items():
            (groups[name].setdefault("vars", {}) if name in groups else addresses[name.replace("_", "-")]).update(own)
        (tmp_path / "hosts.json").write_text(json.dumps(groups))
        return faults_of(tmp_path / "hosts.json")

    return of


def test_an_allow_list_for_the_ingress_hosts_and_storage_for_the_workers_are_refused(faults):
    ingress = {
        "ingress_traefik_middlewares": {"office-only": {"ipAllowList": {"sourceRange": ["198.51.100.200/32"]}}},
        "ingress_traefik_every_request": ["office-only"],
        "ingress_traefik_tls_minimum_version": "1.3",
    }
    workers = {"local_storage_directory": "/data/volumes", "local_storage_reclaim_policy": "Retain"}
    found = faults(all={"plainkube_storage": True}, ingress=ingress, workers=workers)
    assert {fault.split(": ")[1] for fault in found} == {*ingress, *workers}
    assert found[-1] == (
        "worker-1, worker-2: local_storage_reclaim_policy: is not the same as on control-1, but one of the "
        "control-plane hosts reads it for the whole cluster. Set it only in group_vars/all.yml."
    )


def test_each_kind_of_misplaced_input_is_refused(faults):
    found = faults(
        all={"dns_cache_seconds": 10, "control_plane_open_files": 10000, "plainkube_monitoring": True},
        control_2={"dns_replicas": 3},
        worker_2={"network_policy_enabled": False, "network_kind": "flannel"},
        workers={
            "dns_cache_seconds": 20,
            "control_plane_open_files": 20000,
            "etcd_backup_password": "hush",
            "ingress_traefik_image": "{{ cluster_versions.traefik }}",
            "plainkube_edge_interface": "eth0",
        },
        control_plane={"kube_monitoring_retention_days": 3},
        etcd={"plainkube_node_labels": {"a": "b"}},
    )
    assert dict(fault.split(": ")[1::-1] for fault in found) == {
        "control_plane_open_files": "worker-1, worker-2",
        "dns_cache_seconds": "worker-1, worker-2",
        "dns_replicas": "control-2",
        "etcd_backup_password": "worker-1, worker-2",
        "ingress_traefik_image": "worker-1, worker-2",
        "kube_monitoring_retention_days": "control-1, control-2",
        "network_kind": "worker-2",
        "network_policy_enabled": "worker-2",
        "plainkube_edge_interface": "worker-1, worker-2",
        "plainkube_node_labels": "etcd-1",
    }
    assert "has no effect there: only etcd members read it. Set it for etcd-1 instead, or remove it." in found[3]
    assert "hush" not in str(found)


def test_ordinary_layouts_pass(faults):
    assert not faults(
        all={"dns_cache_seconds": 10, "etcd_quota_bytes": 2**30, "etcd_name": "m-{{ inventory_hostname }}"},
        site={"local_storage_directory": "/data", "etcd_data_dir": "/data/etcd", "edge_retries": 5},
        control_plane={"dns_cache_seconds": 20, "ingress_traefik_log_level": "DEBUG", "kube_metrics_state": False},
        control_2={"control_plane_apiserver_extra_arguments": {"v": 4}},
        etcd_1={"etcd_data_dir": "/fast/etcd", "etcd_quota_bytes": 2**31},
        # These are defaults, as deletion protection tells users to write them.
        workers={"local_storage_is_default": True, "dns_zones": "{{ plainkube_dns_zones }}"},
        worker_2={"node_maximum_pods": 50, "preflight_allow_swap": True, "host_hardening_skip": ["kernel"]},
        edge={"plainkube_edge_interface": "eth0", "host_firewall_client_networks": ["198.51.100.0/24"]},
        # Monitoring is off.
        ingress={"kube_monitoring_retention_days": 3},
    )


PATTERNS = ("inventories/*", "molecule/*/inventory", "tests/faults/inventories/*", "tests/released/*/inventories/*")
INVENTORIES = [path.parent for pattern in PATTERNS for path in sorted(ROOT.glob(f"{pattern}/hosts.yml"))]


@pytest.mark.parametrize("path", INVENTORIES, ids=lambda path: str(path.relative_to(ROOT)))
def test_no_inventory_of_the_project_has_a_misplaced_input(path, monkeypatch):
    # Only a playbook's process has lookups and our filters, and some labs get their groups later: ignore such faults.
    monkeypatch.setattr(ReadInputs, "is_read", lambda *_: False)
    assert [fault for fault in faults_of(path) if re.search("for the whole cluster|has no effect", fault)] == []


def test_the_settings_of_containers_can_be_given_to_single_hosts():
    names = load(ROOT / "inventories/lab/group_vars/all/overrides.yml")
    assert [name for name in names if readers.of(name).agree] == []


KINDS = {
    "etcd-1": ["etcd", "hosts"],
    "control-1": ["control_plane", "nodes", "hosts"],
    "control-2": ["control_plane", "nodes", "hosts"],
    "worker-1": ["nodes", "ingress", "hosts"],
    "edge-1": ["edge"],
    "watch-1": ["monitoring"],
}


readers_of = functools.cache(readers.of)


def is_refused(name: str, *hosts: str) -> bool:
    kinds = {host: [*own, placement.EVERY_HOST] for host, own in KINDS.items()}
    return any(placement.faults({name: dict.fromkeys(hosts, 1)}, kinds, readers_of, lambda *_: False))


def test_every_input_passes_on_all_hosts_and_on_those_that_read_it_and_nowhere_else():
    for name in [*OF_ROLES, *HOST_VARIABLES]:
        kinds = readers_of(name).kinds
        reading = [host for host, own in KINDS.items() if kinds & {*own, placement.EVERY_HOST}]
        others = KINDS.keys() - reading
        assert (bool(reading), is_refused(name, *KINDS), is_refused(name, *reading)) == (True, False, False), name
        assert is_refused(name, *others) == bool(others), name


@functools.cache
def words_in(pattern: str) -> set[str]:
    paths = [path for path in ROOT.glob(pattern) if path.is_file() and path.suffix != ".pyc"]
    return {word for path in paths for word in re.findall(r"(?<![\w.])\w+", path.read_text(encoding="utf-8"))}


def test_no_input_of_an_api_object_can_be_set_for_one_host():
    """The extra arguments are only described there, and edge hosts apply the rights for their own services."""
    named = words_in("roles/*/templates/objects/*").intersection(OF_ROLES)
    assert len(named) > 50
    assert {name for name in named if not is_refused(name, "control-2")} <= {"edge_services"}


def tasks_in(tasks: Any, once: bool = False) -> Any:
    for task in tasks or ():
        is_once = once or task.get("run_once") is True or "first_control_plane" in str(task.get("when"))
        inner = [one for key in ("block", "rescue", "always") for one in task.get(key, ())]
        yield from tasks_in(inner, is_once) if inner else [(task, is_once)]


def test_no_input_that_only_a_task_for_the_whole_cluster_reads_can_differ():
    """Take the mark per_host from such an input."""
    words: dict[bool, set[str]] = {True: set(), False: set()}
    for path in ROLES.glob("*/tasks/*.yml"):
        for task, once in tasks_in(load(path)):
            words[once].update(re.findall(r"\w+", str(task)))
    elsewhere = ("roles/*/vars/*", "roles/*/component.yml", "roles/*/templates/**/*")
    only_once = words[True].intersection(OF_ROLES).difference(words[False], *map(words_in, elsewhere))
    assert len(only_once) > 50
    assert [name for name in only_once if not readers.of(name).agree] == []


def test_every_input_is_read_by_its_role():
    """The plugins that read an input by its name have it in quotes."""
    code = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("plugins/*/**/*.py"))
    quoted = set(re.findall(r'(?<!\[)"(\w+)"(?!:)', code))
    unread = [
        name
        for name, role in OF_ROLES.items()
        if name not in quoted | words_in("playbooks/*.yml")
        and name not in words_in(f"roles/{role}/[ftv]*/**/*") | words_in(f"roles/{role}/component.yml")
        and not re.search(rf"(?<!^)\b{name}\b", (ROLES / role / "defaults/main.yml").read_text(), re.MULTILINE)
    ]
    assert not unread, " ".join(unread)


def test_the_records_are_only_searched_for_inputs_that_differ():
    hosts = [f"node-{number}" for number in range(500)]
    values = {name: {host: [name] for host in hosts} for name in list(OF_ROLES)[:50]}
    values["dns_replicas"] = dict.fromkeys(hosts[1:], 3)
    asked = []
    kinds = {host: ["control_plane" if host == hosts[0] else "nodes"] for host in hosts}
    [fault] = placement.faults(values, kinds, lambda name: asked.append(name) or readers.of(name), lambda *_: False)
    assert (asked, fault.host.endswith(" and 494 more")) == (["dns_replicas"], True)


DIRECTORIES = [name for name, role in OF_ROLES.items() if "directory" in str(specification_of(role)[name]["syntax"])]
USING_ALL = {"plainkube_storage": True, "plainkube_metrics": True}


@pytest.mark.parametrize("name", DIRECTORIES)
@pytest.mark.parametrize(
    ("path", "words"), [("/var/lib/kubelet/x", "overlaps with /var/lib/kubelet"), ("/srv/../home", "without . and ..")]
)
def test_a_directory_in_a_senseless_place_is_refused(faults, name, path, words):
    assert [fault for fault in faults(all={**USING_ALL, name: path}) if f" {name}: " in fault and words in fault]


def test_a_repository_is_a_directory_like_the_others(faults):
    [fault] = faults(all={"plainkube_backup_repository": "/home/me/b", "plainkube_backup_password": "x" * 12})
    assert fault.startswith('etcd-1: plainkube_backup_repository: "/home/me/b" is in /home')


def test_all_directories_can_be_elsewhere(faults):
    assert not faults(all=runpy.run_path(str(ROOT / "tests/faults/elsewhere.py"))["variables"]())
