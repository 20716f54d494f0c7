# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One step of a drill on one host.

Once there may be a fault, no step fails: it returns its `problem`, so that the rollback and the report follow.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.utils.display import Display

from ...module_utils._base.errors import PlainkubeError, printable, shortened
from ...module_utils._base.waiting import wait_for
from ...module_utils._checks.health import report
from ...module_utils._drills import injection, probing
from ...module_utils._drills.drill_host import PROGRAM, REASON, DrillError
from ...module_utils._host.files import PROGRAMS
from ...module_utils._lifecycle import drain_io, workloads_io
from .._components.check_definitions import named_definitions
from .._drills import verdict
from .._procedures.task import Task, say
from .._run.host_programs import files_of
from .._run.steps import Registered, Result

PAUSE_SECONDS = 1.5
STEADY_SECONDS = 30
# For all that a drill does besides the fault and the recovery.
SPARE_SECONDS = 300


class DrillEnded(Exception):
    """The time of the fault is up, or the drill is aborted."""


def program(module: str) -> dict[str, str]:
    """Return the files of one of the drill's programs, by their relative paths."""
    files = files_of(PROGRAM, f"plugins/module_utils/_drills/{module}.py")
    return {file["path"].removeprefix(PROGRAMS): file["content"] for file in files}


class Drill:
    """The drill on one host, with what a step has found so far."""

    def __init__(self, task: Task, plan: dict[str, Any], claim: str) -> None:
        self.task, self.plan, self.claim = task, plan, claim
        self.recovery = self.plan["experiment"]["rollback"]["recovery_seconds"]
        self.found: dict[str, Any] = {"changed": False, "problem": "", "samples": [], "now": 0, "events": []}

    def attempt(self, step: Callable[..., None], *arguments: Any) -> Result:
        """Return what a method has found. Its error becomes the problem."""
        try:
            step(self, *arguments)
        except (PlainkubeError, AnsibleConnectionFailure) as error:
            self.found["problem"] = shortened(str(error)).rstrip(".")
        return self.found

    def _poll(self) -> tuple[list[Any], float]:
        """Return all samples so far, and the observer's time."""
        [(now, news)] = self.task.call(partial(probing.samples, self.claim, len(self.found["samples"])))
        self.found.update(samples=self.found["samples"] + news, now=now)
        return self.found["samples"], now

    def _unsteady_after(self, seconds: float) -> list[str]:
        return wait_for(lambda: verdict.unsteady(self.plan, *self._poll()), seconds, PAUSE_SECONDS)

    def probe(self, accept_risks: list[str]) -> None:
        seconds = self.plan["seconds"] + self.recovery + SPARE_SECONDS
        order = {"run": self.claim, "probes": self.plan["probes"], "seconds": seconds}
        self.task.call(partial(probing.start, program("probing"), order))
        if failing := self._unsteady_after(STEADY_SECONDS):
            self.task.call(partial(probing.stop, self.claim))
            raise DrillError(
                f"These probes fail from {self.plan['observer']} even without a fault: {'; '.join(failing)}. "
                "No fault was injected. Fix that, and run the drill again."
            )
        if "replicas" not in accept_risks:
            with self.task.api() as api:
                workloads_io.note(api, list(self.plan["faults"]))

    def inject(self) -> None:
        if self.plan["experiment"]["action"]["hosts"] == "etcd-leader" and self._failed(["etcd-leads"], 0):
            raise DrillError("it is no longer etcd's leader")
        fault = self.plan["faults"][self.task.host]
        order = {**fault, "run": self.claim, "seconds": self.plan["seconds"]}
        [note] = self.task.call(partial(injection.begin, program("injection"), order))
        self.found.update(changed=True, note=note)

    def watch(self, injections: Registered, discard: list[str]) -> None:
        injected = self.task.registered(injections, may_be_skipped=True)
        if injected.keys() != self.plan["faults"].keys() or any(one["problem"] for one in injected.values()):
            return
        self.began = min(one["note"]["began"] for one in injected.values())
        self.end = max(one["note"]["injected"] for one in injected.values()) + self.plan["seconds"]
        self.failing: set[str] = set()
        try:
            if "drain" in self.plan["experiment"]["action"]:
                self._drain(discard)
            while True:
                self._look()
                time.sleep(PAUSE_SECONDS)
        except DrillEnded:
            return

    def _look(self) -> None:
        """Show what has changed. Raises DrillEnded."""
        samples, now = self._poll()
        failing = {name: failure for name, failure in {one[0]: one[3] for one in samples}.items() if failure}
        for name in sorted(self.failing ^ failing.keys()):
            self._say(f"{name} fails: {shortened(failing[name], 80)}" if name in failing else f"{name} passes")
        self.failing = set(failing)
        if reasons := verdict.exceeded(self.plan, self.plan["experiment"]["abort"]["outage"], samples, self.began, now):
            self.found["abort"] = "; ".join(reasons)
            self.found["events"].append([now, "abort condition is met"])
        if reasons or now >= self.end:
            raise DrillEnded

    def _say(self, words: str) -> None:
        Display().display(printable(f"{self.found['now'] - self.began:4.0f} s  {words}"))

    def _drain(self, discard: list[str]) -> None:
        nodes = list(self.plan["faults"])
        self.found["objection"] = f"the drain has not ended within {self.plan['seconds']} s"

        def waiting(words: str) -> None:
            self._say(words)
            self.found["events"].append([self.found["now"], words])

        with self.task.api() as api:
            # No cordon after the timer that removes it.
            self._look()
            evicted = drain_io.drain_nodes(
                api, nodes, REASON, discard, self.plan["seconds"] + SPARE_SECONDS, waiting, self._look
            )
        waiting(f"drain is done, evicted: {shortened(', '.join(evicted)) or 'no pod'}")
        del self.found["objection"]

    def undo(self) -> None:
        [note] = self.task.call(partial(injection.end, self.claim))
        self.found.update(changed=bool(note), note=note)

    def _failed(self, checks: list[str], seconds: int) -> list[str]:
        definitions = named_definitions(None, checks, self.task.templar, self.task.variables)
        [answer] = self.task.call(partial(report, definitions, seconds, False))
        return [f"the check {one['name']} fails ({one['seen']})" for one in answer["failures"]]

    def _recovery_left(self, rollbacks: Registered) -> int:
        undone = self.task.registered(rollbacks, may_be_skipped=True).values()
        ending = max((one.get("note", {}).get("ending", 0) for one in undone), default=0)
        return int(max(0, ending + self.recovery - time.time()) if ending else self.recovery)

    def check(self, checks: list[str], rollbacks: Registered, accept_risks: list[str]) -> None:
        self.found["problem"] = ", ".join(self._failed(checks, self._recovery_left(rollbacks)))
        if self.task.host == self.plan["observer"] and not self.found["problem"] and "replicas" not in accept_risks:
            with self.task.api() as api:
                missing = workloads_io.missing_after(api, self._recovery_left(rollbacks), say)
                # The report names them. The next procedure has no reason to wait for them.
                workloads_io.forget(api)
            self.found["problem"] = missing

    def finish(self, rollbacks: Registered) -> None:
        self._unsteady_after(self._recovery_left(rollbacks))
        self.task.call(partial(probing.stop, self.claim))


def probe(task: Task, *, plan: dict[str, Any], claim: str, accept_risks: list[str]) -> Result:
    """Start the probes. Fails unless they pass."""
    Drill(task, plan, claim).probe(accept_risks)
    return {"changed": False}


def inject(task: Task, *, plan: dict[str, Any], claim: str) -> Result:
    """Start the timer, then inject the fault."""
    return Drill(task, plan, claim).attempt(Drill.inject)


def watch(task: Task, *, plan: dict[str, Any], claim: str, injections: Registered, discard: list[str]) -> Result:
    """Watch the probes until the time is up or the drill is aborted."""
    return Drill(task, plan, claim).attempt(Drill.watch, injections, discard)


def undo(task: Task, *, plan: dict[str, Any], claim: str) -> Result:
    """Roll the fault back."""
    return Drill(task, plan, claim).attempt(Drill.undo)


def check(
    task: Task, *, plan: dict[str, Any], claim: str, checks: list[str], rollbacks: Registered, accept_risks: list[str]
) -> Result:
    """Wait until the host's health checks pass. The observer also waits for the pods that the fault has hit."""
    return Drill(task, plan, claim).attempt(Drill.check, checks, rollbacks, accept_risks)


def finish(task: Task, *, plan: dict[str, Any], claim: str, rollbacks: Registered) -> Result:
    """Wait until the probes pass, and stop them."""
    return Drill(task, plan, claim).attempt(Drill.finish, rollbacks)


def in_check_mode(task: Task) -> Result:
    return {"changed": False, "skipped": True, "msg": "The dry run of a drill ends with its plan."}
