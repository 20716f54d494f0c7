# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changing a component on its host: files, certificates, links and processes together, with a rollback on failure."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from .._artifacts import artifacts_io
from .._artifacts.artifacts import ROOT, refuse
from .._base.errors import PlainkubeError
from .._host import certificates_io, files, files_io, run_lock, undo, units_io
from .._host.units import OWN_FILES, Plan, Unit, UnitError, Wanted, wanted_units
from . import command_trial
from .messages import ChangeSet, Preparation
from .restarts import Act, failures, pass_gate, plan_units, set_enablement

# The change has just waited for its whole deadline, so a rollback only allows for a check that fails once.
ROLLBACK_GATE_SECONDS = 10


class SwitchError(PlainkubeError):
    """A change has failed. The message also says in which state the host is."""


def prepare(request: Preparation) -> list[dict[str, Any]]:
    """Install new versions and create new keys next to those in use. Return what certificates need to be signed.

    Running processes are not affected. Raises PlainkubeError with the faults of all artifacts.
    """
    os.umask(0o022)
    Path(ROOT).mkdir(mode=0o755, parents=True, exist_ok=True)
    if request["artifacts"]:
        refuse(artifacts_io.act(ROOT, request["artifacts"], request["architecture"], only_beside=True))
    return [certificates_io.make_key(item) for item in request["keys"]]


def switch(*requests: ChangeSet) -> list[dict[str, Any]]:
    """Change components in this order, or roll all of them back. Return what their units needed."""
    with host_lock():
        return [plan.result() for plan in transaction([Switch(request) for request in requests])]


def transaction(switches: Sequence[Switch]) -> list[Plan]:
    """Apply the changes and return what the units needed. On failure, roll back and raise PlainkubeError."""
    for one in switches:
        one.check()
    # A newer run may have started during the wait at the gates.
    strict = any(want.before_restart for one in switches for want in one.wanted)
    with run_lock.holding(switches[0].request["run"], strict=strict):
        with switches[0].guarded():
            _change_all(switches)
        for one in switches:
            one.remove_directories()
    for one in switches:
        one.await_cluster()
    return [plan for one in switches for plan in one.plans]


def _change_all(switches: Sequence[Switch]) -> None:
    begun: list[Switch] = []
    try:
        for one in switches:
            if begun:
                # What has just started may have created directories.
                one.plan_files()
            one.save()
            begun.append(one)
            one.change()
        set_enablement([plan for one in switches for plan in one.plans])
        # The time for which they have to stay ready passes for all at once.
        for one in switches:
            one.prove()
    except (PlainkubeError, OSError) as error:
        lines = [_text(error)]
        if saved := [one for one in begun if one.is_saved]:
            lines += [f"{one.name} did not run before, so the new files stay." for one in begun if not one.is_saved]
            lines.append(_roll_back(saved))
        raise SwitchError("\n".join(lines)) from error
    for one in switches:
        one.finish()


def _roll_back(switches: Sequence[Switch]) -> str:
    """Return to the previous files and versions, if that is safe. Return in which state the host is."""
    try:
        touched = {name: unit for one in switches for name, unit in one.touched().items()}
        if refusal := next(filter(None, (one.refusal(touched) for one in switches)), ""):
            return f"This host was not rolled back and keeps its new files and versions, since {refusal}"
        # All files come first, since a process may read those of another component.
        for one in reversed(switches):
            one.restore(touched)
    except (PlainkubeError, OSError) as error:
        return (
            f"The rollback failed too, so this host may have both new and previous files: {_text(error)}\n"
            "Fix that, then run this again."
        )
    errors = []
    for one in switches:
        try:
            one.restart_former(touched)
        except (PlainkubeError, OSError) as error:
            errors.append(_text(error))
    done = "This host was rolled back to its previous files and versions"
    if errors:
        return f"{done}, but is not healthy with them either: " + "\n".join(errors)
    return f"{done} and is healthy. Fix the cause, then run this again."


@contextlib.contextmanager
def host_lock() -> Iterator[None]:
    """Keep other changes on this host waiting inside this context."""
    os.umask(0o022)
    Path(ROOT).mkdir(mode=0o755, parents=True, exist_ok=True)
    with artifacts_io.file_lock(f"{ROOT}/.lock"):
        yield


class Switch:
    """A change of one component."""

    def __init__(self, request: ChangeSet) -> None:
        """Take the changes that the controller has planned."""
        self.request = request
        self.name = request["component"]
        self.wanted = wanted_units(request["units"])
        self.definitions = request["definitions"]
        self.deadline = request["deadline"]
        # An earlier run was cut off, or could not roll back: what runs now has never passed its checks.
        self.unfinished = self.name in undo.unfinished()
        self.act: Act | None = None
        self.is_saved = False
        self.plans: list[Plan] = []
        self._before: list[Plan] = []
        self._changes: list[files_io.Change] = []

    def run(self) -> list[Plan]:
        """Apply this change in a transaction of its own."""
        return transaction([self])

    def plan_files(self) -> None:
        """Compare the new files with those on the host."""
        self._changes = files_io.plan_changes(self.request["files"], check_mode=False)

    def check(self) -> None:
        """Try the new command lines, and wait until the cluster can do without the units. Changes nothing."""
        self.plan_files()
        before = plan_units(self.wanted, inputs_must_exist=False)
        self._try_out(before, self._changes)
        self._pass_gates(before)

    def guarded(self) -> contextlib.AbstractContextManager[None]:
        """Return the context in which the host is changed."""
        return contextlib.nullcontext()

    def remove_directories(self) -> None:
        """Remove the directories that go. They come last, because their contents cannot be restored."""
        files_io.act([change for change in self._changes if _removes_directory(change)])

    def _try_out(self, before: list[Plan], changes: list[files_io.Change]) -> None:
        """Let each program that is about to start check its command line. Raises SwitchError."""
        contents = {change.wanted.path: change.wanted.content for change in changes if change.wanted.content}
        for plan in before:
            want = plan.wanted
            if want.trial and (want.name in self.request["interrupts"] or plan.action == "start"):
                said = command_trial.refusal(OWN_FILES + want.name, want.trial, contents, self.request["links"])
                if said:
                    raise SwitchError(
                        f"{want.name}: {said}\nThe program refused its new command line or configuration in a trial, "
                        "so it was neither stopped nor changed. Correct the variable that sets this, then run this "
                        "again."
                    )

    def save(self) -> None:
        """Note the state to which a rollback returns."""
        self._before = plan_units(self.wanted, inputs_must_exist=False)
        self.wanted = [self._with_passing(plan) for plan in self._before]
        if self._can_roll_back(self._before):
            undo.save(self.name, self._paths(), converters=[path for want in self.wanted for path in want.converters])
            self.is_saved = True

    def _can_roll_back(self, before: list[Plan]) -> bool:
        # A component that has never run has no previous state.
        return any(plan.unit.running for plan in before) or self.unfinished

    def finish(self) -> None:
        """Keep the change for good."""
        undo.forget(self.name)

    def _with_passing(self, plan: Plan) -> Wanted:
        """Return the unit with those checks of stays_ready that pass now: it has to pass them after its restart too."""
        want = plan.wanted
        names = want.stays_ready if plan.unit.running and want.name in self.request["interrupts"] else ()
        return replace(
            want, ready=(*want.ready, *(name for name in names if not failures(self.definitions, [name], 0)))
        )

    def await_cluster(self) -> None:
        """Wait until the cluster is healthy, before the next host has its turn. Raises SwitchError."""
        acted = [plan.wanted for plan in self.plans if plan.action != "none" or plan.waits or self.unfinished]
        names = [name for want in acted for name in want.cluster_ready] if self.request["wait"] else []
        lines = failures(self.definitions, names, self.deadline)
        if lines:
            raise SwitchError(
                f"{self.name} passed its own checks on this host and keeps the change, but the cluster did not become "
                f"healthy within {self.deadline} s\n" + "\n".join(lines)
            )

    def _pass_gates(self, before: list[Plan]) -> None:
        """Wait until the cluster can do without this host. Nothing has been changed yet."""
        for plan in before:
            if plan.wanted.name in self.request["interrupts"] and plan.unit.running:
                wanted = replace(plan, action="restart", reasons=tuple(self.request["interrupts"][plan.wanted.name]))
                pass_gate(wanted, self.definitions, self.deadline)

    def _paths(self) -> list[str]:
        certificates = [*self.request["certificates"], *self.request["attributes"]]
        pairs = [item[name] for item in certificates for name in ("certificate", "key")]
        return [*(item["path"] for item in self.request["files"]), *pairs, *self.request["links"]]

    def _write(self, changes: list[files_io.Change]) -> None:
        files_io.act(changes)
        for item in self.request["certificates"]:
            certificates_io.install(item)
        for item in self.request["attributes"]:
            certificates_io.set_attributes(item)
        artifacts_io.set_links(self.request["links"])

    def change(self) -> None:
        """Write the files, and wait until the units are ready with them."""
        changes = [change for change in self._changes if not _removes_directory(change)]
        self._write(changes)
        known = [OWN_FILES + unit.name for unit in self.wanted]
        if any(change.wanted.path.startswith(OWN_FILES) and change.wanted.path not in known for change in changes):
            # Such as a service that a timer starts. For units in the record, systemd itself says that it needs this.
            units_io.daemon_reload()
        self.plans = plan_units(self.wanted, inputs_must_exist=True)
        self.act = Act(self.plans, self.definitions, self.deadline, wait=self.request["wait"])
        self.act.run(with_enablement=False)

    def prove(self) -> None:
        """Wait until the restarted units have stayed ready."""
        if self.act:
            self.act.prove(everything=self.unfinished and self.request["wait"])

    def _newcomers(self) -> list[str]:
        return [plan.wanted.name for plan in self._before if plan.unit.load == "not-found"]

    def restore(self, touched: dict[str, Unit]) -> None:
        """Put the previous files and versions back, and stop the units that they did not have."""
        if newcomers := self._newcomers():
            units_io.systemctl("disable", newcomers)
            units_io.systemctl("stop", newcomers)
        self._end_converters(touched)
        undo.restore(self.name)
        # From here on, a boot must not undo what somebody repairs by hand.
        undo.forget(self.name)

    def touched(self) -> dict[str, Unit]:
        """Return the units that may have read the new files, with their present state."""
        before = self._before
        now = units_io.show([plan.wanted.name for plan in before])
        applied = self.act.applied if self.act else {}
        same = [plan.wanted.name for plan in before if now[plan.wanted.name].invocation == plan.unit.invocation]
        return {name: unit for name, unit in now.items() if self.unfinished or name in applied or name not in same}

    def refusal(self, touched: dict[str, Unit]) -> str:
        """Return why a rollback would do harm, and what to do instead. Empty if it is safe."""
        seconds = min(self.deadline, ROLLBACK_GATE_SECONDS)
        for want in (want for want in self.wanted if want.name in touched):
            converted = undo.converted(self.name) if want.converters else ""
            if converted and (not want.before_downgrade or failures(self.definitions, want.before_downgrade, seconds)):
                return f"{converted}. Fix the cause, then run this again."
            unit = touched[want.name]
            # A process that keeps crashing serves nobody.
            if unit.running or (unit.starting and not unit.crashes):
                lines = failures(self.definitions, want.before_rollback or want.before_restart, seconds)
                if lines:
                    return "\n".join([f"another restart of {want.name} is not safe now:", *lines])
        return ""

    def _end_converters(self, touched: dict[str, Unit]) -> None:
        """End the newer programs before the older ones come back, or they might still convert their data.

        Unlike after a stop, systemd starts them again if this run is cut off.
        """
        names = [want.name for want in self.wanted if want.converters and want.name in touched]
        alive = [name for name in names if touched[name].running or touched[name].starting]
        if alive and undo.converted(self.name):
            # One that keeps crashing may have ended by now.
            with contextlib.suppress(UnitError):
                units_io.kill(alive)

    def restart_former(self, touched: dict[str, Unit]) -> None:
        """Bring the units up with the previous files, and check them. Raises UnitError."""
        units_io.daemon_reload()
        wanted = [want for want in self.wanted if want.name not in self._newcomers()]
        former = [
            replace(want, before_restart=want.before_rollback or want.before_restart, failed=()) for want in wanted
        ]
        # A process that others depend on, and that has never read the new files, goes on as it is.
        plans = [
            plan.left_for_later() if plan.disturbs and plan.gate and plan.wanted.name not in touched else plan
            for plan in plan_units(former, inputs_must_exist=False)
        ]
        act = Act(plans, self.definitions, self.deadline)
        act.run()
        act.prove(everything=True)


def _removes_directory(change: files_io.Change) -> bool:
    return change.wanted.state == files.ABSENT and change.found.kind == files.DIRECTORY


def _text(error: Exception) -> str:
    return str(error) if isinstance(error, PlainkubeError) else f"{type(error).__name__}: {error}"
