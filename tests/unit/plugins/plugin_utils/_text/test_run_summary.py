# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.run_summary import (
    attention,
    change_of,
    incomplete,
    table,
    times,
)

FILE = {"what": "/etc/kubernetes/audit-policy.yml", "reasons": ["content"]}
RESTART = {
    "name": "kube-apiserver.service",
    "action": "restart",
    "reasons": ["/etc/kubernetes/audit-policy.yml changes"],
}
IDLE = {"name": "kube-scheduler.service", "action": "none", "reasons": []}


def component(host: str, **details: Any) -> dict[str, Any]:
    return change_of(host, "control_plane : Run the control plane", details)


def test_a_restart_is_told_with_its_reason() -> None:
    start = {"name": "kubelet.service", "action": "start", "reasons": ["it is inactive (dead)"]}
    changes = [
        component("alpha", changes=[FILE], units=[start, RESTART]),
        component("beta", changes=[FILE], units=[IDLE]),
    ]
    assert table(changes, False, []) == [
        "alpha",
        "  restarted  kube-apiserver: /etc/kubernetes/audit-policy.yml changes",
        "  started    kubelet",
        "beta",
        "  changed  Run the control plane: /etc/kubernetes/audit-policy.yml (content)",
    ]
    assert table(changes, True, [])[1].startswith("  would restart  kube-apiserver")


def test_a_host_is_named_once_and_long_lists_are_cut() -> None:
    many = [{"what": f"/etc/{number}", "reasons": ["new"]} for number in range(5)]
    lines = table([component("alpha", changes=many, units=[]), change_of("alpha", "Install packages", {})], False, [])
    assert lines[0] == "alpha"
    assert lines[1].endswith("/etc/1 (new); and 3 more")
    assert lines[2] == "  changed  Install packages"


def test_hosts_are_listed_by_name_and_not_in_the_order_of_their_answers() -> None:
    changes = [change_of(host, "Install packages", {}) for host in ("alpha", "gamma", "beta")]
    assert table(changes, False, [])[::2] == ["alpha", "beta", "gamma"]


def test_nothing_is_something_to_say_too() -> None:
    assert table([], True, ["alpha", "beta"]) == ["Nothing would change on alpha, beta."]


def test_a_play_takes_until_the_next_one() -> None:
    plays = [{"name": "one", "begin": 10.0}, {"name": "two", "begin": 12.5}]
    assert times(plays, 20.0) == [{"name": "one", "seconds": 2.5}, {"name": "two", "seconds": 7.5}]


def test_what_needs_attention_is_said_once() -> None:
    assert attention([], []) == []
    assert attention(["w2", "w1", "w2"], ["the disk is slow", "the disk is slow"]) == [
        "No answer from w1, w2. Run this again when they are back.",
        "the disk is slow",
    ]


def test_a_dry_run_names_a_process_once() -> None:
    start = {"name": "etcd.service", "action": "start", "reasons": ["it is inactive (dead)"]}
    lines = table([component("alpha", changes=[], units=[start, RESTART])] * 3, True, [])
    assert [line.split(":")[0].split() for line in lines[1:]] == [
        ["would", "restart", "kube-apiserver"],
        ["would", "start", "etcd"],
    ]


def test_a_run_that_has_not_seen_everything_says_so() -> None:
    assert incomplete(tasks_ran=True, failed=False, check_mode=True) == []
    assert "No task has looked" in incomplete(tasks_ran=False, failed=False, check_mode=False)[0]
    assert "The dry run failed" in incomplete(tasks_ran=True, failed=True, check_mode=True)[0]
