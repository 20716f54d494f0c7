# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The restore of etcd under faults: generated sequences, and those that once broke an invariant."""

from __future__ import annotations

import json
from dataclasses import replace
from itertools import combinations_with_replacement

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import (
    FINISHED,
    PHASES,
    STAGED,
    SWAPPED,
    SWAPPING,
    Journal,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.state_machine import ORDER, steps_ahead
from simulation.frame import End, Run, Simulation, simulate
from simulation.restore_machine import API, ETCD, LIVE, Data, Machine
from simulation.restore_world import JOURNAL, OLD, ON_HOSTS, SNAPSHOT, Cluster, simulate_cluster

STAGE, STOP_WRITERS, STOP_MEMBERS, SWAP, START_MEMBERS, CHECK, START_WRITERS, FINISH = (step.title for step in ORDER)


@pytest.fixture(autouse=True)
def simulated(monkeypatch: pytest.MonkeyPatch) -> None:
    simulate_cluster(monkeypatch)


@pytest.mark.hypothesis
@pytest.mark.parametrize(
    ("members", "control_plane", "sequences"),
    [("abc", "abc", 300), ("abc", "de", 30), ("b", "b", 30)],
    ids=["stacked", "external", "single"],
)
def test_the_invariants_hold(members: str, control_plane: str, sequences: int) -> None:
    counts = simulate(lambda: Cluster(members, control_plane), sequences)
    assert counts["steps"] > 20 * sequences


class Story(Simulation):
    """A sequence that a test tells. The invariants are checked after every step."""

    world: Cluster

    def begin(self, command: str, title: str) -> Run:
        """Start a run, and let it take the steps up to this one."""
        run = self.start(command)
        assert not isinstance(self.until(run, title), End)
        return run

    def end(self, run: Run) -> str:
        end = self.until(run)
        assert isinstance(end, End)
        return end.message

    def live(self) -> list[Data | None]:
        return [one.live for one in self.world.members]

    def refuses(self, command: str) -> str:
        """Require that a command is refused, and that it leaves services and data alone."""
        before = [one.changes for one in self.world.members]
        end = self.whole(command)
        assert end.message.startswith("Nothing was stopped or changed") and not end.ok
        assert [one.changes for one in self.world.members] == before
        return end.message


@pytest.fixture
def story() -> Story:
    return Story(Cluster())


def test_the_steps_of_a_restore_and_of_its_undo(story: Story) -> None:
    for command in ("file", "undo"):
        story.log.clear()
        assert story.whole(command).ok
        titles = [step.title for step in ORDER]
        assert [title for line in story.log for title in titles if title in line] == titles == steps_ahead(ORDER[0])
        story.world.client_writes()
    assert all(data and OLD.writes < data.writes for data in story.live())
    story.require_recovery()


def test_there_is_nothing_to_undo(story: Story) -> None:
    assert story.whole("undo").message == "There is no restore to undo on these hosts."


# A step that fails


@pytest.mark.parametrize("fault", ["full", "silent"])
def test_a_fault_before_the_first_change_leaves_a_half_finished_restore_running(story: Story, fault: str) -> None:
    run = story.begin("file", START_WRITERS)
    story.world.full.add("b")
    assert story.end(run).startswith("The restored data is live and stays")
    story.world.end_faults()
    getattr(story.world, fault).add("b" if fault == "full" else "c")
    assert "An earlier restore is still unfinished" in story.refuses("file")
    story.require_recovery()


@pytest.mark.parametrize("silent", ["abc", "bc"])
def test_without_a_majority_that_answers_nothing_is_rolled_back_or_started(story: Story, silent: str) -> None:
    run = story.begin("file", START_MEMBERS)
    story.world.silent.update(silent)
    story.world.failing.add("b")
    assert f"The state of {', '.join(silent)} is unknown" in story.end(run)
    assert not any(API in one.running for one in story.world.members)
    assert OLD not in story.live()
    story.require_recovery()


def test_a_majority_goes_back_and_names_the_host_that_is_silent(story: Story) -> None:
    run = story.begin("file", SWAP)
    story.world.silent.add("c")
    assert story.end(run).startswith("The restore failed. The old data is live on a, b. The state of c is unknown")
    assert story.world.has_quorum()
    story.world.end_faults()
    story.log.clear()
    assert story.whole("undo").ok
    assert story.live() == [OLD] * 3
    assert STOP_WRITERS not in str(story.log)


def test_a_failed_check_rolls_back_and_leaves_no_copy(story: Story) -> None:
    story.world.failing.add("b")
    assert "the old data is live again, and all services were started" in story.whole("file").message
    assert story.live() == [OLD] * 3
    assert story.world.copies() == []


def test_a_rollback_names_the_services_that_it_could_not_start(story: Story) -> None:
    run = story.begin("file", START_MEMBERS)
    story.world.failing.add("a")
    story.until(run, "Roll back")
    story.world.full.add("b")
    assert "the old data is live again. Services are stopped on b." in story.end(run)
    story.require_recovery()


def test_a_power_cut_during_the_copy_leaves_no_part_of_it(story: Story) -> None:
    run = story.begin("file", "Claim")
    story.world.fuses["b"] = 3
    assert story.end(run).startswith("Nothing was stopped or changed")
    assert story.world.copies() == []


def test_a_copy_that_was_removed_on_a_full_disk_is_made_again(story: Story) -> None:
    run = story.begin("file", STOP_MEMBERS)
    story.world.full.add("c")
    story.until(run, "Inspect all hosts again")
    story.world.silent.update("abc")
    story.end(run)
    assert story.world.journal(story.world.machines["c"])["phase"] == STAGED
    story.require_recovery()


# The same command again


@pytest.mark.parametrize("command", ["file", "newest", "hosts", "member"])
def test_the_same_command_after_the_last_step_keeps_the_data_and_starts_what_is_stopped(
    story: Story, command: str
) -> None:
    story.begin(command, FINISH)
    story.world.client_writes()
    story.world.machines["b"].running.clear()
    before = story.live()
    end = story.whole(command)
    assert end.ok and story.live() == before
    assert "was not restored again, and everything written since stays. Services that were stopped" in end.message
    assert end.message.endswith(f"-e etcd_restore_again={before[0] and before[0].cluster}")


def test_again_restores_once_more_and_only_once(story: Story) -> None:
    story.whole("file")
    story.world.client_writes()
    story.begin("file again", FINISH)
    assert [data and data.writes for data in story.live()] == [SNAPSHOT.writes] * 3
    story.require_recovery()


def test_a_restore_that_was_rolled_back_does_not_hide_the_finished_one(story: Story) -> None:
    story.whole("file")
    story.world.failing.add("a")
    assert not story.whole("newest").ok
    assert "was not restored again" in story.whole("file").message


@pytest.mark.parametrize("command", ["newest", "hosts"])
def test_other_content_under_the_same_name_is_another_source(story: Story, command: str) -> None:
    story.whole(command)
    story.world.newest = other = Data("old", "other", 4)
    for one in story.world.members:
        one.disk[ON_HOSTS] = other
    assert story.whole(command).ok
    assert [data and data.origin for data in story.live()] == ["other"] * 3


@pytest.mark.parametrize("command", ["file", "newest", "hosts", "member"])
def test_a_journal_of_an_earlier_release_is_enough_to_know_the_source(story: Story, command: str) -> None:
    story.whole(command)
    known = ("token", "phase", "fingerprint", "sha256", "revision", "key_count", "had_data", "former", "source")
    for one in story.world.members:
        one.disk[JOURNAL] = json.dumps({key: story.world.journal(one)[key] for key in known})
    assert "was not restored again" in story.whole(command).message


@pytest.mark.parametrize("anew", [False, True], ids=["without data", "started anew"])
def test_the_same_snapshot_is_restored_when_most_members_have_lost_it(story: Story, anew: bool) -> None:
    story.whole("file")
    for one in story.world.members[1:]:
        del one.disk[LIVE]
        one.disk.update({LIVE: Data("empty", "empty", 1)} if anew else {})
        one.boot()
    assert "contains the previous data" in story.whole("file").message


def test_the_same_snapshot_is_not_restored_for_one_member_that_has_lost_it(story: Story) -> None:
    story.whole("file")
    del story.world.machines["c"].disk[LIVE]
    story.world.boot("c")
    end = story.whole("file")
    assert not end.ok and "c: the member does not have this data. Rebuild it" in end.message


# Another command after an interruption


@pytest.mark.parametrize("title", [STAGE, STOP_MEMBERS, SWAP, START_MEMBERS, START_WRITERS])
def test_an_undo_of_an_unfinished_restore_never_undoes_the_one_before(story: Story, title: str) -> None:
    story.whole("newest")
    before = story.live()
    story.begin("file", title)
    assert "did not finish, and is undone" in story.whole("undo").message
    story.require_recovery()
    assert [data and data.cluster for data in story.live()] == [data and data.cluster for data in before]


@pytest.mark.parametrize("command", ["file", "newest", "undo"])
def test_writes_to_an_unfinished_restore_stay_or_are_kept(story: Story, command: str) -> None:
    story.begin("file", START_WRITERS)
    story.world.client_writes()
    assert story.whole(command).ok
    assert [len(data.writes) for data in story.live() if data] == [{"newest": 0}.get(command, 1)] * 3


def put_into(one: Machine, phase: str, running: bool, lost: bool) -> None:
    """Put a host into a phase of the restore t1."""
    restored = replace(SNAPSHOT, cluster="t1", revision=1000)
    folders = {LIVE: None if lost or phase == SWAPPING else restored if phase in (SWAPPED, FINISHED) else OLD}
    folders[f"{LIVE}.before-t1"] = OLD if phase in (SWAPPING, SWAPPED, FINISHED) else None
    folders[f"{LIVE}.restore-t1/data"] = restored if phase in (STAGED, SWAPPING) else None
    del one.disk[LIVE]
    one.disk.update({path: data for path, data in folders.items() if data})
    if phase:
        one.disk[JOURNAL] = Journal("t1", phase, "", SNAPSHOT.origin, 1000, 1, source=f"file {SNAPSHOT.origin}").text()
    if not (running and one.live):
        one.running.remove(ETCD)


@pytest.mark.parametrize("command", ["file", "newest", "undo"])
def test_every_state_has_an_end(command: str) -> None:
    """This includes states that no run produces, such as lost disks or folders that somebody has moved."""
    states = [(phase, *more) for phase in ("", *PHASES) for more in ((True, False), (False, False), (False, True))]
    for most, other in combinations_with_replacement(states, 2):
        world = Cluster()
        for one, state in zip(world.members, (most, other, most), strict=True):
            put_into(one, *state)
        run = world.run(command)
        assert any(next(run, None) is None for _step in range(40)), (most, other)
