# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The component transaction under faults: generated sequences, and those that once broke an invariant."""

from __future__ import annotations

import itertools
import shutil

import pytest
from simulation.frame import End, Simulation, simulate
from simulation.transaction_host import NEW, OLD, simulate_hosts
from simulation.transaction_world import Members


@pytest.fixture
def members(monkeypatch, tmp_path):
    simulate_hosts(monkeypatch)
    numbers = itertools.count()

    def make(names="abc"):
        number = next(numbers)
        # A run of the last sequence may still be ending.
        shutil.rmtree(tmp_path / str(number - 2), ignore_errors=True)
        (tmp_path / str(number)).mkdir()
        return Members(names, tmp_path / str(number))

    return make


@pytest.mark.hypothesis
@pytest.mark.parametrize(("names", "sequences"), [("abc", 120), ("a", 40), ("b", 40)])
def test_the_invariants_hold(members, names, sequences):
    counts = simulate(lambda: members(names), sequences)
    assert counts["steps"] > 10 * sequences


def test_a_later_run_stops_one_that_waits_at_the_gate(members):
    world = members()
    simulation = Simulation(world)
    earlier = simulation.start("flag")
    simulation.until(earlier, "a: claimed")
    world.silent.add("b")
    simulation.until(earlier, "c: waits")
    world.silent.clear()
    simulation.until(simulation.start("other flag"), "a: is about to restart")
    end = simulation.until(earlier)
    assert "has started another run" in end.message
    assert world.machines["c"].files == ("first", OLD)


def test_a_later_run_waits_until_a_restart_is_over(members):
    simulation = Simulation(members())
    earlier = simulation.start("flag")
    simulation.until(earlier, "c: is about to restart")
    later = simulation.start("other flag")
    assert [simulation.step(later).title for _step in range(6)][-2:] == ["c: waits for the claim"] * 2


def test_the_last_member_stays_if_another_one_fails_during_its_check(members):
    world = members()
    simulation = Simulation(world)
    run = simulation.start("upgrade")
    simulation.until(run, "a: restart")
    simulation.until(run, "a: waits")
    world.silent.add("b")
    end = simulation.until(run)
    assert "keeps the change, but the cluster did not become healthy" in end.message
    assert world.machines["a"].files == ("upgrade", NEW) and world.has_quorum()


@pytest.mark.parametrize("names", ["a", "abc"])
def test_a_power_cut_after_the_data_was_converted_keeps_the_new_version(members, names):
    world = members(names)
    simulation = Simulation(world)
    run = simulation.start("upgrade")
    simulation.until(run, "a: restart")
    simulation.until(run, "a: waits")
    assert world.machines["a"].data == NEW
    world.cut_power("a")
    simulation.require_nothing_lost()
    simulation.require_recovery()


def test_a_new_version_that_crashes_is_rolled_back_while_another_member_is_older(members):
    world = members()
    world.failing.add("b")
    end = Simulation(world).whole("upgrade")
    assert isinstance(end, End) and "was rolled back to its previous files and versions and is healthy" in end.message
    assert [host.files[1] for host in world.machines.values()] == [OLD, OLD, NEW]


def test_the_only_member_is_rolled_back_although_nothing_answers(members):
    world = members("b")
    world.failing.add("b")
    assert "and is healthy" in Simulation(world).whole("flag").message


def test_a_rollback_that_is_cut_off_leaves_no_newer_process_behind_the_older_link(members):
    world = members()
    simulation = Simulation(world)
    simulation.whole("flag")
    world.failing.add("a")
    run = simulation.start("upgrade")
    simulation.until(run, "a: restart")
    simulation.until(run, "a: has written etcd")
    run.close()
    simulation.require_recovery()
