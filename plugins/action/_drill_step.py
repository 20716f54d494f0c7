# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _drill_step: one step of a drill on one host.

Once there may be a fault, no step fails: it returns its `problem`, so that the rollback and the report follow.
"""

from __future__ import annotations

import time
from functools import partial
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.utils.display import Display
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError, printable, shortened
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.health_io import report
from ansible_collections.plainkube.cluster.plugins.module_utils._drills import fault_io, probes_io
from ansible_collections.plainkube.cluster.plugins.module_utils._drills.host_io import PROGRAM, REASON, DrillError
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import PROGRAMS
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain_io
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import ProcedureAction, registered
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.check_definitions import named_definitions
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import verdict
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_programs import files_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "step": {"type": "str", "choices": ["probe", "inject", "watch", "undo", "check", "finish"], "required": True},
    "plan": {"type": "dict", "required": True},
    "claim": {"type": "str", "required": True},
    "checks": {"type": "list", "elements": "str", "default": []},
}
PAUSE_SECONDS = 1.5
STEADY_SECONDS = 30
# For all that a drill does besides the fault and the recovery.
SPARE_SECONDS = 300


class Over(Exception):
    """The time of the fault is up, or the drill is aborted."""


def program(module: str) -> dict[str, str]:
    """Return the files of one of the drill's programs, by their relative paths."""
    files = files_of(PROGRAM, f"plugins/module_utils/_drills/{module}.py")
    return {file["path"].removeprefix(PROGRAMS): file["content"] for file in files}


class ActionModule(ProcedureAction):
    _requires_connection = True
    _supports_check_mode = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        self.variables, self.plan, self.claim, self.checks = task_vars, given["plan"], given["claim"], given["checks"]
        self.recovery = self.plan["experiment"]["rollback"]["recovery_seconds"]
        self.found: dict[str, Any] = {"changed": False, "problem": "", "samples": [], "now": 0, "events": []}
        if given["step"] == "probe":
            self._probe()
            return {"changed": False}
        try:
            getattr(self, f"_{given['step']}")()
        except (PlainkubeError, AnsibleConnectionFailure) as error:
            self.found["problem"] = shortened(str(error)).rstrip(".")
        return self.found

    def _poll(self) -> tuple[list[Any], float]:
        """Return all samples so far, and the observer's time."""
        [(now, news)] = self.call(self.variables, partial(probes_io.samples, self.claim, len(self.found["samples"])))
        self.found.update(samples=self.found["samples"] + news, now=now)
        return self.found["samples"], now

    def _unsteady_after(self, seconds: float) -> list[str]:
        return wait_for(lambda: verdict.unsteady(self.plan, *self._poll()), seconds, PAUSE_SECONDS)

    def _probe(self) -> None:
        seconds = self.plan["seconds"] + self.recovery + SPARE_SECONDS
        order = {"run": self.claim, "probes": self.plan["probes"], "seconds": seconds}
        self.call(self.variables, partial(probes_io.start, program("probes_io"), order))
        if failing := self._unsteady_after(STEADY_SECONDS):
            self.call(self.variables, partial(probes_io.stop, self.claim))
            raise DrillError(
                f"These probes fail from {self.plan['observer']} even without a fault: {'; '.join(failing)}. "
                "No fault was injected. Fix that, and run the drill again."
            )

    def _inject(self) -> None:
        if self.plan["experiment"]["action"]["hosts"] == "etcd-leader" and self._failed(["etcd-leads"], 0):
            raise DrillError("it is no longer etcd's leader")
        fault = self.plan["faults"][self.variables["inventory_hostname"]]
        order = {**fault, "run": self.claim, "seconds": self.plan["seconds"]}
        [note] = self.call(self.variables, partial(fault_io.begin, program("fault_io"), order))
        self.found.update(changed=True, note=note)

    def _watch(self) -> None:
        injected = registered(self.variables, "__drill_injected")
        if injected.keys() != self.plan["faults"].keys() or any(one["problem"] for one in injected.values()):
            return
        self.began = min(one["note"]["began"] for one in injected.values())
        self.end = max(one["note"]["injected"] for one in injected.values()) + self.plan["seconds"]
        self.failing: set[str] = set()
        try:
            if "drain" in self.plan["experiment"]["action"]:
                self._drain()
            while True:
                self._look()
                time.sleep(PAUSE_SECONDS)
        except Over:
            return

    def _look(self) -> None:
        """Show what has changed. Raises Over."""
        samples, now = self._poll()
        failing = {name: failure for name, failure in {one[0]: one[3] for one in samples}.items() if failure}
        for name in sorted(self.failing ^ failing.keys()):
            self._say(f"{name} fails: {shortened(failing[name], 80)}" if name in failing else f"{name} passes")
        self.failing = set(failing)
        if reasons := verdict.exceeded(self.plan, self.plan["experiment"]["abort"]["outage"], samples, self.began, now):
            self.found["abort"] = "; ".join(reasons)
            self.found["events"].append([now, "abort condition is met"])
        if reasons or now >= self.end:
            raise Over

    def _say(self, words: str) -> None:
        Display().display(printable(f"{self.found['now'] - self.began:4.0f} s  {words}"))

    def _drain(self) -> None:
        nodes, discard = list(self.plan["faults"]), self.variable(self.variables, "plainkube_drain_discard")
        self.found["objection"] = f"the drain has not ended within {self.plan['seconds']} s"

        def waiting(words: str) -> None:
            self._say(words)
            self.found["events"].append([self.found["now"], words])

        with self.api(self.variables) as api:
            # No cordon after the timer that removes it.
            self._look()
            evicted = drain_io.empty(
                api, nodes, REASON, discard, self.plan["seconds"] + SPARE_SECONDS, waiting, self._look
            )
        waiting(f"drain is done, evicted: {shortened(', '.join(evicted)) or 'no pod'}")
        del self.found["objection"]

    def _undo(self) -> None:
        [note] = self.call(self.variables, partial(fault_io.end, self.claim))
        self.found.update(changed=bool(note), note=note)

    def _failed(self, checks: list[str], seconds: int) -> list[str]:
        definitions = named_definitions(None, checks, self._templar, self.variables)
        [answer] = self.call(self.variables, partial(report, definitions, seconds, False))
        return [f"the check {one['name']} fails ({one['seen']})" for one in answer["failures"]]

    def _recovery_left(self) -> int:
        undone = registered(self.variables, "__drill_undone").values()
        ending = max((one.get("note", {}).get("ending", 0) for one in undone), default=0)
        return int(max(0, ending + self.recovery - time.time()) if ending else self.recovery)

    def _check(self) -> None:
        self.found["problem"] = ", ".join(self._failed(self.checks, self._recovery_left()))

    def _finish(self) -> None:
        self._unsteady_after(self._recovery_left())
        self.call(self.variables, partial(probes_io.stop, self.claim))
