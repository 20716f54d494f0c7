# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the samples of a drill mean: outages, the steady state, an abort, and the verdict. Pure functions."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

type Plan = Mapping[str, Any]
# The name of the probe, its start, its duration, and why it has failed.
type Sample = Sequence[Any]
# A probe that has no result for so long counts as failing.
SILENT_SECONDS = 10
STEADY_SAMPLES = 3
# Clocks and timers are not more exact.
SLACK_SECONDS = 3
HELD, REFUTED, ABORTED, INCONCLUSIVE = "held", "refuted", "aborted", "inconclusive"


class Outage(NamedTuple):
    """From a probe's first failure to its next success."""

    start: float
    end: float
    reason: str

    @property
    def seconds(self) -> float:
        return round(self.end - self.start, 1)


@dataclass(frozen=True)
class Timeline:
    """What has happened in a drill.

    notes: of each host with a fault, see injection. stuck: why a host's rollback is not confirmed. problems: what kept
    the drill from running as planned. objections: what refutes the hypothesis, besides the samples. unhealthy: health
    checks that fail afterwards.
    """

    samples: Sequence[Sample]
    now: float
    notes: Mapping[str, Mapping[str, Any]]
    abort: str = ""
    stuck: Mapping[str, str] = field(default_factory=dict)
    problems: Sequence[str] = ()
    objections: Sequence[str] = ()
    unhealthy: Sequence[str] = ()
    events: Sequence[Sequence[Any]] = ()

    @property
    def began(self) -> float:
        """The time of the first fault. Without one, that of the end."""
        return float(min((note["began"] for note in self.notes.values() if "began" in note), default=self.now))

    @property
    def ending(self) -> float:
        """The time at which the last rollback began."""
        return float(max((note.get("ending", self.now) for note in self.notes.values()), default=self.now))


def timeline_of(plan: Plan, results: Mapping[str, Mapping[str, Any]], now: float) -> Timeline:
    """Return the course of a drill from the results of _steps/drill_step.py, by step and host."""

    def problems(step: str) -> dict[str, str]:
        return {host: result["problem"] for host, result in results[step].items() if result["problem"]}

    watched, finished = (results[step][plan["observer"]] for step in ("watched", "finished"))
    seen = finished if finished["samples"] else watched
    notes = {
        host: {**results["injected"][host].get("note", {}), **results["undone"][host].get("note", {})}
        for host in plan["faults"]
    }
    lost = [f"the probes on {host} are lost ({why})" for host, why in problems("finished").items()]
    return Timeline(
        samples=seen["samples"],
        now=seen["now"] or now,
        notes=notes,
        abort=watched.get("abort") or watched["problem"],
        stuck=problems("undone"),
        problems=[*(f"the fault on {host} has failed ({why})" for host, why in problems("injected").items()), *lost],
        objections=[watched["objection"]] if "objection" in watched else [],
        unhealthy=[f"{host}: {why}" for host, why in problems("checked").items()],
        events=watched["events"],
    )


def outages(samples: Sequence[Sample], probe: str, since: float, now: float) -> list[Outage]:
    """Return the outages of a probe that have not ended before `since`. One that goes on ends now."""
    found: list[Outage] = []
    start, reason, heard = since, "", since
    for _name, at, took, failure in [*(one for one in samples if one[0] == probe), (probe, now, 0, "")]:
        if not reason and at - heard > SILENT_SECONDS:
            start, reason = heard, "the probe has no result"
        if failure and not reason:
            start, reason = at, failure
        elif reason and not failure:
            found.append(Outage(start, at, reason))
            reason = ""
        heard = max(at + took, since)
    return [outage for outage in found if outage.end > since]


def unsteady(plan: Plan, samples: Sequence[Sample], now: float) -> list[str]:
    """Return the probes whose last samples are not all good and recent, each with the reason."""
    found = []
    for probe in plan["probes"]:
        last = [one for one in samples if one[0] == probe["name"]][-STEADY_SAMPLES:]
        silent = len(last) < STEADY_SAMPLES or now - last[-1][1] > SILENT_SECONDS
        if reason := next((one[3] for one in reversed(last) if one[3]), "too few results" if silent else ""):
            found.append(f"{probe['name']} ({reason})")
    return found


def exceeded(plan: Plan, limits: Mapping[str, int], samples: Sequence[Sample], since: float, now: float) -> list[str]:
    """Return the probes with an outage that is longer than the limit of their kind."""
    found = []
    for probe in (probe for probe in plan["probes"] if probe["kind"] in limits):
        limit = limits[probe["kind"]]
        if over := [one for one in outages(samples, probe["name"], since, now) if one.seconds > limit]:
            worst = max(over, key=lambda one: one.seconds)
            found.append(f"{probe['name']} failed for {worst.seconds:g} s, and the limit is {limit} s ({worst.reason})")
    return found


def failed_percent(course: Timeline, probe: str) -> int:
    """Return how many percent of a probe's attempts have failed while the fault lasted."""
    failed = [bool(one[3]) for one in course.samples if one[0] == probe and course.began <= one[1] < course.ending]
    return math.ceil(100 * sum(failed) / len(failed)) if failed else 0


def _too_many_failures(plan: Plan, course: Timeline) -> Iterator[str]:
    """If every second request fails, no outage is long."""
    limits = plan["experiment"]["hypothesis"].get("failed_percent", {})
    for probe in plan["probes"]:
        share, limit = failed_percent(course, probe["name"]), limits.get(probe["kind"], 100)
        if share > limit:
            yield f"{probe['name']} failed in {share}% of the attempts, and the limit is {limit}%"


def not_recovered(plan: Plan, course: Timeline) -> list[str]:
    """Return what shows that the cluster is not as it was."""
    failing = [f"{probe} is not steady" for probe in unsteady(plan, course.samples, course.now)]
    return [*failing, *course.unhealthy]


def judge(plan: Plan, course: Timeline) -> tuple[str, list[str]]:
    """Return the verdict and its reasons."""
    if course.abort:
        return ABORTED, [course.abort]
    if course.problems:
        return INCONCLUSIVE, list(course.problems)
    limits = plan["experiment"]["hypothesis"]["longest_outage"]
    against = [*exceeded(plan, limits, course.samples, course.began, course.now), *course.objections]
    against += _too_many_failures(plan, course)
    if course.stuck or not_recovered(plan, course):
        against.append(f"the cluster has not recovered within {plan['experiment']['rollback']['recovery_seconds']} s")
    if against:
        return REFUTED, against
    doubts = list(_doubts(plan, course))
    return (INCONCLUSIVE, doubts) if doubts else (HELD, [])


def _doubts(plan: Plan, course: Timeline) -> Iterator[str]:
    """Yield the signs that the cluster has not had the planned fault."""
    for host, note in course.notes.items():
        if "ending" not in note or note["ending"] - note["injected"] < plan["seconds"] - SLACK_SECONDS:
            yield f"the fault on {host} ended early, by a reboot or because its unit was stopped"
    kinds = plan["experiment"]["hypothesis"]["fails"]
    names = [probe["name"] for probe in plan["probes"] if probe["kind"] in kinds]
    found = (one for name in names for one in outages(course.samples, name, course.began, course.now))
    # Single failures also happen without a fault.
    if not any(one.seconds > SLACK_SECONDS and one.start < course.ending for one in found):
        yield f"{' and '.join(kinds)} kept passing, so the fault may have had no effect"


def last_message(plan: Plan, course: Timeline) -> str:
    """Return the verdict, and the state in which the drill leaves the cluster."""
    verdict, reasons = judge(plan, course)
    opening = {
        HELD: "The hypothesis of the drill {} has held",
        REFUTED: "The hypothesis of the drill {} is refuted",
        ABORTED: "The drill {} was aborted",
        INCONCLUSIVE: "The drill {} proves nothing",
    }[verdict].format(plan["experiment"]["name"])
    said = [f"{opening}: {'; '.join(reasons)}." if reasons else f"{opening}."]
    for host, reason in course.stuck.items():
        said.append(f"The rollback on {host} is not confirmed ({reason}). The host keeps trying, also after a reboot.")
    if not course.stuck:
        said.append("No fault is left on any host.")
    if left := not_recovered(plan, course):
        said.append(f"The cluster is not known to be healthy: {'; '.join(left)}. Run plainkube.cluster.verify_cluster.")
    elif not course.stuck:
        said.append("The cluster is healthy.")
    return " ".join(said)
