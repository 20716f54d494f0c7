# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a procedure against simulated hosts while faults happen, and checks four invariants.

1. No run takes away a quorum that existed, except with a step that announces it.
2. No acknowledged write is lost, and no data is deleted that has no proven copy.
3. The last message of a run is true.
4. Once the faults end, the same command reaches its goal, and once more changes nothing.

A procedure subclasses World. Its test calls simulate(), and has the mark `hypothesis` so that `make fuzz` selects it.
"""

from __future__ import annotations

import errno
import os
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable, Generator, Sequence
from dataclasses import dataclass

from hypothesis import HealthCheck, Phase, note, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

# A run with more steps is taken for endless.
MOST_STEPS = 200


class PowerCut(BaseException):
    """A host lost power in the middle of a step. It is not an Exception, so the product's code cannot handle it."""


@dataclass(frozen=True)
class Step:
    """What a run has just done. announced: the operator was told that this stops the cluster."""

    title: str
    announced: bool = False


@dataclass(frozen=True)
class End:
    """The last message of a run. untrue: what is wrong with it, compared with the hosts at that moment."""

    ok: bool
    message: str
    untrue: Sequence[str] = ()


# Yields after each step. Faults, clients and other runs act between the steps.
Run = Generator[Step, None, End]


class World(ABC):
    """The hosts of a cluster, and a procedure that changes them. The frame sets the faults, and the hosts obey them."""

    hosts: Sequence[str]
    # What an operator may ask for. The first is the most usual.
    commands: Sequence[str]

    def __init__(self) -> None:
        self.silent: set[str] = set()  # the controller cannot reach them
        self.full: set[str] = set()  # their disk is full
        self.failing: set[str] = set()  # their health check fails
        self.fuses: dict[str, int] = {}  # they lose power at this write from now
        self.power_cuts = 0

    def before_write(self, host: str, needs_space: bool = True) -> None:
        """Call this before each change of a host. Raises PowerCut, after the host has booted again, or OSError."""
        if host in self.fuses:
            self.fuses[host] -= 1
            if not self.fuses[host]:
                self.cut_power(host)
                raise PowerCut(host)
        if needs_space and host in self.full:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    def cut_power(self, host: str) -> None:
        self.fuses.pop(host, None)
        self.power_cuts += 1
        self.boot(host)

    def end_faults(self) -> None:
        for faults in (self.silent, self.full, self.failing, self.fuses):
            faults.clear()

    @abstractmethod
    def run(self, command: str) -> Run:
        """Run a command with the product's own code. A run whose controller dies is never resumed."""

    @abstractmethod
    def boot(self, host: str) -> None:
        """End all processes of a host, and start what starts at boot."""

    @abstractmethod
    def client_writes(self) -> None:
        """Write something new if the cluster accepts it, and remember that it was acknowledged."""

    @abstractmethod
    def has_quorum(self) -> bool:
        """Return whether enough members serve the same data."""

    @abstractmethod
    def lost(self) -> Sequence[str]:
        """Return the acknowledged writes and other data that are no longer where they must be."""

    @abstractmethod
    def short_of_goal(self, command: str) -> Sequence[str]:
        """Return how the cluster differs from what a command asks for."""

    @abstractmethod
    def state(self) -> object:
        """Return a copy of everything that a run with nothing to do must leave as it is, including process starts."""


class Simulation:
    """The runs in a world, and the invariants. Example tests use it directly."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.runs: list[Run] = []
        self.command = world.commands[0]
        self.log: list[str] = []
        self.steps = 0
        self.succeeded = False

    def start(self, command: str) -> Run:
        self.command, self.succeeded = command, False
        self.runs.append(self.world.run(command))
        self.log.append(f"a run starts: {command}")
        return self.runs[-1]

    def step(self, run: Run) -> Step | End:
        """Let a run take one step, and check the first three invariants."""
        world = self.world
        quorum, power_cuts = world.has_quorum(), world.power_cuts
        try:
            done: Step | End = next(run)
        except StopIteration as stop:
            done = stop.value
            self.runs.remove(run)
        self.steps += 1
        self.log.append(f"  {done}")
        if quorum and not world.has_quorum() and world.power_cuts == power_cuts:
            assert isinstance(done, Step) and done.announced, f"the run took away the quorum: {done}"
        self.require_nothing_lost()
        if isinstance(done, End):
            self.succeeded = done.ok
            assert not done.untrue, f"the last message is not true: {done}"
        return done

    def until(self, run: Run, title: str = "") -> Step | End:
        """Let a run go on until it has taken the step whose title starts like this, or until it ends."""
        for _number in range(MOST_STEPS):
            done = self.step(run)
            if isinstance(done, End) or (title and done.title.startswith(title)):
                return done
        raise AssertionError("the run does not end")

    def whole(self, command: str) -> End:
        """Run a command from start to end."""
        end = self.until(self.start(command))
        assert isinstance(end, End)
        return end

    def require_nothing_lost(self) -> None:
        lost = self.world.lost()
        assert not lost, f"data is lost: {lost}"

    def require_recovery(self) -> None:
        """End the faults and all runs, and check the fourth invariant with the latest command."""
        world = self.world
        world.end_faults()
        self.runs.clear()
        self.log.append("the faults end")
        end = self.whole(self.command)
        missing = world.short_of_goal(self.command)
        assert end.ok and not missing, f"the same command does not reach its goal: {missing} {end}"
        world.client_writes()
        before = world.state()
        end = self.whole(self.command)
        assert end.ok and world.state() == before, f"once more, the same command fails or changes something: {end}"


# Selects a host, a command or a run, however many there are.
ANY = st.integers(0, 59)


class Faults(RuleBasedStateMachine):
    """Everything that can happen, in any order. Runs take steps after each event, so that sequences get far."""

    STEPS = st.sampled_from(range(13))

    def __init__(self, world: World, counts: Counter[str]) -> None:
        super().__init__()
        self.world, self.counts = world, counts
        self.simulation = Simulation(world)
        self.sound = False

    def host(self, number: int) -> str:
        return self.world.hosts[number % len(self.world.hosts)]

    def go_on(self, steps: int, which: int = -1) -> None:
        """Let a run take steps, by default the latest. If there is none, the operator starts one."""
        self.counts["events"] += 1
        self.sound = False
        simulation, runs, commands = self.simulation, self.simulation.runs, self.world.commands
        simulation.require_nothing_lost()
        if steps and not runs:
            # After a success any command, and otherwise the same again, as the messages advise.
            simulation.start(commands[steps % len(commands)] if simulation.succeeded else simulation.command)
        if runs:
            run = runs[which % len(runs)]
            for _number in range(steps):
                if isinstance(simulation.step(run), End):
                    break
        self.sound = True

    def happened(self, event: str, steps: int) -> None:
        self.simulation.log.append(event)
        self.go_on(steps)

    def fault(self, kind: str, hosts: Sequence[str], steps: int, lasts: bool) -> None:
        """Let hosts have a fault during these steps. If it lasts, until all faults end."""
        getattr(self.world, kind).update(hosts)
        self.happened(f"{kind}: {', '.join(hosts)}", steps)
        if not lasts:
            getattr(self.world, kind).difference_update(hosts)
            self.simulation.log.append(f"no longer {kind}: {', '.join(hosts)}")

    @initialize(steps=STEPS)
    def the_first_run_starts(self, steps: int) -> None:
        self.simulation.start(self.world.commands[0])
        self.go_on(steps)

    @rule(which=ANY, steps=STEPS)
    def a_run_takes_steps(self, which: int, steps: int) -> None:
        self.go_on(steps + 1, which)

    @rule(command=st.none() | ANY, steps=STEPS)
    def another_run_starts(self, command: int | None, steps: int) -> None:
        """Without a command, the operator repeats the latest. Of three runs, the earliest dies."""
        simulation, commands = self.simulation, self.world.commands
        del simulation.runs[:-1]
        simulation.start(simulation.command if command is None else commands[command % len(commands)])
        self.go_on(steps)

    @rule(steps=STEPS)
    def the_controller_dies(self, steps: int) -> None:
        """After these steps, so that the next event comes before the next run."""
        self.go_on(steps)
        self.simulation.runs.clear()
        self.simulation.log.append("the controller dies")

    @rule(host=st.none() | ANY, steps=STEPS, lasts=st.booleans())
    def a_host_falls_silent(self, host: int | None, steps: int, lasts: bool) -> None:
        """Without a host, the controller loses its network."""
        self.fault("silent", self.world.hosts if host is None else [self.host(host)], steps, lasts)

    @rule(host=ANY, steps=STEPS, lasts=st.booleans())
    def a_host_fills_its_disk(self, host: int, steps: int, lasts: bool) -> None:
        self.fault("full", [self.host(host)], steps, lasts)

    @rule(host=ANY, steps=STEPS, lasts=st.booleans())
    def a_host_fails_its_check(self, host: int, steps: int, lasts: bool) -> None:
        self.fault("failing", [self.host(host)], steps, lasts)

    @rule(host=ANY, at_write=STEPS, steps=STEPS)
    def a_host_loses_power(self, host: int, at_write: int, steps: int) -> None:
        if at_write:
            self.world.fuses[self.host(host)] = at_write
        else:
            self.world.cut_power(self.host(host))
        self.happened(f"{self.host(host)} loses power {f'at its write {at_write}' if at_write else 'now'}", steps)

    @rule(steps=STEPS)
    def the_faults_end(self, steps: int) -> None:
        self.world.end_faults()
        self.happened("the faults end", steps)

    @rule(steps=STEPS)
    def a_client_writes(self, steps: int) -> None:
        self.world.client_writes()
        self.happened("a client writes", steps)

    def teardown(self) -> None:
        try:
            # After a broken invariant, a second error would hide the first.
            if self.sound:
                self.simulation.require_recovery()
        finally:
            self.counts.update(sequences=1, steps=self.simulation.steps)
            note("\n".join(self.simulation.log))


def simulate(world: Callable[[], World], sequences: int, events: int = 12, shrink: bool = True) -> Counter[str]:
    """Try sequences of events, each in a new world. PLAINKUBE_TIMES multiplies their number.

    shrink: whether a sequence that fails is reduced to the shortest, which takes long.
    Returns how many sequences, events and steps of runs there were, and prints it, which `pytest -s` shows.
    """
    counts: Counter[str] = Counter()
    chosen = settings(
        max_examples=sequences * int(os.environ.get("PLAINKUBE_TIMES") or 1),
        stateful_step_count=events,
        suppress_health_check=list(HealthCheck),
        report_multiple_bugs=False,
        phases=[Phase.generate, Phase.shrink] if shrink else [Phase.generate],
    )
    run_state_machine_as_test(lambda: Faults(world(), counts), settings=chosen)
    print(f"{counts['sequences']} sequences, {counts['events']} events, {counts['steps']} steps")
    return counts
