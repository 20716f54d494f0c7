# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts are removed, and one host grows to three. The tests follow each other on one cluster."""

from __future__ import annotations

import shutil

import pytest
import yaml
from faults_lab import Lab, is_ready, wait_for
from killed_run import KilledRun
from procedures import any_api, clients_served, cordoned, members, no_write_lost, said

REMOVE = "playbooks/remove_node.yml"


@pytest.fixture
def only(lab, tmp_path):
    """Return a function that gives the lab with only these hosts, which have all roles."""

    def with_hosts(*names):
        folder = tmp_path / "-".join(names)
        shutil.copytree(lab.inventory, folder, dirs_exist_ok=True)
        inventory = yaml.safe_load((folder / "hosts.yml").read_text())
        groups = inventory["all"]["children"]
        groups["etcd"]["hosts"] = {name: {"ansible_host": lab.nodes[name].address} for name in names}
        groups["workers"]["hosts"] = groups["ingress"]["hosts"] = {}
        (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
        return Lab(folder)

    return with_hosts


def remove(lab, host, *words, **more):
    return lab.site(*words, extra={"host": host, "confirm": lab.description.name, **more}, playbook=REMOVE)


def nodes(lab):
    return {node.metadata.name for node in any_api(lab).list_node().items}


def test_a_worker_is_removed(lab):
    assert "Without delta, no ingress controller would answer" in said(remove(lab, "delta", "--check"))
    accepted = {"plainkube_accept_risks": ["ingress"]}
    assert "Nothing stands in the way of removing delta" in said(remove(lab, "delta", "--check", **accepted))
    assert "To confirm, add the name of the cluster" in said(remove(lab, "delta", confirm="", **accepted))
    with clients_served(lab, "alpha"), no_write_lost(lab, "alpha", "worker"):
        run = remove(lab, "delta", **accepted)
    assert "delta is no longer part of the cluster" in said(run)
    assert (run.code, nodes(lab), cordoned(lab)) == (0, {"alpha", "beta", "gamma"}, {})
    assert lab.ssh("delta", "ls -d /etc/kubernetes /opt/plainkube 2>/dev/null || true") == ""


def test_a_lost_first_host_is_removed(lab, only):
    three = only("alpha", "beta", "gamma")
    with no_write_lost(lab, "beta", "lost"):
        lab.cut_power("alpha")
        api = any_api(three)
        wait_for("alpha to be NotReady", lambda: not is_ready(api, "alpha"), 180)
        assert "add -e remove_node_lost=true" in said(remove(three, "alpha"))
        run = remove(three, "alpha", remove_node_lost=True)
    assert "etcd has 2 members now" in said(run)
    assert (run.code, nodes(three), members(lab, "beta")) == (0, {"beta", "gamma"}, {"beta": True, "gamma": True})


def test_a_living_control_plane_host_is_removed_by_a_run_after_a_killed_one(lab, only):
    two = only("beta", "gamma")
    with no_write_lost(lab, "beta", "living"):
        command = two.site_command(extra={"host": "gamma", "confirm": lab.description.name}, playbook=REMOVE)
        KilledRun(command).at("before remove_node:units")
        run = remove(two, "gamma")
    assert "gamma is no longer part of the cluster" in said(run)
    assert (run.code, nodes(two), members(lab, "beta")) == (0, {"beta"}, {"beta": True})
    assert only("beta").converge().changed_themselves == set()


def test_one_host_grows_to_three(lab, only):
    three = only("beta", "delta", "gamma")
    with no_write_lost(lab, "beta", "growth"):
        run = three.site()
    said(run)
    assert (run.code, nodes(three)) == (0, {"beta", "delta", "gamma"})
    assert members(lab, "beta") == {"beta": True, "delta": True, "gamma": True}
    assert three.converge().changed_themselves == set()
