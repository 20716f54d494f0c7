# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Formatting the summary of a run from the results of its tasks."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import columns

# Actions on processes, the most important first.
DONE = {"restart": "restarted", "reload": "reloaded", "stop": "stopped", "start": "started"}
REASONS_SHOWN = 2


def change_of(host: str, task: str, details: Mapping[str, Any]) -> dict[str, Any]:
    """Return a change. details: the result of the module component, empty for other modules."""
    units = [unit for unit in details.get("units", []) if unit["action"] != "none"]
    return {
        "host": host,
        "task": task.partition(" : ")[2] or task,
        "changes": details.get("changes", []),
        "processes": [{"name": unit["name"], "action": unit["action"], "reasons": unit["reasons"]} for unit in units],
    }


def times(plays: Sequence[Mapping[str, Any]], end: float) -> list[dict[str, Any]]:
    """Return the duration of each play."""
    ends = [*(play["begin"] for play in plays[1:]), end]
    return [
        {"name": play["name"], "seconds": round(stop - play["begin"], 1)}
        for play, stop in zip(plays, ends, strict=True)
    ]


def table(changes: Sequence[Mapping[str, Any]], check_mode: bool, hosts: Sequence[str]) -> list[str]:
    """Return the changes as lines of text by host: processes first, then other changes."""
    if not changes:
        return [f"Nothing {'would change' if check_mode else 'changed'} on {', '.join(hosts) or 'any host'}."]
    lines: list[str] = []
    for host in sorted({change["host"] for change in changes}):
        own = [change for change in changes if change["host"] == host]
        lines += [host, *columns([*_processes(own, check_mode), *_others(own, check_mode)])]
    return lines


def incomplete(tasks_ran: bool, failed: bool, check_mode: bool) -> list[str]:
    """Return why the table of changes is not the whole answer, if so. tasks_ran: others than the validation."""
    if failed:
        return ["The dry run failed, so it does not show all that would change."] if check_mode else []
    if not tasks_ran:
        return ["No task has looked at the cluster. Check --limit, and run without --tags and --start-at-task."]
    return []


def attention(unreachable: Sequence[str], warnings: Sequence[str]) -> list[str]:
    """Return what needs attention after the run: a line about hosts that did not answer, then the warnings."""
    left_out = ", ".join(sorted(set(unreachable)))
    hosts = [f"No answer from {left_out}. Run this again when they are back."] if left_out else []
    return [*hosts, *dict.fromkeys(warnings)]


def _processes(changes: Sequence[Mapping[str, Any]], check_mode: bool) -> list[tuple[str, str]]:
    """Return a row for each process that is interrupted, with the reasons, and one for all that are started."""
    found = [
        (process["action"], process["name"].removesuffix(".service"), process["reasons"])
        for change in changes
        for process in change["processes"]
    ]
    rows = [
        (_verb(action, check_mode), f"{name}: {_few(reasons)}")
        for wanted in DONE
        for action, name, reasons in found
        if action == wanted != "start"
    ]
    # In a dry run, every task that needs a process reports it.
    rows = list(dict.fromkeys(rows)) if check_mode else rows
    started = dict.fromkeys(name for action, name, _reasons in found if action == "start")
    return [*rows, (_verb("start", check_mode), ", ".join(started))] if started else rows


def _others(changes: Sequence[Mapping[str, Any]], check_mode: bool) -> list[tuple[str, str]]:
    """Return the tasks that changed something other than processes."""
    verb = "would change" if check_mode else "changed"
    return [
        (verb, change["task"] + (f": {_few(texts)}" if texts else ""))
        for change in changes
        if not change["processes"]
        for texts in [[f"{item['what']} ({', '.join(item['reasons'])})" for item in change["changes"]]]
    ]


def _verb(action: str, check_mode: bool) -> str:
    return f"would {action}" if check_mode else DONE[action]


def _few(texts: Sequence[str]) -> str:
    more = len(texts) - REASONS_SHOWN
    return "; ".join(texts[:REASONS_SHOWN]) + (f"; and {more} more" if more > 0 else "")
