# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""maintain_hosts.yml."""

from __future__ import annotations

import pytest
from task_order.controller import FAILED, SILENT

WORK = ("drain", "updates:installed", "health", "reboot", "uncordon")


def maintain(play, order, faults=None):
    """Maintain these hosts. All but x need a reboot."""
    answers = {
        "maintenance_plan": {"lines": [], "hosts": list(order), "drained": list(order)},
        "updates:installed": lambda call: {"reboot": "" if call.host == "x" else "a new kernel", "outdated": []},
    }
    return play("maintain_hosts", order + "m", answers, faults, fails=bool(faults))


@pytest.fixture(scope="module")
def calls(play):
    return maintain(play, "xwa").calls


def test_one_host_at_a_time_in_the_order_of_the_plan(calls):
    calls.only(*WORK).require_order("* x", "* w", "* a")


def test_a_host_is_drained_for_its_updates_and_its_reboot(calls):
    for host in "wa":
        calls.only(f"* {host}").require_order("role:preflight", "drain", "updates:installed", "reboot", "uncordon")


def test_only_the_alerts_of_that_host_are_silenced(calls):
    assert calls.steps("silence", "drain", "uncordon")[:4] == ["silence m", "drain x", "uncordon x", "silence m"]
    assert calls.values("silence", "hosts") == [[host] for host in "xxwwaa"]
    assert calls.values("silence", "reason") == ["maintenance", ""] * 3


def test_a_host_only_reboots_if_that_is_due(calls):
    assert calls.hosts("reboot") == "wa"


def test_quorum_and_claim_are_checked_between_the_updates_and_the_reboot(calls):
    gate = calls.after("updates:installed a").before("reboot a")
    gate.require_order("health a", "claim a")
    assert {"etcd-others", "kube-apiserver-others"} <= set(*gate.values("health a", "checks"))


def test_a_node_reports_again_before_it_gets_pods(calls):
    assert "node-reports" in calls.after("reboot w").before("uncordon w").values("health w", "checks")[-1]


def test_each_host_is_asked_for_before_its_drain_and_is_back_before_the_next(calls):
    steps = ["interruption:before", "drain", "uncordon", "back"]
    assert calls.steps(*steps) == [f"{step} {host}" for host in "xwa" for step in steps]


def test_an_edge_host_hands_over_its_addresses_before_a_restart_or_a_reboot(play):
    answers = {
        "maintenance_plan": {"lines": [], "hosts": list("ef"), "drained": []},
        "updates:installed": lambda call: {"reboot": "a new kernel" * (call.host == "f"), "outdated": ["a.service"]},
    }
    calls = play("maintain_hosts", "awef", answers).calls
    assert calls.before("maintenance_plan").hosts("interruption:serves") == "ef"
    assert calls.after("maintenance_plan").steps("interruption:*", "services:*", "reboot") == [
        step
        for host, work in (("e", "services:restart"), ("f", "reboot"))
        for step in (
            *(f"interruption:serves {edge}" for edge in "ef"),
            *(f"{name} {host}" for name in ("interruption:before", "services:hand_over", work, "services:take_back")),
        )
    ]


@pytest.mark.parametrize("step", ["interruption:before w", "back w"])
def test_either_question_ends_the_run(play, step):
    assert not maintain(play, "wa", {step: FAILED}).afterwards.only(*WORK)


def test_earlier_runs_are_stopped_on_all_hosts_before_the_first_drain(calls):
    assert set(calls.before("drain").hosts("claim")) == set("xwam")


@pytest.mark.parametrize("step", ["drain a", "health a"], ids=["drain", "gate"])
def test_after_a_failure_the_node_is_uncordoned_and_no_host_reboots(play, step):
    run = maintain(play, "aw", {step: FAILED})
    assert run.afterwards.steps(*WORK) == ["uncordon a"]
    assert not run.calls.only("reboot")


def test_no_host_follows_one_that_falls_silent(play):
    assert not maintain(play, "wa", {"updates:installed w": SILENT}).afterwards.only("drain")
