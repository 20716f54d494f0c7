# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With every option on, an ordinary slip in the inventory is refused, or changes nothing."""

from __future__ import annotations

import json

import pytest
import yaml
from faults_lab import CHECKOUT, environment, program, run_command
from procedures import said

RECORD = "/var/lib/plainkube/cluster.json"


@pytest.fixture
def edited(lab):
    """Return the scenario's variables and groups, to be changed by a test."""
    return yaml.safe_load((lab.inventory / "hosts.yml").read_text())["all"]


@pytest.fixture
def run(lab, edited, tmp_path):
    """Return a function that runs site.yml with the changed inventory."""

    def site(*words):
        # Its files are named relative to the inventory.
        del edited["vars"]["plainkube_applications"]
        (tmp_path / "hosts.yml").write_text(json.dumps({"all": edited}))
        (tmp_path / "group_vars").symlink_to(lab.inventory / "group_vars")
        command = [program("ansible-playbook"), "-i", str(tmp_path), *words, str(CHECKOUT / "site.yml")]
        return run_command(command, CHECKOUT, environment())

    return site


def refusal(run):
    assert (run.code != 0, run.changed) == (True, set()), run.output[-3000:]
    return said(run)


def test_the_etcd_and_control_plane_hosts_have_a_record_without_secrets(lab):
    texts = lab.each(["store", "alpha", "beta"], f"cat {RECORD} 2>/dev/null || true")
    assert (texts["alpha"], texts["beta"]) == (texts["store"], "")
    assert sorted(json.loads(texts["alpha"])["hosts"]) == ["alpha", "beta", "front", "store", "watch"]
    assert "only-for-this-lab" not in texts["alpha"]


def test_a_renamed_worker_is_refused(edited, run):
    groups = edited["children"]
    groups["workers"]["hosts"] = groups["ingress"]["hosts"] = {"gamma": groups["workers"]["hosts"]["beta"]}
    assert "gamma: the host at 10.89.80.13 is the node beta" in refusal(run())


def test_missing_edge_and_monitoring_hosts_change_nothing_on_the_others(edited, run):
    del edited["children"]["edge"], edited["children"]["monitoring"]["hosts"]
    dry = run("--check", "--diff")
    assert (dry.code, dry.changed) == (0, set()), dry.output[-6000:]
    assert "front, watch: in the cluster, but not in the inventory" in said(dry)


def test_forgotten_variables_are_refused(edited, run):
    names = ["plainkube_storage", "plainkube_api_address", "plainkube_backup_repository", "plainkube_log_server"]
    for name in names:
        del edited["vars"][name]
    words = refusal(run())
    assert [name for name in names if f"{name} is no longer set" not in words] == []


def test_a_copy_with_other_hosts_does_not_get_the_keys_of_the_running_cluster(edited, run):
    edited["children"] = dict.fromkeys(("etcd", "control_plane", "workers"), edited["children"]["strangers"])
    edited["vars"] = {name: edited["vars"][name] for name in ("lab_name", "plainkube_applications")}
    assert "that is running at 10.89.80.12" in refusal(run())


def test_an_empty_etcd_host_does_not_found_a_cluster_under_the_nodes(edited, run):
    edited["children"]["etcd"] = edited["children"]["strangers"]
    assert "these nodes have joined it: alpha, beta" in refusal(run("-e", "preflight_try_network=false"))
