# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""restore_etcd.yml, with the real decisions, and with the real modules on the hosts of the simulation."""

from __future__ import annotations

import pytest
from rotating_state import State
from simulation.frame import Simulation
from simulation.restore_machine import LIVE
from simulation.restore_world import FILE, OLD, SNAPSHOT, Cluster, simulate_cluster
from task_order.controller import FAILED, SILENT

FOLDER = "/var/lib/etcd-restore/plainkube-restore"


class Restore:
    """A run of the playbook. Files move between the disks of the world and that of the controller."""

    def __init__(self, play, world, workers="", faults=None, **more):
        self.world, self.controller = world, {str(FILE.resolve()): SNAPSHOT}
        answers = {
            "etcd_restore_info": lambda call: world.machines[call.host].look(**self.options(call)),
            "etcd_restore:salvaged": self.salvage,
            "etcd_restore:*": lambda call: world.machines[call.host].take(**self.options(call)),
            "copy": lambda call: self.move(call, self.controller, world.machines[call.host].disk),
            "fetch": lambda call: self.move(call, world.machines[call.host].disk, self.controller),
            "find": lambda call: {"files": [{"path": path.rpartition("/")[0]} for path in [*self.controller][1:]]},
            "key_facts:census": {"counts": {}},
        }
        with pytest.MonkeyPatch.context() as patch:
            simulate_cluster(patch)
            self.run = play("restore_etcd", "".join(world.hosts) + workers, answers, faults, confirm="lab", **more)
        self.calls = self.run.calls

    def options(self, call):
        """Return the task's arguments without the units that the simulation lacks."""
        given, known = call.arguments, self.world.machines[call.host].units
        units = {key: sorted(known.intersection(given[key])) for key in ("units", "writers") if key in given}
        # With these, the modules would read connections and files of this machine.
        return {**given, **units, "peer_port": 0}

    def move(self, call, source, target):
        target[call.arguments["dest"]] = source[call.arguments["src"]]
        return {}

    def salvage(self, call):
        disk = self.world.machines[call.host].disk
        disk[call.arguments["snapshot"]] = disk[LIVE]
        return {}


@pytest.fixture(scope="module")
def whole(play, tmp_path_factory):
    """The restore of a file, in a cluster whose keys were rotated."""
    state = State(tmp_path_factory.mktemp("restore") / "state").converge().rotate()
    wish = {
        "etcd_restore_snapshot": str(FILE),
        "etcd_restore_lost_nodes": ["gone"],
        "plainkube_accept_risks": ["no_manifest"],
    }
    return Restore(play, Cluster("a", "a"), "ij", plainkube_state_dir=str(state.path), **wish)


def test_the_simulation_takes_the_same_steps(whole, monkeypatch):
    simulate_cluster(monkeypatch)
    Simulation(world := Cluster("a", "a")).whole("file")
    assert whole.world.noted == world.noted


def test_the_cluster_runs_with_the_data_of_the_snapshot(whole):
    assert whole.world.short_of_goal("file") == whole.world.lost() == []


def test_the_snapshot_is_private_and_is_removed_afterwards(whole):
    whole.calls.require_order("file:directory", "copy", "etcd_restore:finished", "file:absent")
    assert whole.calls.values("file:directory", "mode") + whole.calls.values("copy", "mode") == ["0700", "0600"]
    assert whole.calls.values("file:absent", "path") == [FOLDER]


def test_api_servers_have_retired_keys_until_the_secrets_are_rewritten(whole):
    whole.calls.require_order("restored_keys:prove", "etcd_restore:staged", "etcd_restore:stopped")
    keys = ("key_facts:census", "rotation_step:needed", "role:control_plane/_encryption")
    whole.calls.after("etcd_restore:finished").before("units").require_order(*keys)
    whole.calls.after("units").after("rotation_step:rewrite").require_order(*keys, "rotation_step:tidy")


def test_the_control_plane_is_ready_before_lost_nodes_are_deleted(whole):
    waits = whole.calls.before("delete_nodes").values("units", "items")
    ready = [check for items in waits for item in items for check in item["ready"]]
    assert ready == ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    assert whole.calls.values("delete_nodes", "names") == [["gone"]]
    # A kubelet that returns would register again.
    whole.calls.require_order("etcd_restore:finished", "role:control_plane/_members", "delete_nodes")


def test_ingress_hosts_are_held_from_before_the_api_starts_until_their_turn(whole):
    assert whole.calls.hosts("restored_ingress:hold") == whole.calls.hosts("restored_ingress:resume") == "ij"
    order = ("restored_ingress:hold", "etcd_restore:started", "units", "restored_ingress:resume", "delete_nodes")
    whole.calls.after("etcd_restore:checked").require_order(*order)


def test_the_services_have_their_permissions_before_restored_pods_start(whole):
    whole.calls.require_order("etcd_restore:finished", "role:control_plane/_rights", "restored_ingress:resume")
    assert whole.calls.hosts("role:control_plane/_rights") == "a"


def test_permissions_that_were_refused_are_applied_after_the_pods_have_started(play):
    wish = {"etcd_restore_snapshot": str(FILE), "plainkube_accept_risks": ["no_manifest"]}
    faults = dict.fromkeys(("grants:end_all", "role:control_plane/_rights"), FAILED)
    refused = Restore(play, Cluster("a", "a"), "ij", faults, **wish)
    refused.calls.after("restored_ingress:resume").require_order("grants:end_all", "role:control_plane/_rights")
    assert refused.calls.before("restored_ingress:resume").hosts("role:control_plane/_rights") == "a"
    assert refused.calls.after("restored_ingress:resume").hosts("role:control_plane/_rights") == "a"


def test_every_node_forgets_its_cache_before_a_new_smoke_test(whole):
    whole.calls.require_order("units", "systemd_service:restarted", "role:verify")
    for host in "aij":
        restarted = whole.calls.values(f"systemd_service:restarted {host}", "name")
        assert {"kubelet.service", "kube-proxy.service"} <= set(restarted)
    assert whole.calls.values("role:verify", "verify_maximum_age_hours") == [0, 0, 0]


def test_nothing_stops_and_no_copy_stays_if_a_member_s_data_does_not_reach_every_host(play, tmp_path):
    wish = {"etcd_restore_from_member": "b", "etcd_restore_controller_folder": str(tmp_path)}
    failed = Restore(play, Cluster("ab", "a"), faults={"copy a": SILENT}, fails=True, **wish)
    failed.calls.require_order("etcd_restore:salvaged b", "fetch b", "copy", "etcd_restore:staged", "file:absent")
    assert not failed.calls.only("etcd_restore:stopped", "etcd_restore:swapped", "units", "systemd_service:*")
    assert "b" in failed.calls.hosts("etcd_restore:rolled_back")
    assert [member.live for member in failed.world.members] == [OLD, OLD]
    assert "Nothing was stopped or changed" in failed.run.output
    assert failed.world.copies() == list(failed.world.unwell()) == []
    assert failed.calls.hosts("file:absent ?") == "ab"
    (fetched,) = failed.calls.values("file:directory localhost", "path")
    assert failed.calls.values("file:absent localhost", "path") == [fetched]
