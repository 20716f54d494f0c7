# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Formatting the summary of a run from the results of its tasks."""

from __future__ import annotations

import re
import textwrap
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils._base.plain_text import WIDTH, columns, number_of, paragraph
from ...module_utils._host.files import PROGRAMS
from .host_groups import by_cause, host_list

# Actions on processes, the most important first.
DONE = frozendict(restart="restarted", reload="reloaded", stop="stopped", start="started")
REASONS_SHOWN = 2
PROCESSES_SHOWN = 3
OUR_PROGRAMS = "Plainkube's programs"
# The name under which a dry run keeps its table of changes for its last task.
DIFFERENCES = "differences"
# The file with the warnings about -e, which no task returns.
EARLY_WARNINGS = "warnings before the first task"
# The messages of these tasks say what a dry run of a procedure would do.
PLAN_TASKS = ("Show the plan", "Show which snapshot is restored")
MOMENT = re.compile(r" at [0-9-]+ [0-9:.]+ UTC")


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


def time_lines(plays: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return a line for each play that took a second or more, with all its batches."""
    seconds: dict[str, float] = {}
    for play in plays:
        seconds[play["name"]] = seconds.get(play["name"], 0) + play["seconds"]
    return [f"{total:5.0f} s  {name}" for name, total in seconds.items() if total >= 1]


def stage_of(task: str, message: object) -> str:
    """Return the stage that a task of our roles announces in its name or its message, or an empty string."""
    role, _colon, name = task.partition(" : ")
    said = [text for text in (name, message) if isinstance(text, str) and text.startswith("Stage ")]
    return said[0].partition(":")[0] if said and role.startswith("plainkube.cluster.") else ""


def plan_of(task: str, message: object) -> list[str]:
    """Return the lines of the plan that a task of our roles shows, if it does."""
    role, _colon, name = task.partition(" : ")
    if not (role.startswith("plainkube.cluster.") and name in PLAN_TASKS and message):
        return []
    return [str(line) for line in message] if isinstance(message, list) else [str(message)]


def table(
    changes: Sequence[Mapping[str, Any]], check_mode: bool, hosts: Sequence[str], stages: Sequence[tuple[str, int]] = ()
) -> list[str]:
    """Return the changes as lines of text. stages: each announcement of one, with the number of changes before it."""
    if not changes:
        return [f"Nothing {'would change' if check_mode else 'changed'} on {host_list(hosts) or 'any host'}."]
    first, *ends = [*(begin for _name, begin in stages), len(changes)]
    by_stage: dict[str, list[Mapping[str, Any]]] = {}
    for (name, begin), end in zip(stages, ends, strict=True):
        by_stage.setdefault(name, []).extend(changes[begin:end])
    return [*_by_hosts(changes[:first], check_mode), *(_stage_line(*stage, check_mode) for stage in by_stage.items())]


def _by_hosts(changes: Sequence[Mapping[str, Any]], check_mode: bool) -> list[str]:
    """Return each change once, below the hosts that have it. The largest group comes first."""
    by_host: dict[str, list[Mapping[str, Any]]] = {}
    for change in changes:
        by_host.setdefault(change["host"], []).append(change)
    alike: dict[tuple[str, str], dict[str, str]] = {}
    for host, own in sorted(by_host.items()):
        for (verb, text), count in Counter([*_processes(own, check_mode), *_others(own, check_mode)]).items():
            # In a dry run, every task that needs a process reports it.
            counted = f"{text} ({count} times)" if count > 1 and not check_mode else text
            alike.setdefault((verb, MOMENT.sub("", counted)), {})[host] = counted
    groups: dict[tuple[str, ...], list[tuple[str, str]]] = {}
    for (verb, shared), texts in alike.items():
        groups.setdefault(tuple(texts), []).append((verb, shared if len(texts) > 1 else next(iter(texts.values()))))
    lines: list[str] = []
    for hosts in sorted(groups, key=lambda hosts: (-len(hosts), hosts)):
        lines += [*paragraph(host_list(hosts), 0), *columns(groups[hosts])]
    return lines


def _stage_line(stage: str, changes: Sequence[Mapping[str, Any]], check_mode: bool) -> str:
    """Return how much a stage changed, and which processes it restarted."""
    if not changes:
        return f"{stage}: no changes reported"
    hosts = {change["host"] for change in changes}
    where = host_list(hosts) if len(hosts) == 1 else number_of(len(hosts), "host")
    processes = [process for change in changes for process in change["processes"] if process["action"] == "restart"]
    names = list(dict.fromkeys(process["name"].removesuffix(".service") for process in processes))
    restarts = f"; {_verb('restart', check_mode)} {_few(names, PROCESSES_SHOWN, ', ')}" if names else ""
    return f"{stage}: {number_of(len(changes), 'change')} on {where}{restarts}"


def incomplete(tasks_ran: bool, failed: bool, check_mode: bool) -> list[str]:
    """Return why the table of changes is not the whole answer, if so. tasks_ran: others than the validation."""
    if failed:
        return ["The dry run failed, so it does not show all that would change."] if check_mode else []
    if not tasks_ran:
        return ["No task has looked at the cluster. Check --limit, and run without --tags and --start-at-task."]
    return []


def attention(unreachable: Sequence[str], warnings: Sequence[str], hosts: Collection[str] = ()) -> list[str]:
    """Return what needs attention after the run: a line about hosts that did not answer, then the warnings."""
    left_out = ", ".join(sorted(set(unreachable)))
    silent = [f"No answer from {left_out}. Run this again when they are back."] if left_out else []
    return [*silent, *by_cause(warnings, hosts)]


def wrapped(text: str) -> str:
    """Return a text with its long lines wrapped. What continues a line is indented further than its beginning."""
    lines = []
    for line in text.split("\n"):
        indent = " " * (len(line) - len(line.lstrip()) + 2)
        lines.append(
            textwrap.fill(line, WIDTH, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)
        )
    return "\n".join(lines)


def _processes(changes: Sequence[Mapping[str, Any]], check_mode: bool) -> list[tuple[str, str]]:
    """Return a row for each process that is interrupted, with the reasons, and one for all that are started."""
    found = [
        (process["action"], process["name"].removesuffix(".service"), process["reasons"])
        for change in changes
        for process in change["processes"]
    ]
    rows = [
        (_verb(action, check_mode), f"{name}: {_few(_programs_as_one(reasons, f'{OUR_PROGRAMS} change'))}")
        for wanted in DONE
        for action, name, reasons in found
        if action == wanted != "start"
    ]
    started = dict.fromkeys(name for action, name, _reasons in found if action == "start")
    return [*rows, (_verb("start", check_mode), ", ".join(started))] if started else rows


def _others(changes: Sequence[Mapping[str, Any]], check_mode: bool) -> list[tuple[str, str]]:
    """Return the tasks that changed something other than processes."""
    verb = "would change" if check_mode else "changed"
    return [
        (verb, change["task"] + (f": {_few(_programs_as_one(texts, OUR_PROGRAMS))}" if texts else ""))
        for change in changes
        if not change["processes"]
        for texts in [[f"{item['what']} ({', '.join(item['reasons'])})" for item in change["changes"]]]
    ]


def _verb(action: str, check_mode: bool) -> str:
    return f"would {action}" if check_mode else DONE[action]


def _programs_as_one(texts: Sequence[str], instead: str) -> list[str]:
    """Return texts about files with one for all our program files. It comes last, because settings matter more."""
    others = [text for text in texts if not text.startswith(PROGRAMS)]
    return [*others, instead] if len(others) < len(texts) else others


def _few(texts: Sequence[str], shown: int = REASONS_SHOWN, separator: str = "; ") -> str:
    more = len(texts) - shown
    return separator.join(texts[:shown]) + (f"{separator}and {more} more" if more > 0 else "")
