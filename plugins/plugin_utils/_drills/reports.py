# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The report of a drill, as data and as HTML. Times are seconds since the fault began."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

import jinja2

from ...module_utils._host.certificates import moment
from .._run.data_files import DATA
from . import verdict
from .plan import description
from .verdict import Plan, Timeline

STAGES = frozendict(began="fault begins", ending="rollback begins", ended="rollback is done")
LIMITS = ("longest_outage", "failed_percent")
TICKS_AT_MOST = 7


def report(plan: Plan, course: Timeline, cluster: str) -> dict[str, Any]:
    """Return the report as data."""
    word, reasons = verdict.judge(plan, course)
    probes = [_probe(plan, course, probe) for probe in plan["probes"]]
    recovered = not course.stuck and not verdict.not_recovered(plan, course)
    ending = round(course.ending - course.began, 1)
    steady = max([ending, *(outage["end"] for probe in probes for outage in probe["outages"])])
    return {
        "cluster": cluster,
        "time": moment(datetime.fromtimestamp(course.began, UTC)),
        "experiment": plan["experiment"],
        "description": description(plan),
        "hosts": list(plan["faults"]),
        "verdict": word,
        "reasons": reasons,
        "message": verdict.last_message(plan, course),
        "fault_seconds": ending,
        "recovery_seconds": round(steady - ending, 1) if recovered else None,
        "observed": [
            round(min([course.began, *(one[1] for one in course.samples)]) - course.began, 1),
            round(course.now - course.began, 1),
        ],
        "events": [{"at": round(at - course.began, 1), "text": text} for at, text in sorted(_events(course))],
        "probes": probes,
    }


def _probe(plan: Plan, course: Timeline, probe: Mapping[str, Any]) -> dict[str, Any]:
    own, zero = [one for one in course.samples if one[0] == probe["name"]], course.began
    hypothesis, kind = plan["experiment"]["hypothesis"], probe["kind"]
    found = verdict.outages(own, probe["name"], zero, course.now)
    return {
        "name": probe["name"],
        "kind": kind,
        "limits": {key: hypothesis[key][kind] for key in LIMITS if kind in hypothesis.get(key, ())},
        "failed_percent": verdict.failed_percent(course, probe["name"]),
        "longest_outage": max((one.seconds for one in found), default=0),
        "outages": [
            {
                "start": round(one.start - zero, 1),
                "end": round(one.end - zero, 1),
                "seconds": one.seconds,
                "reason": one.reason,
            }
            for one in found
        ],
        "samples": [
            {"at": round(at - zero, 1), "seconds": took, "ok": not failure} for _name, at, took, failure in own
        ],
    }


def _events(course: Timeline) -> Iterator[tuple[float, str]]:
    for host, note in course.notes.items():
        yield from ((note[key], f"{host}: {words}") for key, words in STAGES.items() if key in note)
    yield from ((at, text) for at, text in course.events)


def as_html(found: Mapping[str, Any]) -> str:
    """Return a report as a self-contained HTML file. All texts in it are escaped."""
    first, last = found["observed"]
    span = max(last - first, 1)
    step = next(step for step in (5, 10, 20, 30, 60, 120, 300, 600, span) if span / step <= TICKS_AT_MOST)

    def percent(at: float) -> float:
        return float(round(100 * min(max(at - first, 0), span) / span, 2))

    environment = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    template = environment.from_string((DATA / "drill-report.html.j2").read_text(encoding="utf-8"))
    return template.render(**found, percent=percent, ticks=range(0, int(last) + 1, int(step)))
