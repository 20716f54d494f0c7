# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a cluster as one screen of text, however many hosts and problems it has."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from ...module_utils._base.errors import printable
from ...module_utils._base.plain_text import columns, duration, number_of, paragraph
from .._text.host_groups import host_list
from . import production

type State = Mapping[str, Any]
UNKNOWN = "unknown"
# Ansible adds up to ten for three hosts.
LINES = 30
# Of a row, and of what a check has seen.
LONGEST_ROW, LONGEST_PROBLEM = 150, 170


def _short(text: str, width: int) -> str:
    return textwrap.shorten(printable(text), width, placeholder=" ...")


def _counts(groups: Mapping[str, Sequence[str]], good: str) -> str:
    """Return how many are in the good state, and the names of the others."""
    total = len({host for hosts in groups.values() for host in hosts})
    others = (
        f"{state.replace('_', ' ')}: {host_list(hosts)}" for state, hosts in groups.items() if hosts and state != good
    )
    return "; ".join([f"{len(groups[good])} of {total} {good}", *others])


def _etcd(etcd: State | None) -> str:
    if not etcd:
        return UNKNOWN
    if not etcd["has_quorum"]:
        return f"no quorum: it needs {etcd['quorum']} of {number_of(etcd['voters'], 'member')}"
    spare = max(etcd["healthy"] - etcd["quorum"], 0)
    return (
        f"{etcd['healthy']} of {etcd['voters']} healthy, {spare or 'none'} may fail; leader {etcd['leader'] or UNKNOWN}"
    )


def _versions(versions: State) -> str:
    def of(name: str) -> str:
        found = versions[name]
        counted = (f"{version} ({number_of(len(hosts), 'host')})" for version, hosts in sorted(found.items()))
        return " and ".join(counted) if len(found) > 1 else next(iter(found), UNKNOWN)

    kubelet = "" if versions["kubelet"] == versions["kubernetes"] else f", kubelet {of('kubelet')}"
    return f"Kubernetes {of('kubernetes')}{kubelet}, etcd {of('etcd')}, containerd {of('containerd')}"


def _addresses(addresses: Sequence[State]) -> str:
    words = []
    for kind in dict.fromkeys(one["kind"] for one in addresses):
        own = [one for one in addresses if one["kind"] == kind]
        holders = {
            host for one in own for host in ([UNKNOWN] if one["holders"] is None else one["holders"] or ["nobody"])
        }
        which = own[0]["address"] if len(own) == 1 else f"({len(own)} addresses)"
        words.append(f"{kind} {which}: {host_list(holders)}")
    return "; ".join(words) or "none"


def _backups(backups: State) -> str:
    def of(kind: str, found: State) -> str:
        age = UNKNOWN if found["age"] is None else f"{duration(found['age'])} ago"
        if "claims" in found:
            age = f"{found['backed_up']} of {found['claims']}" + (f", the oldest {age}" if found["backed_up"] else "")
        return f"{kind} {age}" + (f", failing on {host_list(found['failing'])}" if found["failing"] else "")

    return "; ".join(of(kind, found) for kind, found in backups.items())


def _seconds_since(time: str, state: State) -> float:
    return (datetime.fromisoformat(state["time"]) - datetime.fromisoformat(time)).total_seconds()


def _expiry(state: State) -> str:
    if not (line := state["certificates"]["next_expiry"]):
        return UNKNOWN
    since = _seconds_since(line["not_after"], state)
    when = f"in {duration(-since)}" if since < 0 else f"{duration(since)} ago"
    others = "" if state["certificates"]["complete"] else f"; some are {UNKNOWN}"
    return f"{when}: {line['subject']}{others}"


def _regular_run(state: State) -> str:
    if not (run := state["regular_run"]) or run["state"] == "none":
        return "none" if run else UNKNOWN
    last = f"succeeded {duration(_seconds_since(run['succeeded'], state))} ago" if run.get("succeeded") else ""
    if run["state"] == "running":
        return f"began {duration(_seconds_since(run['began'], state))} ago, and has not succeeded yet"
    return last if run["state"] == "succeeded" else "; last ".join(filter(None, [run["state"], last]))


def _unfinished(state: State) -> str:
    if count := sum(problem["subject"] == "unfinished" for problem in state["problems"]):
        return f"{number_of(count, 'thing')}, see below"
    return "nothing" if state["unfinished"]["complete"] else f"nothing seen; some is {UNKNOWN}"


def _problem(problem: State) -> list[str]:
    hosts = f"{host_list(problem['hosts'])}: " if problem["hosts"] else ""
    said = paragraph(hosts + _short(problem["problem"], LONGEST_PROBLEM), 0, "- ")
    # A command stays whole and on one line, so that it can be copied.
    return [*said, f"  Next: {printable(' '.join(problem['next'].split()))}"]


def lines(state: State) -> list[str]:
    """Return the screen. Problems come before what production lacks, and that before warnings."""
    problems = state["problems"]
    rows = {
        "Hosts": _counts(state["hosts"], "answering"),
        "etcd": _etcd(state["etcd"]),
        "API servers": _counts(state["api"], "ready"),
        "Nodes": _counts(state["nodes"], "ready") if state["nodes"] else UNKNOWN,
        "Versions": _versions(state["versions"]),
        "Addresses": _addresses(state["addresses"]),
        "Backups": _backups(state["backups"]),
        "Next expiry": _expiry(state),
        "Regular run": _regular_run(state),
        "Unfinished": _unfinished(state),
    }
    title = f"Cluster {state['cluster']} " + (f"has {number_of(len(problems), 'problem')}." if problems else "is well.")
    shown = [title, *columns((name, _short(text, LONGEST_ROW)) for name, text in rows.items())]
    lacks = production.lines(state["production_lacks"])
    brief = [f"Production lacks: {', '.join(state['production_lacks'])} (docs/status.md)"] if lacks else []
    for number, problem in enumerate(problems):
        if len(shown) + len(own := _problem(problem)) + len(brief) + bool(problems[number + 1 :]) > LINES:
            shown.append(f"- and {len(problems) - number} more. -e status_report_json=FILE writes all of them.")
            break
        shown += own
    shown += lacks if len(shown) + len(lacks) <= LINES else brief
    warnings = [f"Warning: {_short(warning, LONGEST_PROBLEM)}" for warning in state["warnings"]]
    return [*shown, *warnings[: min(LINES - len(shown), 3)]]
