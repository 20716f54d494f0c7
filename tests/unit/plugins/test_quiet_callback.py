# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The quiet output, as a user of the checkout sees it."""

from __future__ import annotations

import os
import subprocess
import sys
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible.executor.stats import AggregateStats
from ansible_collections.plainkube.cluster.plugins.callback.quiet import CallbackModule
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text import progress
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.task_text import error_of

ROOT = Path(__file__).resolve().parents[3]
ANSWER = """
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return dict(self._task.args)
"""
PLAYS = r"""
- name: A play without hosts
  hosts: "{{ [] }}"
  gather_facts: false

- name: Every kind of result
  hosts: alpha:beta
  gather_facts: false
  tasks:
    - name: Do nothing
      ansible.builtin.assert: {that: true}
    - name: Stay away
      ansible.builtin.debug:
      when: false
    - name: Lose a host
      answer: {unreachable: true, msg: The connection was refused by the port of this host.}
      ignore_unreachable: true
    - name: On one host
      run_once: true
      block:
        - name: Warn
          answer: {warnings: ["{{ 'The disk is slow. ' * 10 }}"]}
        - name: Change {{ 'a file' }}
          answer: {changed: "{{ item == 'new' }}", diff: {before: "old\n", after: "{{ item }}\n"}}
          loop: [old, new]
        - name: Report
          ansible.builtin.debug: {msg: "{{ item }}"}
          loop: [[one, "two\e[2J"], {counts: {created: 0}}]
          loop_control: {label: part}
        - name: Keep a secret
          answer: {failed: true, msg: "{{ item }}"}
          loop: [hunter2]
          no_log: true
          ignore_errors: true
        - name: Run a program
          answer: {failed: true, msg: It failed., rc: 3, stdout: "", stderr: no space, stderr_lines: [no space]}
          ignore_errors: true
        - name: Use a broken template
          ansible.builtin.debug: {msg: "{{ misspelt }}"}
          ignore_errors: true
        - name: Verify
          plainkube.cluster.health:
            checks: [passing, broken]
            deadline: 0
            definitions:
              passing: {type: command, argv: [/bin/true]}
              broken: {type: command, argv: [/bin/false]}
      rescue:
        - name: Give up
          ansible.builtin.assert: {that: false, fail_msg: "Rolled back: {{ ansible_failed_result.msg }}"}
"""


def run(folder, plays, *words, **environment):
    """Return the output without the lines that depend on the machine's speed."""
    (folder / "action_plugins").mkdir(exist_ok=True)
    (folder / "action_plugins/answer.py").write_text(ANSWER)
    (folder / "play.yml").write_text(plays)
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    command = [sys.executable, "-um", "ansible.cli.playbook", "-i", "alpha,beta,store", "-c", "local", "-f", "1"]
    done = subprocess.run(
        [*command, *words, folder / "play.yml"],
        env={**inherited, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), **environment},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert "PLAY RECAP" in done.stdout and "Callback dispatch" not in done.stdout, done.stdout
    return "".join(line for line in done.stdout.splitlines(keepends=True) if not line.startswith("running: "))


@pytest.fixture(scope="module")
def output(tmp_path_factory):
    return run(tmp_path_factory.mktemp("quiet"), PLAYS, "--diff")


@pytest.mark.parametrize(
    "text",
    [
        "The connection was refused",
        "unreachable (ignored): [beta] Lose a host\n  (see above)\n",
        "[WARNING]: The disk is slow.",
        "changed: [alpha] Change a file (new)\n--- before\n+++ after\n@@ -1 +1 @@\n-old\n+new\n",
        "ok: [alpha] Report (part)\n  one\n  two\\x1b[2J\n",
        "  counts:\n    created: 0\n",
        "failed (ignored): [alpha] Run a program\n  It failed.\n  rc: 3\n  stderr: no space\nfailed",
        "'misspelt' is undefined\nOrigin: ",
        "failed: [alpha] Verify\n  1 check did not pass",
        "/bin/false",
        "failed: [alpha] Give up\n  Rolled back: (see above)\n\nPLAY RECAP",
    ],
)
def test_what_is_shown_once(output, text):
    assert output.count(text) == 1, output


@pytest.mark.parametrize(
    "text", ["skipping", "without hosts", "Do nothing", "Stay away", "(old)", "hunter2", "passing"]
)
def test_what_is_not_shown(output, text):
    assert text not in output


def test_the_summary_is_wrapped(output):
    summary = output.partition("NEEDS ATTENTION")[2]
    assert " ".join(summary.split()).count("The disk is slow.") == 10
    assert max(map(len, summary.splitlines()[1:])) <= 96


def test_with_v_the_output_is_the_default(tmp_path):
    quiet, default = (
        sorted(run(tmp_path, PLAYS, "-v", "--diff", **chosen).partition("WHAT CHANGED")[0].splitlines())
        for chosen in ({}, {"ANSIBLE_STDOUT_CALLBACK": "default"})
    )
    assert quiet == default
    assert "skipping: no hosts matched" in quiet


def test_a_diff_is_shown_once_for_the_hosts_that_agree(tmp_path):
    diff = {"before": "old\n", "after": "{{ 'other' if inventory_hostname == 'store' else 'new' }}\n"}
    tasks = [{"name": name, "answer": {"changed": True, "diff": diff}} for name in ("Edit", "Edit again")]
    output = run(tmp_path, yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), "--diff")
    assert [output.count(line) for line in ("+new\n", "+other\n", "changed: [beta] Edit, as on alpha\n")] == [2, 2, 1]


def test_the_smoke_test_has_one_report_for_all_nodes(tmp_path):
    results = [{"name": "dns", "state": "passed"}, {"name": "mtu", "state": "not applicable", "seen": "no tunnel"}]
    check = {"answer": {"results": results}, "register": "__verify_answers", "when": "inventory_hostname != 'store'"}
    show = yaml.safe_load((ROOT / "roles/verify/tasks/connections.yml").read_text())[-1]
    output = run(tmp_path, yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": [check, show]}]))
    assert output.partition("\nPLAY RECAP")[0].splitlines()[-3:] == [
        "ok: [alpha] Show what was checked, and what could not be",
        "  alpha, beta: 1 check of the smoke test passed",
        "  alpha, beta: mtu: not applicable, no tunnel",
    ]


def test_each_fault_is_listed_once():
    for result in (Faults("Two errors.", ["a1", "b2"]).result, {"msg": "Two errors.\n- a1", "faults": ["a1", "b2"]}):
        assert error_of(result, "plainkube.cluster._preflight") == ("Two errors.\n- a1\n- b2", {})


def test_a_long_task_is_named_after_a_silence_and_then_each_minute():
    state = progress.Progress(0)
    state.running = {"alpha": ("Drain", 0), "beta": ("Drain", 1)}
    assert [state.line(now) for now in (4, 5, 64)] == ["", "running: [alpha, beta] Drain", ""]
    del state.running["alpha"]
    assert state.line(65) == "running: [beta] Drain (for 64 s)"
    state.running.clear()
    assert state.line(500) == ""
    state.running = {"alpha": ("Reboot", 500)}
    assert [state.line(now) for now in (501, 502)] == ["", "running: [alpha] Reboot"]


def test_a_task_with_more_hosts_than_forks_is_named_once_a_minute():
    state, lines = progress.Progress(0), []
    for now in range(3, 120):
        state.running = {f"worker-{now}": ("Read", now - 3)}
        lines += filter(None, [state.line(now)])
    assert lines == ["running: [worker-5] Read", "running: [worker-65] Read"]


def showing(display):
    callback = CallbackModule()
    callback._display = SimpleNamespace(verbosity=0, display=display, banner=display)
    return callback


def test_a_long_task_is_named_while_it_runs(monkeypatch):
    monkeypatch.setattr(progress, "SILENCE_SECONDS", 0)
    named = threading.Event()
    callback = showing(lambda line, **_: line == "running: [alpha] Drain" and named.set())
    task = SimpleNamespace(action="command", _uuid="1", get_name=lambda: "plainkube.cluster.maintain : Drain")
    callback.v2_runner_on_start(SimpleNamespace(get_name=lambda: "alpha"), task)
    assert named.wait(60)
    callback.v2_playbook_on_play_start(None)


def test_the_recap_of_many_hosts_only_lists_those_with_events(monkeypatch):
    monkeypatch.setattr("ansible.context.CLIARGS", {"check": False})
    lines, stats = [], AggregateStats()
    for number in range(1, 81):
        stats.increment({1: "changed", 2: "failures", 3: "dark"}.get(number, "ok"), f"worker-{number}")
    showing(lambda line, screen_only=False, **_: screen_only or lines.append(line)).v2_playbook_on_stats(stats)
    hosts = [line.partition(":")[0].strip() for line in lines[1:]]
    assert hosts == ["worker-1", "worker-2", "worker-3", "worker-4 to worker-80 (77 hosts)"]
    assert len(stats.processed) == 80
