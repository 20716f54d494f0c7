# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""upgrade_cluster.yml, with the stages of the real plan."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import upgrade
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.releases import Release, minor
from simulation.frame import Simulation
from simulation.lifecycle_world import KNOWN, NEW, OLD, Upgrade
from task_order.controller import FAILED, SILENT

CHANGES = ("role:control_plane", "drain", "phase:nodes", "uncordon")
FINALIZED = {"a": Release(NEW, "", NEW), **dict.fromkeys("wxy", Release(node=OLD))}


def run_upgrade(play, releases, faults=None, roll_back=False, batch_size=1, **variables):
    def as_variable(stage):
        return {**stage._asdict(), "release": stage.release._asdict()}

    hosts = {name: upgrade.NodeRelease(release) for name, release in releases.items()}
    plan = upgrade.plan(upgrade.Request(NEW, roll_back=roll_back), hosts, KNOWN)
    answer = {
        "lines": [],
        "stages": {name: as_variable(stage) for name, stage in plan.stages.items()},
        "back": as_variable(upgrade.back_to(plan.former, [name for name in hosts if releases[name].control_plane])),
        "nodes": plan.nodes,
        "drained": plan.nodes,
        "moving": plan.nodes,
        "interrupted": [],
        "patch": plan.target if plan.is_patch else "",
        "ends": not plan.later,
        "batch_sizes": [batch_size],
        "target": plan.target,
        "snapshot": "",
        "snapshots": "/srv/snapshots/upgrade",
        "outcome": upgrade.outcome(plan, []),
    }
    answers = {"upgrade_plan": answer}
    return play("upgrade_cluster", "".join(hosts), answers, faults, fails=bool(faults), **variables)


def changes(calls):
    """Return the steps that change a host, each with the versions that the host gets."""
    return [
        " ".join(filter(None, [repr(call), *Release(**call.arguments.get("__cluster_release", {}))]))
        for call in calls.only(*CHANGES)
    ]


def simulated(world, command="nodes", failure=""):
    world.noted, world.fails_once = [], failure
    Simulation(world).whole(command)
    return world.noted


def paused_after(stage):
    simulated(world := Upgrade(), stage)
    return world


@pytest.fixture(scope="module")
def whole(play):
    return run_upgrade(play, Upgrade().releases())


def test_the_simulation_takes_the_same_steps(whole):
    assert changes(whole.calls) == simulated(Upgrade())


def test_claims_and_a_verified_snapshot_come_before_any_change(whole):
    start = whole.calls.before("role:control_plane")
    start.require_order("role:preflight", "upgrade_plan", "claim", "etcd_snapshot")
    assert start.hosts("claim") == "abcw"
    assert start.values("etcd_snapshot", "verify") == ["restore"]
    assert start.values("etcd_snapshot", "dest") == ["/srv/snapshots/upgrade"]


def test_all_nodes_fetch_the_new_programs_before_the_first_turn(whole):
    fetching = whole.calls.before("role:control_plane").only("packages:fetch_ahead")
    versions = {call.host: {item["name"]: item["version"] for item in call.arguments["artifacts"]} for call in fetching}
    assert {host: own["kubelet"] for host, own in versions.items()} == dict.fromkeys("abcw", NEW)
    assert versions["a"]["kube-apiserver"] == NEW


def test_a_control_plane_host_stays_healthy_before_the_next_one_restarts(whole):
    for turn in whole.calls.before("drain").split("role:control_plane"):
        assert turn[0].host in turn.hosts("soak")


def test_the_way_back_stays_open_until_soak_and_smoke_test_have_passed(whole):
    trial = whole.calls.before("role:verify")
    assert changes(trial) == [f"role:control_plane {host} {NEW} {minor(OLD)}" for host in "abc"]
    watched = trial.after("role:control_plane").only("soak")
    assert [call.host for call in watched if call.arguments["seconds"] == 300] == list("abc")
    assert whole.calls.only("role:verify")[0].arguments["verify_maximum_age_hours"] == 0


def test_each_node_is_drained_upgraded_checked_and_uncordoned_before_the_next(whole):
    assert whole.calls.after("role:control_plane").hosts("drain") == "wabc"
    for turn in whole.calls.split("drain"):
        turn.only(f"* {turn[0].host}").require_order("drain", "phase:nodes", "soak", "uncordon")
        assert turn.values("phase:nodes", "__cluster_phase_roles") == [["node", "kube_proxy"]]


def test_each_node_is_asked_for_before_its_drain_and_is_back_before_the_next(whole):
    steps = ["interruption:before", "drain", "uncordon", "back"]
    assert whole.calls.steps(*steps) == [f"{step} {host}" for host in "wabc" for step in steps]


def test_a_patch_upgrade_is_noted_for_as_long_as_it_lasts(play):
    calls = run_upgrade(play, {"a": Release("1.37.1", "", "1.37.1"), "w": Release(node="1.37.1")}).calls
    assert calls.before("role:control_plane").values("versions:note a", "target") == [NEW]
    assert calls.after("role:verify").values("versions:note a", "target") == [""]
    # Only the time for each host to settle, and no soak.
    assert calls.before("role:verify").values("soak", "seconds") == [10, 0]


def test_success_is_reported_after_a_last_verification(whole):
    whole.calls.after("uncordon").require_order("role:verify", "debug")
    assert f"{NEW} on all hosts" in whole.last_message


def test_a_failed_check_takes_the_whole_control_plane_back(play):
    run = run_upgrade(play, Upgrade().releases(), {"soak b": FAILED})
    assert changes(run.afterwards) == [f"role:control_plane {host} {OLD}" for host in "cba"]
    assert f"is back on {OLD}" in run.output
    assert changes(run.calls) == simulated(Upgrade(), failure="role:control_plane b")


def test_a_smoke_test_that_fails_on_a_worker_takes_the_control_plane_back(play):
    run = run_upgrade(play, {"a": Release(OLD, "", OLD), "w": Release(node=OLD)}, {"role:verify w": FAILED})
    assert changes(run.afterwards) == [f"role:control_plane a {OLD}"]


def test_the_operator_takes_a_paused_upgrade_back(play):
    world = paused_after("control_plane")
    calls = run_upgrade(play, world.releases(), roll_back=True).calls
    assert changes(calls) == simulated(world, "back") == [f"role:control_plane {host} {OLD}" for host in "cba"]
    calls.require_order("role:control_plane", "role:verify")


def test_a_failure_while_finalizing_ends_the_run_without_a_rollback(play):
    run = run_upgrade(play, {"a": Release(NEW, "", OLD)}, {"soak a": FAILED})
    assert changes(run.afterwards) == []
    assert "cannot go back" in run.output


def test_a_canary_that_fails_goes_back_and_no_node_follows(play):
    world = paused_after("finalize")
    run = run_upgrade(play, world.releases(), {"soak w": FAILED})
    assert changes(run.afterwards) == [f"phase:nodes w {OLD}", "uncordon w"]
    assert changes(run.calls) == simulated(world, failure="phase:nodes w")


def test_a_batch_goes_back_as_a_whole_and_is_uncordoned(play):
    run = run_upgrade(play, FINALIZED, {"soak w": FAILED}, batch_size=2)
    assert changes(run.afterwards) == [f"phase:nodes w {OLD}", f"phase:nodes x {OLD}", "uncordon w", "uncordon x"]


def test_a_node_that_cannot_go_back_does_not_keep_its_batch_from_it(play):
    # On w, the way back fails too.
    faults = dict.fromkeys(("phase:nodes x", "phase:nodes w", "phase:* w"), FAILED)
    run = run_upgrade(play, FINALIZED, faults, batch_size=2)
    assert run.afterwards.steps("soak", "uncordon", "drain") == ["soak x", "uncordon w", "uncordon x"]
    assert (f"x runs {OLD} as before" in run.output, f"w runs {OLD}" in run.output) == (True, False)


def test_shared_addresses_are_away_while_their_node_is_drained(play):
    run = run_upgrade(play, {name: FINALIZED[name] for name in "aw"}, __cluster_found={"shared-addresses": {}})
    run.calls.only("* w").require_order("addresses:move_away", "drain", "uncordon", "addresses:come_back")


@pytest.mark.parametrize("step", ["addresses:move_away w", "drain w", "phase:nodes w"])
def test_shared_addresses_come_back_to_the_whole_batch_after_a_failure(play, step):
    releases = {name: FINALIZED[name] for name in "awx"}
    run = run_upgrade(play, releases, {step: FAILED}, batch_size=2, __cluster_found={"shared-addresses": {}})
    assert run.afterwards.hosts("addresses:come_back") == "wx"
    assert not any(run.calls.values("addresses:move_away", "host_stops"))


def test_a_batch_that_cannot_be_drained_is_only_uncordoned(play):
    run = run_upgrade(play, FINALIZED, {"drain x": FAILED}, batch_size=2)
    assert changes(run.afterwards) == ["uncordon w", "uncordon x"]


@pytest.mark.parametrize("hosts", ["awx", "aw"], ids=["in the middle", "at the end"])
def test_no_node_follows_one_that_falls_silent(play, hosts):
    run = run_upgrade(play, {name: FINALIZED[name] for name in hosts}, {"phase:nodes w": SILENT})
    assert not run.afterwards.only("drain")
    assert "on all hosts" not in run.last_message
