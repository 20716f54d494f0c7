# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The restore state machine on a model of three hosts, interrupted at every step and resumed in every way."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import combinations_with_replacement, product

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import restore_steps as machine
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.restore_journal import (
    FINISHED,
    OPEN,
    PHASES,
    ROLLED_BACK,
    ROLLING_BACK,
    STAGED,
    SWAPPED,
    SWAPPING,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.restore_steps import (
    CHECK,
    DONE,
    ENDS,
    FAILED,
    REFUSED,
    Host,
    Member,
    Run,
    Step,
    next_step,
)

NAMES = ("alpha", "beta", "gamma")
NOTHING, HALF, ALL = range(3)  # how much of a step a host completes before the run is interrupted
MOST_STEPS = 40
# The number of a step, and how much of it each host completed.
Cut = tuple[int, Mapping[str, int]]


@dataclass(frozen=True)
class Data:
    """What a database holds: where it came from, and what clients wrote since."""

    origin: str
    writes: frozenset[str] = frozenset()


OLD = Data("old", frozenset({"before"}))


class StepFailed(Exception):
    """The module failed on one host."""


@dataclass
class Machine:
    """A model of a host that runs etcd and the control plane."""

    live: Data | None = OLD
    aside: dict[str, Data] = field(default_factory=dict)
    copy: Data | None = None
    phase: str = ""
    token: str = ""
    source: str = ""
    former: str = ""
    running: bool = True
    writing: bool = True
    claim: str = ""
    # The writes that the restored data contained when it was put in place.
    put_in: frozenset[str] = frozenset()

    @property
    def finished(self) -> str:
        return self.token if self.phase == FINISHED else self.former

    @property
    def written(self) -> bool:
        return self.phase == SWAPPED and self.live is not None and self.live.writes > self.put_in

    def says(self) -> Host:
        kept = self.aside.get(self.finished)
        member = Member(
            phase=self.phase,
            token=self.token,
            source=self.source,
            finished=self.finished,
            has_data=self.live is not None,
            running=self.running,
            written=self.written and not self.running,
            kept_revision=1 + len(kept.writes) if kept else 0,
        )
        return Host(member, self.writing, self.claim)

    def take(self, step: Step, snapshot: Data, part: int) -> None:
        """Do what the module does on this host, or a part of it."""
        if not part:
            return
        run, state = step.run, step.command.state
        if run.claim < self.claim:
            raise StepFailed("another run has taken over")
        self.claim = run.claim
        if state in ("stopped", "started"):
            assert step.command.writers or state == "stopped" or self.live, "a member starts without data"
            setattr(self, "writing" if step.command.writers else "running", state == "started")
        elif state not in ("claimed", "checked"):
            getattr(self, f"take_{state}")(run, snapshot, part)

    def take_staged(self, run: Run, snapshot: Data, part: int) -> None:
        if self.phase in OPEN:
            raise StepFailed("another restore is not over")
        if part == ALL:
            self.former = self.finished
            self.copy, self.phase, self.token, self.source = snapshot, STAGED, run.token, run.source

    def take_swapped(self, run: Run, _snapshot: Data, part: int) -> None:
        if self.running or self.token != run.token or self.phase not in (STAGED, SWAPPING):
            raise StepFailed("cannot be swapped in")
        if self.phase == STAGED and self.live:
            self.aside[self.token], self.live = self.live, None
        self.phase = SWAPPING
        if part == ALL and self.copy:
            self.live, self.copy, self.phase, self.put_in = self.copy, None, SWAPPED, self.copy.writes

    def take_finished(self, run: Run, _snapshot: Data, part: int) -> None:
        if self.phase != SWAPPED:
            raise StepFailed("its data is not live")
        if part == ALL:
            self.phase = FINISHED

    def take_rolled_back(self, _run: Run, _snapshot: Data, part: int) -> None:
        if self.phase in OPEN:
            if self.running or self.written:
                raise StepFailed("it runs, or clients have written to it")
            self.live, self.phase = None, ROLLING_BACK
            if part == ALL:
                self.live = self.aside.pop(self.token, None)
        if part == ALL and self.phase in (STAGED, ROLLING_BACK):
            self.copy, self.phase = None, ROLLED_BACK


class World:
    """Three machines, and what happens to them."""

    def __init__(self) -> None:
        self.machines = {name: Machine() for name in NAMES}
        self.written: set[str] = {"before"}

    def look(self) -> dict[str, Host | str]:
        return {name: one.says() for name, one in self.machines.items()}

    def clients_write(self, what: str) -> None:
        """Simulate a write if an API server is running and etcd has a quorum."""
        serving = [one for one in self.machines.values() if one.running and one.live]
        for origin in {one.live.origin for one in serving if one.live}:
            same = [one for one in serving if one.live and one.live.origin == origin]
            if len(same) >= 2 and any(one.writing for one in self.machines.values()):
                writes = frozenset({what}).union(*(one.live.writes for one in same if one.live))
                self.written.add(what)
                for one in same:
                    one.live = Data(origin, writes)

    def snapshot(self, run: Run) -> Data:
        if run.undo:
            giver = self.machines[run.giver]
            return giver.aside[giver.finished] if run.giver else OLD
        return Data(run.source)

    def take(self, step: Step, parts: Mapping[str, int], broken: tuple[str, str] = ("", "")) -> dict[str, str]:
        """Run a step on its hosts and return the failures. broken: a step and the host on which it always fails."""
        faults = {}
        snapshot = self.snapshot(step.run) if step.command == machine.STAGE else OLD
        for name in step.hosts:
            try:
                if (step.command.title, name) == broken:
                    raise StepFailed("broken")
                self.machines[name].take(step, snapshot, parts.get(name, ALL))
            except StepFailed as error:
                faults[name] = str(error)
        members = [one for one in self.machines.values() if one.running and one.live]
        if step.command == CHECK and (len(members) < 3 or len({one.live.origin for one in members if one.live}) > 1):
            faults[step.hosts[0]] = "not all members are there"
        return faults

    def run(
        self, run: Run, cut: tuple[int, Mapping[str, int]] | None = None, broken: tuple[str, str] = ("", "")
    ) -> Step:
        """Return the final step of a run, or the step at which it was interrupted."""
        for number in range(MOST_STEPS):
            step = next_step(run, self.look())
            if step.command in ENDS:
                return step
            if cut and cut[0] == number:
                self.take(step, cut[1])
                return step
            run = step.run.after(step.command, self.take(step, {}, broken))
        raise AssertionError(f"it does not end: {step}")

    def start(self) -> None:
        """Start everything that has data, as site.yml does."""
        for one in self.machines.values():
            one.running, one.writing = one.live is not None, True

    def require_well(self) -> str:
        """Assert that all hosts run with the same data and nothing is unfinished or lost. Return the data's origin."""
        for one in self.machines.values():
            assert one.running and one.writing and one.live and one.phase not in OPEN
        self.require_nothing_lost()
        (origin,) = {one.live.origin for one in self.machines.values() if one.live}
        return origin

    def require_nothing_lost(self) -> None:
        there = [data for one in self.machines.values() for data in (one.live, *one.aside.values()) if data]
        assert self.written <= frozenset().union(*(data.writes for data in there))


RESTORE, OTHER, UNDO = Run("t1", "snapshot"), Run("t2", "another snapshot"), Run("undo-1", undo=True)


def titles(run: Run, world: World) -> list[str]:
    """Return the step titles of an uninterrupted run."""
    found = []
    while True:
        step = next_step(run, world.look())
        found.append(step.command.title)
        if step.command in ENDS:
            return found
        run = step.run.after(step.command, world.take(step, {}))


def test_the_steps_of_a_restore() -> None:
    world = World()
    order = [command.title for command in machine.ORDER]
    assert titles(RESTORE, world) == [machine.CLAIM.title, *order, DONE.title]
    assert world.require_well() == "snapshot"
    assert machine.steps_ahead(machine.STAGE) == order


def test_an_undo_is_a_restore_of_what_was_kept_and_done_once() -> None:
    world = World()
    world.run(RESTORE)
    world.clients_write("since")
    assert titles(UNDO, world)[1:-1] == [command.title for command in machine.ORDER]
    assert world.require_well() == "old"
    assert titles(Run("undo-2", undo=True), world) == [DONE.title]


def test_there_is_nothing_to_undo() -> None:
    step = next_step(UNDO, World().look())
    assert (step.command, step.reason) == (REFUSED, "There is no restore to undo on these hosts.")


# Interrupted runs


def cuts() -> list[Cut]:
    """Return every point at which a restore can be interrupted."""
    parts = [dict(zip(NAMES, part, strict=True)) for part in product((NOTHING, HALF, ALL), repeat=3)]
    return [(number, part) for number in range(len(machine.ORDER) + 1) for part in parts]


def nothing(_world: World) -> None:
    """Do nothing between the two runs."""


def site(world: World) -> None:
    """Simulate site.yml, which refuses to run while a restore is unfinished."""
    if not any(one.phase in OPEN for one in world.machines.values()):
        world.start()
        world.clients_write("since")


def somebody(world: World) -> None:
    """Simulate an operator who starts all services by hand, even if a restore is unfinished."""
    world.start()
    world.clients_write("since")


@pytest.mark.parametrize("meanwhile", [nothing, site, somebody])
@pytest.mark.parametrize("first", [RESTORE, UNDO], ids=["restore", "undo"])
@pytest.mark.parametrize(
    ("then", "wanted"),
    [
        (Run("t3", "snapshot"), {"snapshot"}),
        (OTHER, {"another snapshot"}),
        (Run("undo-3", undo=True), {"old", "first"}),
    ],
    ids=["again", "another", "undo"],
)
def test_a_run_that_is_cut_off_anywhere(first: Run, meanwhile: object, then: Run, wanted: set[str]) -> None:
    for cut in cuts():
        print(f"cut off at {cut}")
        world = World()
        if first.undo:
            world.run(Run("t0", "first"))
            world.clients_write("before the undo")
        world.run(first, cut)
        assert callable(meanwhile)
        meanwhile(world)
        end = world.run(then)
        if end.command == REFUSED:
            # The run was interrupted before anything was changed.
            assert then.undo and end.reason.startswith("There is no restore to undo"), end
        else:
            assert end.command == DONE, end
        assert world.require_well() in wanted, cut


def test_what_was_written_to_an_unfinished_restore_stays_when_it_is_run_again() -> None:
    """The members started, the run died, and an older release's site.yml let clients write again."""
    world = World()
    started = [command.title for command in machine.ORDER].index(machine.START_MEMBERS.title) + 1
    world.run(RESTORE, (started, dict.fromkeys(NAMES, ALL)))
    somebody(world)
    steps = titles(Run("t3", "snapshot"), world)
    assert steps == [machine.CLAIM.title, CHECK.title, machine.FINISH.title, DONE.title]
    assert all(one.live and "since" in one.live.writes for one in world.machines.values())
    assert world.run(UNDO).command == DONE
    assert world.require_well() == "old"


# A step that fails


@pytest.mark.parametrize("host", NAMES)
@pytest.mark.parametrize("command", machine.ORDER, ids=lambda command: command.title)
@pytest.mark.parametrize("run", [RESTORE, UNDO], ids=["restore", "undo"])
def test_a_step_that_fails_on_one_host_leads_all_back(run: Run, command: machine.Command, host: str) -> None:
    world = World()
    if run.undo:
        world.run(Run("t0", "first"))
    before = world.require_well()
    on = host if command != CHECK else NAMES[0]
    end = world.run(run, broken=(command.title, on))
    assert end.command == (REFUSED if command == machine.STAGE else FAILED)
    assert f"{on}: broken" in end.reason
    if command in (machine.START_WRITERS, machine.FINISH):
        # The restored data passed its check, so it stays, and the next run finishes the remaining steps.
        assert "The restored data is live and stays" in end.reason
        before = "snapshot" if not run.undo else "old"
        assert world.run(run if run.undo else Run("t3", "snapshot")).command == DONE
    else:
        assert ("Nothing was stopped" if command == machine.STAGE else "the old data is live again") in end.reason
    # The cause of the failure has been fixed.
    site(world)
    assert world.require_well() == before


def test_a_way_back_that_fails_ends_and_is_gone_on_with() -> None:
    world = World()
    world.run(RESTORE, (5, dict.fromkeys(NAMES, ALL)))
    end = world.run(UNDO, broken=(machine.PUT_BACK.title, "beta"))
    assert end.command == FAILED
    assert "beta: the old data is not back yet" in end.reason
    assert not world.machines["beta"].running
    assert world.run(UNDO).command == DONE
    assert world.require_well() == "old"


# Unreachable hosts and concurrent runs


def test_silence_is_refused_before_anything_is_changed() -> None:
    step = next_step(RESTORE, {**World().look(), "gamma": "no route to host"})
    assert step.command == REFUSED
    assert "gamma: no route to host" in step.reason


def test_the_others_go_back_when_one_falls_silent() -> None:
    world = World()
    swap = [command.title for command in machine.ORDER].index(machine.SWAP.title) + 1
    step = world.run(RESTORE, (swap, dict.fromkeys(NAMES, ALL)))
    run = step.run
    while True:
        step = next_step(run, {**world.look(), "gamma": "no route to host"})
        if step.command in ENDS:
            break
        assert "gamma" not in step.hosts
        run = step.run.after(step.command, world.take(step, {}))
    assert step.command == FAILED
    assert "gamma: no route to host" in step.reason
    assert [one.live for one in world.machines.values()] == [OLD, OLD, Data("snapshot")]
    # Once gamma is reachable again, only gamma is rolled back.
    assert machine.STOP_WRITERS.title not in titles(UNDO, world)
    assert world.require_well() == "old"


@pytest.mark.parametrize("second", [Run("t9", "snapshot"), OTHER, UNDO], ids=["same", "another", "undo"])
def test_two_runs_at_once(second: Run) -> None:
    """However the steps of two runs interleave, one run succeeds and the other changes nothing."""
    for begin, pace in product(range(10), (1, 2, 3)):
        world = World()
        runs, ends = {"a": RESTORE, "b": second}, {}
        for number in range(2 * MOST_STEPS):
            name = "a" if number < begin or number % (pace + 1) else "b"
            if name in ends:
                name = "b" if name == "a" else "a"
            if name in ends:
                break
            step = next_step(runs[name], world.look())
            if step.command in ENDS:
                ends[name] = step
            else:
                runs[name] = step.run.after(step.command, world.take(step, {}))
        assert len(ends) == 2
        assert any(end.command in (DONE, REFUSED) for end in ends.values())
        site(world)
        world.require_well()


# Every state that hosts can be in


def states() -> list[Machine]:
    """Return hosts at each phase, running or not, with their data or without."""
    found = []
    for phase, running, lost in product(("", *PHASES), (True, False), (True, False)):
        live = None if lost or phase == SWAPPING else Data("snapshot") if phase in (SWAPPED, FINISHED) else OLD
        aside = {"t1": OLD} if phase in (SWAPPING, SWAPPED, FINISHED) else {}
        copy = Data("snapshot") if phase in (STAGED, SWAPPING) else None
        if not (running and live is None):
            found.append(Machine(live, aside, copy, phase, "t1" if phase else "", "snapshot", running=running))
    return found


@pytest.mark.parametrize("then", [Run("t3", "snapshot"), OTHER, UNDO], ids=["again", "another", "undo"])
def test_every_state_has_an_end(then: Run) -> None:
    """This includes states that no run produces, such as lost disks or manually moved folders."""
    for choice in combinations_with_replacement(range(len(states())), 3):
        for writing in (True, False):
            world = World()
            for name, index in zip(NAMES, choice, strict=True):
                world.machines[name] = states()[index]
                world.machines[name].writing = writing
            world.written = set()
            end = world.run(then)
            lost = [one for one in world.machines.values() if one.phase == FINISHED and not one.live]
            if end.command == DONE and not then.undo and not lost:
                assert world.require_well() == then.source
            elif end.command == DONE:
                assert not any(one.phase in OPEN for one in world.machines.values())
            else:
                assert end.reason
