# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Callback summary: ends a run with the changes on each host, the restarted processes, and the time of each play."""

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: aggregate
short_description: Summarise the changes, restarts and duration of a run
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Ends a run with a table of the changes on each host, the restarted processes with the reasons, and the time of each
    play. With C(--check), ends with what would happen, or with the plan of a procedure.
  - Hosts with the same change are listed together. An upgrade or a key rotation has one line for each stage. The file
    has every change and warning of every host.
  - Only changes of components and of the hardening have reasons. Of other tasks, only the name is shown.
  - Repeats at the end what needs attention, such as hosts that did not answer and the warnings of all tasks.
requirements:
  - Enabled in the configuration with C(callbacks_enabled = plainkube.cluster.summary), as in the C(ansible.cfg) of the
    checkout.
options:
  file:
    description: Path of a file on the controller that gets the summary as JSON. By default, no file is written.
    type: str
    env:
      - name: PLAINKUBE_SUMMARY
    ini:
      - section: callback_plainkube_summary
        key: file
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible.executor.task_result import CallbackTaskResult
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.callback import CallbackBase

from ..module_utils._base.errors import printable
from ..plugin_utils._run.facts_cache import place_of
from ..plugin_utils._text.run_summary import (
    DIFFERENCES,
    EARLY_WARNINGS,
    attention,
    change_of,
    incomplete,
    plan_of,
    stage_of,
    table,
    time_lines,
    times,
    wrapped,
)

WITH_REASONS = ("plainkube.cluster._component", "harden")
# These also run with any --tags.
VALIDATION = (
    "plainkube.cluster._validate_contract",
    "ansible.builtin.add_host",
    "ansible.builtin.validate_argument_spec",
)


class CallbackModule(CallbackBase):
    """Collects the events of a run."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "plainkube.cluster.summary"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self.changes: list[dict[str, Any]] = []
        self.plays: list[dict[str, Any]] = []
        self.plays_with_work: set[str] = set()
        self.stages: list[tuple[str, int]] = []
        self.warnings: list[str] = []
        self.unreachable: list[str] = []
        self.check_mode = False
        self.tasks_ran = False
        self.plan: list[str] = []
        self.has_drift = False
        self.has_status = False

    def v2_playbook_on_play_start(self, play: Play) -> None:
        """Record the start of a play."""
        self.check_mode = self.check_mode or bool(play.check_mode)
        self.plays.append({"name": play.get_name().strip(), "begin": time.monotonic()})

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:
        """Note the status, and give the check for drift the changes so far."""
        self.has_status |= task.args.get("do") == "status.show"
        if self.check_mode and task.args.get("do") == "drift":
            lines = table(self.changes, True, []) if self.changes else []
            place_of(DIFFERENCES).write_text("\n".join(lines), encoding="utf-8")

    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        """Record the changes and warnings of a task."""
        if stage := stage_of(result.task.get_name(), result.result.get("msg")):
            self.stages.append((stage, len(self.changes)))
        self._note(result)
        self.plan += plan_of(result.task.get_name(), result.result.get("msg")) if self.check_mode else []
        self.tasks_ran |= not {result.task.action, result.task.resolved_action}.intersection(VALIDATION)
        if result.result.get("changed"):
            action = result.task.resolved_action
            step = result.task.args.get("do") if action == "plainkube.cluster._step" else action
            details = result.result if step in WITH_REASONS else {}
            self.changes.append(change_of(result.host.get_name(), result.task.get_name(), details))

    def v2_runner_on_failed(self, result: CallbackTaskResult, ignore_errors: bool = False) -> None:
        """Record the warnings of a failed task."""
        self.has_drift |= result.task.args.get("do") == "drift"
        self._note(result)

    def v2_runner_on_unreachable(self, result: CallbackTaskResult) -> None:
        """Record a host that did not answer, unless its task expects that, as in the removal of a lost host."""
        if not result.task.vars.get("__cluster_may_be_lost"):
            self.unreachable.append(result.host.get_name())

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Show the summary, unless the output is JSON, and write the file."""
        plays = times(self.plays, time.monotonic())
        if place_of(EARLY_WARNINGS).exists():
            early = place_of(EARLY_WARNINGS).read_text(encoding="utf-8").splitlines()
            self.warnings[:0] = [warning for warning in early if warning not in self.warnings]
        # The status is a summary itself, and must fit on a screen.
        if "json" not in C.DEFAULT_STDOUT_CALLBACK and (self.changes or not self.has_status):
            self._show(plays, sorted(set(stats.processed) - set(self.unreachable)), stats)
        path = self.get_option("file")
        if path:
            summary = {
                "check_mode": self.check_mode,
                "changes": self.changes,
                "plays": plays,
                "warnings": self.warnings,
                "unreachable": self.unreachable,
            }
            Path(path).expanduser().write_text(json.dumps(summary, indent=2) + "\n", encoding="utf-8")

    def _note(self, result: CallbackTaskResult) -> None:
        self.plays_with_work.update(play["name"] for play in self.plays[-1:])
        self.warnings += [str(warning.event.msg) for warning in getattr(result, "warnings", ())]
        # What only the user can do, and what is no reason for a warning in each run.
        self.warnings += [line for line in result.result.get("_reminder", "").splitlines() if line not in self.warnings]

    def _show(self, plays: list[dict[str, Any]], hosts: list[str], stats: Any) -> None:
        failed = any(stats.failures.values()) or (bool(self.unreachable) and not self.tasks_ran)
        last = [*self.plan, *incomplete(self.tasks_ran, failed and not self.has_drift, self.check_mode)]
        changes = table(self.changes, self.check_mode, hosts, self.stages) if self.changes or not last else []
        notes = attention(self.unreachable, self.warnings, {*hosts, *self.unreachable})
        # Who approves a dry run reads its end.
        if self.check_mode:
            parts = {"NEEDS ATTENTION": notes, "WHAT WOULD CHANGE": [*changes, *last]}
        else:
            # A play that has skipped itself would name something that is not installed.
            durations = time_lines([play for play in plays if play["name"] in self.plays_with_work])
            parts = {"WHAT CHANGED": [*changes, *last, "", *durations], "NEEDS ATTENTION": notes}
        # Scripts search the output of other callbacks for whole messages.
        for_people = sys.stdout.isatty() or C.DEFAULT_STDOUT_CALLBACK == "plainkube.cluster.quiet"
        for title, lines in parts.items():
            if lines:
                self._display.banner(title)
            for line in lines:
                self._display.display(wrapped(printable(line)) if for_people else printable(line))
