# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The summary of a large run fits a screen, and its file has every detail."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.callback.summary import CallbackModule


def named(name, **more):
    return SimpleNamespace(get_name=lambda: name, **more)


def test_one_kubelet_setting_on_83_hosts(monkeypatch, tmp_path):
    hosts = [*(f"control-{number}" for number in (1, 2, 3)), *(f"worker-{number:02}" for number in range(1, 81))]
    lines, summary, path = [], CallbackModule(), "/var/lib/kubelet/config.yaml"
    monkeypatch.setattr(summary, "_display", SimpleNamespace(display=lines.append, banner=lines.append))
    monkeypatch.setattr(summary, "get_option", lambda _name: tmp_path / "summary.json")
    task = named("node : Run the kubelet", action="_component", resolved_action="plainkube.cluster._component")
    changes = [{"what": path, "reasons": ["content"]}]
    units = [{"name": "kubelet.service", "action": "restart", "reasons": [f"{path} changes"]}]
    summary.v2_playbook_on_play_start(named("Run the nodes", check_mode=False))
    for host in hosts:
        result = {"changed": True, "changes": changes, "units": units}
        summary.v2_runner_on_ok(SimpleNamespace(host=named(host), task=task, result=result))
    summary.v2_playbook_on_stats(SimpleNamespace(processed=hosts, failures={}))
    assert lines[: lines.index("")] == [
        "WHAT CHANGED",
        "control-1 to control-3, worker-01 to worker-80 (83 hosts)",
        f"  restarted  kubelet: {path} changes",
    ]
    written = json.loads((tmp_path / "summary.json").read_text())
    assert list(written) == ["check_mode", "changes", "plays", "warnings", "unreachable"]
    assert written["changes"] == [
        {"host": host, "task": "Run the kubelet", "changes": changes, "processes": units} for host in hosts
    ]


def test_ansible_passes_on_both_kinds_of_announcement(tmp_path):
    change = {"debug": {}, "changed_when": True}
    tasks = [
        {"name": "plainkube.cluster.upgrade : Stage {{ 1 }}: take a snapshot", **change},
        {"name": "plainkube.cluster.upgrade : Show the progress", "debug": {"msg": "Stage {{ 2 }}: a"}},
        change,
        change,
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "a", "gather_facts": False, "tasks": tasks}]))
    command = [sys.executable, "-m", "ansible.cli.playbook", "-i", "a,", "-c", "local", tmp_path / "play.yml"]
    done = subprocess.run(
        command,
        cwd=Path(__file__).resolve().parents[3],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=True,
    )
    assert "\nStage 1: 1 change on a\nStage 2: 2 changes on a\n" in done.stdout


def test_a_host_that_may_be_lost_needs_no_attention(tmp_path):
    # The proxy command fails at once, so no connection is made.
    silent = {"ansible_connection": "ssh", "ansible_ssh_common_args": "-o ProxyCommand=false"}
    ping = {"ping": {}, "ignore_unreachable": True}
    tasks = [
        {**ping, "when": "inventory_hostname == 'a'", "vars": {"__cluster_may_be_lost": True}},
        {**ping, "when": "inventory_hostname == 'b'"},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "vars": silent, "tasks": tasks}]))
    subprocess.run(
        [sys.executable, "-m", "ansible.cli.playbook", "-i", "a,b", tmp_path / "play.yml"],
        cwd=Path(__file__).resolve().parents[3],
        env={**os.environ, "PLAINKUBE_SUMMARY": str(tmp_path / "summary.json")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        check=True,
    )
    assert json.loads((tmp_path / "summary.json").read_text())["unreachable"] == ["b"]


def test_a_play_that_skips_itself_has_no_time(monkeypatch):
    lines, summary, names = [], CallbackModule(), ("Run Prometheus", "Run etcd")
    monkeypatch.setattr(summary, "_display", SimpleNamespace(display=lines.append, banner=lines.append))
    for name in names:
        summary.v2_playbook_on_play_start(named(name, check_mode=False))
    summary.v2_runner_on_ok(SimpleNamespace(task=named("Run it", action="a", resolved_action="a"), result={}))
    summary._show([{"name": name, "seconds": 2} for name in names], ["alpha"], SimpleNamespace(failures={}))
    assert lines == ["WHAT CHANGED", "Nothing changed on alpha.", "", "    2 s  Run etcd"]
