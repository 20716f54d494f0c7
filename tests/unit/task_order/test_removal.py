# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""remove_node.yml, with the stages of the real plan."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import host_removal
from simulation.frame import Simulation
from simulation.lifecycle_world import Removal
from task_order.controller import FAILED, SILENT
from task_order.inventories import validation

PEER_URLS = ["https://a.example.org:2380"]
# The calls that carry out the stages for a. It is the first host, so the tasks for "any etcd host" must avoid it.
STAGES = {
    "drain a": "drain a",
    "uncordon a": "uncordon a",
    "role:control_plane/_members b": "revoke",
    "etcd_member:absent b": "member",
    "units a": "kubelet",
    "delete_nodes": "node",
    "role:reset a": "reset",
    "site b": "others",
}


def remove(play, faults=None, lost=False, components=(), volumes=None):
    host = host_removal.HostToRemove("a", not lost, lost, True, not lost, {"name": "a"})
    plan = {
        "lines": [],
        "stages": host_removal.stages(host),
        "members": [PEER_URLS],
        "outcome": host_removal.outcome([host], []),
    }
    answers = {"removal_plan": plan, "claim": {"claim": "this run"}, "reset:inspect": SILENT if lost else {}}
    answers["validate_contract"] = validation("abc", leaving="a")
    answers["find_components"] = {"components": {name: {} for name in components}}
    if volumes:
        answers |= {"etcd_info": {"quorum": {"reached": True}}, "volume_plans:removal": volumes}
        answers |= {"volume_work:fill": {"ready": 1, "lines": []}, "volume_work:keep_former": {"lines": []}}
    return play("remove_node", "abc", answers, faults, fails=bool(faults), host="a", confirm="lab")


def stages(calls):
    return [stage for call in calls for pattern, stage in STAGES.items() if call.matches(pattern)]


def simulated(lost=False, failure=""):
    world = Removal("a", lost)
    world.fails_once = failure
    Simulation(world).whole("remove")
    return world.noted


def test_a_host_leaves_etcd_and_the_api_before_its_data_is_deleted(play):
    run = remove(play)
    calls = run.calls
    calls.require_order(
        "removal_plan", "claim", "interruption:before", "drain", "interruption:after", "etcd_member:absent"
    )
    calls.require_order("etcd_member:absent", "role:reset", "site")
    # A kubelet that runs would register again.
    calls.require_order("drain", "units", "delete_nodes", "role:reset")
    assert calls.values("units", "items") == [[{"name": "kubelet.service", "state": "stopped"}]]
    assert calls.values("etcd_member:absent", "peer_urls") == [PEER_URLS]
    assert calls.values("etcd_member:absent", "claim") == ["this run"]
    assert (calls.values("delete_nodes", "names"), calls.values("delete_nodes", "lost")) == ([["a"]], [False])
    assert calls.values("role:reset", "reset_remove_state") == [False]
    assert (calls.hosts("role:reset"), calls.hosts("site")) == ("a", "bc")
    assert "no longer part of the cluster" in run.last_message
    assert stages(calls) == simulated()


def test_a_lost_host_is_removed_without_its_help(play):
    calls = remove(play, lost=True).calls
    assert stages(calls) == simulated(lost=True) == ["revoke", "member", "node", "others"]
    assert calls.hosts("role:control_plane/_members") == "bc"


def test_volumes_move_before_the_drain_and_a_failed_move_ends_the_removal(play):
    volumes = {"groups": [{"work": "move", "source": "a", "to": "c", "formers": ["a"]}]}
    steps = ["volume_work:serve a", "volume_work:fill c", "volume_work:stop_serving a"]
    remove(play, volumes=volumes).calls.require_order(*steps, "volume_work:keep_former a", "drain")
    calls = remove(play, {"volume_work:fill": FAILED}, volumes=volumes).calls
    assert (calls.steps(*steps), stages(calls)) == (steps, [])


def test_volumes_are_restored_or_discarded_when_the_lost_node_is_gone(play):
    volumes = {"groups": [{"work": "restore", "to": "c", "formers": []}], "discarded": ["shop/cache"]}
    calls = remove(play, lost=True, volumes=volumes).calls
    calls.require_order("volume_plans:removal b", "delete_nodes", "volume_work:fill c", "volume_plans:discard", "site")


def test_two_lost_hosts_are_removed_together(play):
    plan = {"lines": [], "stages": ["member", "node", "others"], "members": [["of a"], ["of b"]], "outcome": ""}
    answers = {"removal_plan": plan, "claim": {"claim": "this run"}, "reset:inspect": SILENT}
    answers["validate_contract"] = validation("abcw", leaving="a,b")
    calls = play("remove_node", "abcw", answers, host="a,b", confirm="lab").calls
    assert calls.values("etcd_member:absent c", "peer_urls") == plan["members"]
    assert (calls.values("delete_nodes", "names"), calls.values("delete_nodes", "lost")) == ([["a", "b"]], [True])
    assert (calls.hosts("role:reset"), calls.hosts("site")) == ("", "cw")


def test_an_edge_host_hands_over_its_addresses_before_its_reset(play):
    host = host_removal.HostToRemove("e", True, False, False, False, {}, is_edge=True)
    plan = {"lines": [], "stages": host_removal.stages(host), "members": [], "outcome": ""}
    answers = {"removal_plan": plan, "validate_contract": validation("awef", leaving="e")}
    calls = play("remove_node", "awef", answers, host="e", confirm="lab").calls
    calls.require_order("interruption:serves f", "removal_plan", "services:hand_over e", "role:reset e")


def test_a_host_that_stays_in_etcd_keeps_its_data_and_is_uncordoned(play):
    run = remove(play, {"etcd_member:absent": FAILED})
    assert stages(run.afterwards) == ["uncordon a"]
    assert stages(run.calls) == simulated(failure="member")


@pytest.mark.parametrize("step", ["drain a", "interruption:after", "delete_nodes", ""])
def test_a_node_gets_its_shared_addresses_back_unless_it_has_left(play, step):
    run = remove(play, {step: FAILED} if step else None, components=["shared-addresses"])
    steps = ["addresses:move_away a", "drain a", "uncordon a", "addresses:come_back a"]
    assert run.calls.steps(*steps) == (steps if step else steps[:-1])
