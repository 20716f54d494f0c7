# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Starting and restarting systemd units, with health checks before and after."""

from __future__ import annotations

import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .._checks.checks import failure_text, pauses, pick, wait_for
from .._checks.results import Result
from .._host import units_io
from .._host.units import (
    SYSTEM_CAS,
    Plan,
    Unit,
    UnitError,
    Wanted,
    explain_down,
    make_plan,
    own_unit_files,
    problem,
    progress,
    stable,
)
from .error_lines import last_error_in_journal

# In a change of a component, a restarted process has to stay ready for this long.
STAY_SECONDS = 5


def plan_units(wanted: list[Wanted], inputs_must_exist: bool) -> list[Plan]:
    """Return what each unit needs. Raises UnitError."""
    units = units_io.show([want.name for want in wanted])
    clock = units_io.clock()
    plans, missing = [], []
    for want in wanted:
        unit = units[want.name]
        found = {path: units_io.newest_change(path) for path in want.inputs} if want.state == "started" else {}
        missing += [f"{want.name}: {path}" for path in found if found[path] is None and path not in SYSTEM_CAS]
        own = {path: units_io.newest_change(path) for path in own_unit_files(unit)}
        plans.append(
            make_plan(
                want,
                unit,
                [change for change in found.values() if change],
                [change for change in own.values() if change],
                clock,
            )
        )
    if missing and inputs_must_exist:
        raise UnitError(
            f"Inputs that do not exist: {', '.join(missing)}. They could never cause a restart. "
            "Create them before this task, correct the path, or remove it."
        )
    return plans


def with_deferred(plans: list[Plan], definitions: dict[str, Any]) -> list[Plan]:
    """Return the plans, without the actions on processes that should not be interrupted yet."""
    return [
        plan.left_for_later()
        if plan.disturbs and plan.wanted.defer and all_pass(pick(definitions, list(plan.wanted.defer)))
        else plan
        for plan in plans
    ]


def all_pass(definitions: dict[str, Any]) -> bool:
    """Return whether all checks pass now."""
    return all(result.ok for result in wait_for(definitions, 0).values())


def failures(definitions: dict[str, Any], names: Iterable[str], deadline: int) -> list[str]:
    """Wait until these checks pass, and return a message for each that does not."""
    chosen = pick(definitions, list(names))
    results = wait_for(chosen, deadline)
    return [failure_text(name, chosen[name], result) for name, result in results.items() if not result.ok]


def pass_gate(plan: Plan, definitions: dict[str, Any], deadline: int) -> None:
    """Wait until all checks pass that are required before a unit's action. Raises UnitError."""
    lines = failures(definitions, plan.gate, deadline)
    if lines:
        raise UnitError(
            f"{plan.wanted.name} needs a {plan.action}, but was left alone, since these checks did not pass within "
            f"{deadline} s\n" + "\n".join([*lines, *(f"why a {plan.action}: {reason}" for reason in plan.reasons)])
        )


def set_enablement(plans: list[Plan]) -> None:
    """Enable and disable units. Each call makes systemd read all units again. Raises UnitError."""
    for verb in ("enable", "disable"):
        if names := [plan.wanted.name for plan in plans if plan.enablement == verb]:
            units_io.systemctl(verb, names)


@dataclass(frozen=True)
class Waiting:
    """A unit that is starting. old_invocation: of the process that has to end first, or empty."""

    plan: Plan
    old_invocation: str = ""


class Act:
    """Carries out plans in their order."""

    def __init__(self, plans: list[Plan], definitions: dict[str, Any], deadline: int, wait: bool = True) -> None:
        """Take the plans. wait: whether the units that only have to be started have to be ready at the end."""
        self.plans = plans
        self.definitions = definitions
        self.deadline = deadline
        self.wait = wait
        self.touched = False
        # The units that were told to start, restart, reload or stop.
        self.applied: dict[str, Waiting] = {}
        # For each unit that is ready: its invocation, and since when.
        self._ready: dict[str, tuple[str, float]] = {}

    def run(self, with_enablement: bool = True) -> None:
        """Carry out all plans and return when all units are ready. Raises UnitError."""
        self._read_unit_files()
        if with_enablement and any(plan.enablement != "none" for plan in self.plans):
            self.touched = True
            set_enablement(self.plans)

        # Units that do not run yet may depend on each other, so all are started before waiting for any of them.
        waiting: list[Waiting] = []
        for plan in self.plans:
            if plan.disturbs or plan.action == "stop":
                self._wait(waiting)
                waiting = []
            pass_gate(plan, self.definitions, self.deadline)
            if plan.disturbs:
                self._wait([self._apply(plan)])
            elif plan.action == "stop":
                self._apply(plan)
            elif plan.action != "none":
                waiting.append(self._apply(plan))
            elif plan.waits:
                waiting.append(Waiting(plan))
        if self.wait:
            self._wait(waiting)

    def prove(self, everything: bool) -> None:
        """Wait until the restarted units have stayed ready. With everything, all that run. Raises UnitError."""
        self._wait(
            [
                self.applied.get(plan.wanted.name, Waiting(plan))
                for plan in self.plans
                if plan.wanted.ready and plan.wanted.state == "started" and (everything or plan.action == "restart")
            ],
            STAY_SECONDS,
        )

    def _read_unit_files(self) -> None:
        units = {plan.wanted.name: plan.unit for plan in self.plans}
        if any(plan.daemon_reload for plan in self.plans):
            units_io.daemon_reload()
            units = units_io.show(list(units))
        faults = [problem(plan.wanted, units[plan.wanted.name]) for plan in self.plans]
        if any(faults):
            raise UnitError("\n".join(fault for fault in faults if fault))

    def _apply(self, plan: Plan) -> Waiting:
        name, unit = plan.wanted.name, plan.unit
        waits_for_next_try = unit.sub.startswith("auto-restart")
        self.touched = True
        self.applied[name] = Waiting(plan, unit.invocation if plan.action == "restart" else "")
        try:
            if unit.active == "failed" or waits_for_next_try or plan.action == "restart":
                # Otherwise systemd may refuse to start it because of earlier failures.
                units_io.systemctl("reset-failed", [name])
            if plan.action in ("reload", "stop"):
                units_io.systemctl(plan.action, [name], self.deadline)
                return self.applied[name]
            # "start" would not end the pause between two automatic restarts.
            verb = "restart" if waits_for_next_try else plan.action
            units_io.systemctl(verb, [name], wait=False)
        except UnitError as error:
            raise UnitError(f"{error}\n{journal_text(name)}") from None
        return self.applied[name]

    def _wait(self, waiting: list[Waiting], stay: float = 0) -> None:
        """Wait until all these units are ready, and have been for stay seconds.

        Raises UnitError at the deadline, or when a unit has failed for good.
        """
        end = time.monotonic() + self.deadline + stay
        pause = pauses()
        while waiting:
            units = units_io.show([wait.plan.wanted.name for wait in waiting])
            monotonic = units_io.clock().monotonic
            states = {
                wait.plan.wanted.name: progress(units[wait.plan.wanted.name], wait.old_invocation) for wait in waiting
            }
            up = [wait.plan.wanted for wait in waiting if states[wait.plan.wanted.name] == "up"]
            results = wait_for(pick(self.definitions, [name for want in up for name in want.ready]), 0)
            left = []
            for wait in waiting:
                want, unit = wait.plan.wanted, units[wait.plan.wanted.name]
                failed = {name: results[name] for name in want.ready if name in results and not results[name].ok}
                ready = want in up and not failed and (bool(want.ready) or stable(unit, monotonic))
                if self._ready_for(want.name, unit, ready) < stay:
                    left.append((wait, unit, states[want.name], failed))
            if left and ("down" in states.values() or time.monotonic() > end):
                # A unit that has failed for good is why the others wait.
                left.sort(key=lambda found: found[2] != "down")
                raise UnitError("\n".join(self._not_ready(*found, "stay" if stay else "become") for found in left))
            waiting = [wait for wait, *_details in left]
            if waiting:
                proven = [since + stay - time.monotonic() for _invocation, since in self._ready.values()]
                time.sleep(min([next(pause), *(seconds for seconds in proven if seconds > 0)]))

    def _ready_for(self, name: str, unit: Unit, ready: bool) -> float:
        """Return for how many seconds the unit's present process has been ready without a break, or -1."""
        if not ready:
            self._ready.pop(name, None)
            return -1
        if name not in self._ready or self._ready[name][0] != unit.invocation:
            self._ready[name] = (unit.invocation, time.monotonic())
        return time.monotonic() - self._ready[name][1]

    def _not_ready(self, wait: Waiting, unit: Unit, state: str, failed: dict[str, Result], verb: str) -> str:
        """Return the message about a unit. Its first line is the cause in the program's own words, if it has any."""
        name, plan = wait.plan.wanted.name, wait.plan
        after = (
            f" after its {plan.action}" if plan.action != "none" else " although it was starting" if plan.waits else ""
        )
        within = "" if state == "down" else f" within {self.deadline} s"
        seen = str(unit) if unit.running else explain_down(unit)
        cause = last_error_in_journal(units_io.journal(name)) if unit.crashes or state == "down" else ""
        cause = cause or next((result.seen for result in failed.values()), "")
        hints = [self.definitions[check].get("hint") for check in plan.wanted.ready[:1]]
        return "\n".join(
            [
                *([f"{name}: {cause}"] if cause else []),
                f"{name} did not {verb} ready{within}{after}: it is {seen}",
                *(failure_text(check, self.definitions[check], result) for check, result in failed.items()),
                # The checks of a process that is down have not run.
                *(f"  what to do: {hint}" for hint in hints if hint and not unit.running),
                journal_text(name),
            ]
        )


def journal_text(name: str) -> str:
    """Return the last lines of a unit's journal for an error message."""
    lines = units_io.journal(name) or ["(none)"]
    return "\n".join(
        [f"Last lines of the journal of {name}:", *(f"  {line}" for line in lines), f"More: journalctl -u {name}"]
    )
