# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import show_time
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.run_summary import (
    attention,
    change_of,
    incomplete,
    stage_of,
    table,
    time_lines,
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
    assert table(changes, False, []) == ["alpha, beta, gamma", "  changed  Install packages"]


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


def restart(host, *reasons):
    return component(host, units=[{**RESTART, "reasons": list(reasons)}])


def test_a_host_that_differs_stands_out_from_those_that_are_alike():
    hosts = [f"w{number}.dc1" for number in range(1, 21) if number != 12]
    changes = [*(restart(host, "/etc/x changes") for host in hosts), change_of("w3.dc1", "Reboot", {})]
    assert table(changes, False, []) == [
        "w1.dc1 to w11.dc1, w13.dc1 to w20.dc1 (19 hosts)",
        "  restarted  kube-apiserver: /etc/x changes",
        "w3.dc1",
        "  changed  Reboot",
    ]


def test_many_hosts_without_numbers_are_counted():
    assert table([], False, list("abcdefghijk")) == ["Nothing changed on a, b, c, d, e, f, g, h and 3 more (11 hosts)."]


def test_a_second_restart_is_not_hidden():
    assert table([restart("a", "/etc/x changes")] * 2, False, [])[1].endswith("/etc/x changes (2 times)")


def test_the_time_of_an_edit_is_only_shown_for_one_host():
    changes = [restart(host, f"/etc/x changed at {show_time(ord(host) * 1000)}") for host in "ab"]
    assert table(changes, False, []) == ["a, b", "  restarted  kube-apiserver: /etc/x changed"]
    assert table(changes[:1], False, [])[1].endswith("UTC")


def test_our_program_files_are_one_item_after_the_settings():
    paths = [*(f"/usr/local/lib/plainkube/{name}.py" for name in "abc"), "/etc/x"]
    files = component("a", changes=[{"what": path, "reasons": ["content"]} for path in paths])
    assert table([restart("a", *(f"{path} changes" for path in paths)), files], False, [])[1:] == [
        "  restarted  kube-apiserver: /etc/x changes; Plainkube's programs change",
        "  changed    Run the control plane: /etc/x (content); Plainkube's programs",
    ]


def test_one_cause_has_one_warning():
    slow = [f"etcd member {host}: a write takes 21 ms (of {ord(host)} min)" for host in "cabdef"]
    others = ["a: port 80 is open", "b: port 22 is open", "x: not a host", "y: not a host"]
    assert attention([], [*slow, *others], set("abcdef")) == [f"{slow[1]} (likewise on b, c, d, e, f)", *others]


def test_the_first_host_does_not_hide_the_figure_of_a_worse_one():
    figures = {"a": 21, "b": 16, "c": 359, "d": 21}
    slow = [f"etcd member {host}: a write takes {figure} ms; the limit is 10 ms" for host, figure in figures.items()]
    assert attention([], slow, set(figures)) == [f"{slow[0]} (likewise on b with 16 ms, c with 359 ms, d)"]


def test_a_warning_without_a_figure_only_names_the_other_hosts():
    assert attention([], ["a: swap is on", "b: swap is on"], set("ab")) == ["a: swap is on (likewise on b)"]


def test_a_play_in_batches_has_one_time():
    assert time_lines([{"name": "Maintain the hosts", "seconds": 2}] * 80) == ["  160 s  Maintain the hosts"]


def test_a_procedure_has_a_line_for_each_stage():
    changes = [change_of("a", "Create the new keys", {}), *(restart(host, "x") for host in "abca")]
    stages = [("Stage trust", 1), ("Stage trust", 2), ("Stage soak", 4), ("Stage drop", 4)]
    assert table(changes, False, [], stages) == [
        "a",
        "  changed  Create the new keys",
        "Stage trust: 3 changes on 3 hosts; restarted kube-apiserver",
        "Stage soak: no changes reported",
        "Stage drop: 1 change on a; restarted kube-apiserver",
    ]


def test_only_our_roles_announce_stages():
    assert stage_of("plainkube.cluster.rotate_keys : Stage drop", None) == "Stage drop"
    assert (
        stage_of("plainkube.cluster.upgrade : Show the progress", "Stage 5 of 6, canary: a") == "Stage 5 of 6, canary"
    )
    assert not stage_of("plainkube.cluster.upgrade : Show the plan", ["Stage 5 of 6, canary: a"])
    assert not stage_of("website : Stage the release", None)
