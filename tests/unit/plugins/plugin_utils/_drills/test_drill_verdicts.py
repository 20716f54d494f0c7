# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict of a drill, its last message, and its report."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import reports, verdict
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills.experiments import load

PLAN = {
    "experiment": load("etcd-leader-killed"),
    "seconds": 60,
    "observer": "b",
    "faults": {"a": {}},
    "probes": [{"name": "writes", "kind": "api-writes"}, {"name": "member", "kind": "etcd-members"}],
    "action": "kill",
    "rollback": "start",
}
NOTE = {"began": 10, "injected": 10, "ending": 70, "ended": 72}


def samples(writes=(), member=range(10, 72), reason="timed out"):
    """Return a sample of each probe for each of 100 seconds. The arguments are the seconds in which they fail."""
    failing = {"writes": writes, "member": member}
    return [[name, at, 0.1, reason if at in down else ""] for at in range(100) for name, down in failing.items()]


def course(seen=None, **steps):
    """Return the course of a drill in which all is well, except for the given results of steps."""
    results = {
        "injected": {"a": {"note": {"began": 10, "injected": 10}}},
        "watched": {"b": {}},
        "undone": {"a": {"note": NOTE}},
        "checked": {"a": {}},
        "finished": {"b": {"samples": seen or samples(), "now": 100}},
        **steps,
    }
    empty = {"problem": "", "samples": [], "now": 0, "events": []}
    whole = {step: {host: empty | result for host, result in hosts.items()} for step, hosts in results.items()}
    return verdict.timeline_of(PLAN, whole, 100)


HEALTHY = "No fault is left on any host. The cluster is healthy."


@pytest.mark.parametrize(
    ("happened", "word", "words"),
    [
        (course(samples(writes=range(60, 75))), "held", f"has held. {HEALTHY}"),
        (course(samples(writes=range(10, 70, 2))), "refuted", "in 50% of the attempts, and the limit is 20%"),
        (course(samples(writes=range(60, 76))), "refuted", f"16 s, and the limit is 15 s (timed out). {HEALTHY}"),
        (course(samples(writes=range(71, 90))), "refuted", "writes failed for 19 s"),
        (course(samples(member=range(10, 100))), "refuted", "not known to be healthy: member (timed out) is not"),
        (course([one for one in samples() if not 20 < one[1] < 50]), "refuted", "the probe has no result"),
        (course(checked={"a": {"problem": "kubelet"}}), "refuted", "not known to be healthy: a: kubelet"),
        (course(watched={"b": {"objection": "slow drain"}}), "refuted", "is refuted: slow drain."),
        (course(watched={"b": {"abort": "too long"}}), "aborted", f"was aborted: too long. {HEALTHY}"),
        (course(watched={"b": {"problem": "no route"}}), "aborted", "no route"),
        (course(samples(member=[30])), "inconclusive", "may have had no effect"),
        (course(undone={"a": {"note": {"ending": 30}}}), "inconclusive", "on a ended early"),
        (course(injected={"a": {"problem": "no nft"}}, undone={"a": {}}), "inconclusive", "has failed (no nft)"),
        (course(finished={"b": {"problem": "gone"}}), "inconclusive", "not known to be healthy"),
    ],
)
def test_verdicts(happened, word, words):
    report = reports.report(PLAN, happened, "prod")
    assert report["verdict"] == word
    assert words in report["message"]
    assert f'class="verdict {word}"' in reports.as_html(report)


def test_a_host_that_does_not_confirm_its_rollback_is_never_called_whole():
    report = reports.report(PLAN, course(undone={"a": {"problem": "no route"}}), "prod")
    assert (report["verdict"], report["recovery_seconds"]) == ("refuted", None)
    assert "The rollback on a is not confirmed (no route)" in report["message"]
    assert "No fault is left" not in report["message"]
    assert "is healthy" not in report["message"]


def test_an_outage_that_goes_on_aborts_and_one_before_the_fault_does_not():
    limits = {"api-writes": 5}
    assert verdict.exceeded(PLAN, limits, samples(writes=range(8)), 10, 100) == []
    assert verdict.exceeded(PLAN, limits, samples(writes=range(94, 100)), 10, 100)


def test_the_steady_state_needs_recent_successes_in_a_row():
    assert verdict.unsteady(PLAN, samples(), 100) == []
    assert verdict.unsteady(PLAN, samples(writes=[97]), 100) == ["writes (timed out)"]
    assert len(verdict.unsteady(PLAN, samples(), 120)) == len(verdict.unsteady(PLAN, [], 0)) == 2


def test_the_report_counts_from_the_fault_and_escapes_what_servers_say():
    report = reports.report(PLAN, course(samples(reason='"><script>')), "<script>")
    assert (report["fault_seconds"], report["recovery_seconds"]) == (60, 2)
    assert report["probes"][1]["outages"] == [{"start": 0, "end": 62, "seconds": 62, "reason": '"><script>'}]
    page = reports.as_html(report)
    assert "<script" not in page
    assert 'class="down" style="left:10.0%;right:28.0%"' in page
