# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the records make of the phases, and which hosts and roles a run skips."""

from __future__ import annotations

import re
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.plainkube.cluster.plugins.lookup._phase import EVERY_HOST, NO_HOST, LookupModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, records
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import finding_work, phase_work
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.phases import (
    partial_run_faults,
    phases,
    rotated,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.records import variables_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.tags import PHASES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import base_action, found_work
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import ActionBase, BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rendering import Renderer

HAS_KEYS = re.compile(r"^  certificates:|_compute', 'keys'|cluster\.state_file|/pki/", re.MULTILINE)
WORKER = ["and_edge", "hosts", "nodes", "workers"]
NODE = ["container_runtime", "api_proxy", "node_dns", "node", "kube_proxy", "network", "kube_router"]


class Host:
    """Stands in for the comparison with a host."""

    def __init__(self, changed=(), pending=(), unfinished=(), broken=()):
        self.changed, self.pending, self.unfinished, self.broken = changed, pending, unfinished, broken

    def compare_all(self, names, _task, _only):
        if {*names} & {*self.broken}:
            raise PlainkubeError("a template fails")
        change = SimpleNamespace(changed={*names} & {*self.changed}, pending={*names} & {*self.pending})
        return [SimpleNamespace(change=change, facts={"unfinished": self.unfinished})]


def worker(found=(), **variables):
    """Return the renderer of a task on a complete worker. found: the optional components that it has."""
    there = {name: {"files": ["/a"], "runs": True} for name in found}
    known = {
        "inventory_hostname": "w",
        "ansible_check_mode": False,
        "cluster_kinds": WORKER,
        "cluster_facts": {"runs_kube_router": True, "enforces_policies": True, "topology": {"ingress": []}},
        "cluster_preflight": {"_active": []},
        "__cluster_inspected": {"_is_new_node": False, "_components": there},
        "__cluster_routers": [],
        "__cluster_pool_is_on_nodes": False,
        "__container_runtime_images_missing": [],
        **dict.fromkeys(("__host_lacks_something", "__node_is_locked_out"), False),
    }
    return Renderer(Templar(DataLoader()), {**variables_of(["cluster"]), **known, **variables})


def busy(host, task):
    return {part.role: part.reason for part in finding_work.parts_of_host(host, task) if part.reason}


@pytest.fixture(autouse=True)
def own_run(tmp_path, monkeypatch):
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))


def test_every_component_with_files_is_applied_once_and_every_hook_exists():
    applied = [name for phase in phases().values() for name in phase.components]
    assert sorted(applied) == sorted(
        name for name in records() if {"files", "units"} & {*records()[name]} and name != "drill"
    )
    files = {hook.file.replace("/", "/tasks/") for phase in phases().values() for hook in phase.hooks}
    assert [file for file in files if not (ROLES / f"{file}.yml").is_file()] == []


def test_site_yml_has_a_play_with_a_tag_for_each_phase_in_their_order():
    text = (ROLES.parent / "playbooks/site.yml").read_text()
    plays = [play for play in yaml.safe_load(text) if "__cluster_phase" in play.get("vars", {})]
    assert [play["vars"]["__cluster_phase"] for play in plays] == list(phases())
    assert [play.get("tags") or play["tasks"][-1]["tags"] for play in plays] == list(phases())
    assert set(re.findall(r"tags: (\w+)", text)) == set(PHASES)


@pytest.mark.parametrize(
    "order",
    [
        # A new host's services need the firewalls of the others, and the firewall needs its packages and its guard.
        ["host/missing", "hosts", "host_hardening/main", "host_firewall/main", "container_runtime/_ahead"],
        ["etcd/prepare", "etcd/_member", "etcd/_started", "control_plane", "control_plane/_rights", "nodes"],
        ["kube_applications/_early", "dns/main", "network/await", "ingress_traefik/main"],
        # Addresses only move to what serves, and nodes give a pool up before edge hosts take it.
        ["ingress_nginx/main", "shared_addresses/main", "edge/main", "load_balancer/main"],
        ["etcd_backup/prepare", "services", "kube_monitoring/main"],
    ],
)
def test_what_depends_on_other_hosts_comes_after_them(order):
    steps = []
    for phase in phases().values():
        steps += [hook.file for hook in phase.hooks if hook.side == "before"] + [phase.name]
        steps += [hook.file for hook in phase.hooks if hook.side == "after"]
    last = {step: at for at, step in enumerate(steps)}
    assert sorted(order, key=last.__getitem__) == order


def test_every_role_with_keys_is_rotated_unless_its_option_is_off():
    with_keys = {path.parent.name for path in ROLES.glob("*/component.yml") if HAS_KEYS.search(path.read_text())}
    for record in ROLES.glob("*/component.yml"):
        files = [*record.parent.glob("vars/*.yml"), *record.parent.rglob("*.j2")]
        with_keys |= {record.parent.name for path in files if "_compute', 'keys'" in path.read_text()}
    assert set().union(*rotated(records()).values()) >= with_keys | {*NODE}
    assert rotated(["metrics-proxy", "log-shipping"])["services"] == [*rotated([])["services"], "kube_metrics"]


def test_a_converged_worker_skips_everything_that_it_has():
    parts = list(finding_work.parts_of_host(Host(), worker()))
    assert [(part.role, part.reason) for part in parts] == [(role, "") for role in ("host", "host_firewall", *NODE)]


@pytest.mark.parametrize(
    "host",
    [
        Host(changed=["pod-routes"]),
        Host(pending=["kube-proxy"]),
        Host(unfinished=["pod-routes and kube-proxy"]),
        Host(broken=["kube-proxy"]),
    ],
)
def test_a_role_with_a_difference_runs_and_so_do_all_after_it(host):
    assert list(busy(host, worker())) == NODE[4:]


def test_a_hook_whose_condition_holds_makes_only_its_role_run():
    assert busy(Host(), worker(__node_is_locked_out=True)) == {"node": "it runs node/bootstrap_again"}


def test_a_component_that_was_turned_off_is_a_difference_unless_its_phase_keeps_it():
    assert busy(Host(), worker(["log-shipping"])) == {"log_shipping": "log-shipping was turned off"}
    task = worker(["kube-proxy"], plainkube_kube_proxy=False)
    assert "kube-proxy" not in phase_work.Work("nodes", task).arguments()["name"]


def test_the_task_of_a_phase_leaves_out_idle_roles_and_what_a_task_file_applies():
    found_work.keep("w", [], [f"nodes/{role}" for role in NODE if role != "node"])
    assert phase_work.Work("nodes", worker(), skips_idle=True).arguments()["name"] == ["kubelet"]
    assert phase_work.Work("nodes", worker()).arguments()["name"][0] == "containerd"
    assert "firewall" in phase_work.Work("hosts", worker()).components()
    assert "firewall" not in phase_work.Work("hosts", worker()).arguments()["name"]


def test_a_host_that_an_action_has_changed_enters_its_later_phases(monkeypatch):
    class Changing(BaseAction):
        def answer(self, task_vars):
            return {"changed": True}

    def hosts(phase):
        variables = {"groups": {EVERY_HOST: [*"abw"]}, "__cluster_phase": phase}
        return LookupModule(templar=Templar(DataLoader())).run(["hosts"], variables)[0]

    monkeypatch.setattr(ActionBase, "run", lambda *_arguments: {})
    monkeypatch.setattr(base_action, "end_with_playbook", lambda: None)
    for host in "abw":
        parts = ["nodes/node", *(["etcd/etcd"] if host != "w" else [])]
        found_work.keep(host, parts, [*parts, found_work.HEALTH])
    assert (hosts("nodes"), hosts("etcd"), found_work.is_healthy("a")) == ([NO_HOST], [NO_HOST], True)
    found_work.note_step("nodes", is_idle=True)
    assert not found_work.may_run("nodes")
    object.__new__(Changing).run(task_vars={"inventory_hostname": "b"})
    assert (found_work.may_run("nodes"), found_work.may_run("traffic")) == (True, False)
    assert (hosts("nodes"), hosts("etcd"), hosts("traffic")) == (["b"], ["a", "b"], [NO_HOST])
    assert not found_work.is_healthy("a")


@pytest.mark.parametrize(
    ("skipped", "found", "words"),
    [
        (["verify", "applications"], {"_is_new": True}, ""),
        (["services"], {"_is_new": True}, "w: a new host needs every phase"),
        # Two keepalived that the firewall keeps apart would both take the address.
        (["hosts"], {"_states": {"shared-addresses": "wanted"}}, "shared-addresses is not installed yet"),
        (["services"], {"_states": {"shared-addresses": "wanted"}}, ""),
        (["hosts", "traffic"], {"_states": {"shared-addresses": "wanted"}}, ""),
        (["hosts"], {"_states": {"shared-addresses": "wanted"}, "_components": {"shared-addresses": {}}}, ""),
    ],
)
def test_what_is_new_needs_the_phases_before_it(skipped, found, words):
    faults = list(partial_run_faults(skipped, {"w": {"_components": {}, **found}}))
    assert [fault[: len(words)] for fault in faults] == ([words] if words else [])
