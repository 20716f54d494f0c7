# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Modules that use the API run in their action on the controller, and answer as they do in a process of their own."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
import tempfile
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.action.quota_info import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import api, client_settings
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import api_action
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.inline_module import InlineModule

ROOT = Path(__file__).resolve().parents[5]
PYTHON = "ansible_python_interpreter"


def kubeconfig(server, **user):
    return {
        "current-context": "a",
        "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
        "clusters": [{"name": "a", "cluster": {"server": server}}],
        "users": [{"name": "a", "user": user}],
    }


@pytest.mark.parametrize(
    ("case", "expected"),
    [
        ({}, "inline"),
        ({"route": "direct https://127.0.0.2:6443"}, "inline"),
        ({"route": "http://127.0.0.1:1"}, "module"),
        ({"transport": "ssh"}, "module"),
        ({"become": "sudo"}, "module"),
        ({"environment": {"KUBECONFIG": "other"}}, "module"),
        ({"python": "/opt/python"}, "module"),
        ({"python": None}, "module"),
        ({"arguments": {"api_key": "secret"}}, "module"),
        ({"arguments": {"kubeconfig": kubeconfig("", token="made-up-token")}}, "module"),
    ],
    ids=str,
)
def test_which_tasks_get_a_process_of_their_own(case, expected, monkeypatch):
    action, route = ActionModule.__new__(ActionModule), case.get("route", "direct")
    environment = [case.get("environment", {})]
    action._task = SimpleNamespace(async_val=0, check_mode=False, diff=False, delegate_to="a", environment=environment)
    action._connection = SimpleNamespace(transport=case.get("transport", "local"), become=case.get("become"))
    action._templar = SimpleNamespace(template=str)
    action.login = lambda _variables: SimpleNamespace(is_for=bool)
    action.on_host = lambda *_: ("module", action._task.environment[-1])
    monkeypatch.setattr(InlineModule, "run", lambda *given: ("inline", given[-1]))
    monkeypatch.setattr(api_action, "route_to", lambda *_: nullcontext(route))
    variables = {PYTHON: sys.executable, "ansible_delegated_vars": {"a": {PYTHON: case.get("python", sys.executable)}}}
    answer = action.run_module({"kubeconfig": "admin.conf", **case.get("arguments", {})}, variables)
    assert answer == (expected, {} if "transport" in case else {api.ROUTE: route})


def test_no_key_stays_on_disk_and_the_process_is_as_before(tmp_path, monkeypatch):
    def refuse(*_arguments, **_options):
        raise PlainkubeError(f"{len(list(tmp_path.iterdir()))} files, {os.environ.get('https_proxy')}")

    keys = {name: base64.b64encode(name.encode()).decode() for name in ("client-key-data", "client-certificate-data")}
    (tmp_path / "admin.conf").write_text(json.dumps(kubeconfig("https://127.0.0.1:1", **keys)))
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    monkeypatch.setattr(client_settings, "Tls", refuse)
    monkeypatch.setenv("https_proxy", "http://127.0.0.1:1")
    before = dict(os.environ), Path.cwd()
    module = InlineModule({"kubeconfig": "admin.conf", "state": "absent"}, False, False)
    assert module.run("_verify_workload", str(tmp_path), {}) == {"failed": True, "msg": "3 files, None"}
    assert [path.name for path in tmp_path.iterdir()] == ["admin.conf"]
    assert (dict(os.environ), Path.cwd()) == before


@pytest.mark.parametrize(
    "name", [path.stem for path in sorted(ROOT.glob("plugins/action/*.py")) if "    MODULE = " in path.read_text()]
)
def test_each_module_checks_its_arguments(name):
    with pytest.raises(PlainkubeError, match=r"misspelt\. Supported parameters include: .*kubeconfig"):
        InlineModule({"misspelt": 1}, True, False).run(name, ".", {})


def test_ansible_gets_the_same_result_both_ways(tmp_path):
    (tmp_path / "tenants.yml").write_text("{profiles: {}, tenants: {}}")
    task = {"plainkube.cluster.quota": {"kubeconfig": "missing", "tenants_file": "tenants.yml", "deadline": "3"}}
    task |= {"delegate_to": "localhost", "vars": {PYTHON: "{{ ansible_playbook_python }}"}}
    tasks = [
        {**task, "register": "inline"},
        {**task, "register": "packed", "environment": {"A": "b"}},
        # Newer versions of Ansible mark a result that they have parsed.
        {
            "assert": {
                "that": ["dict(inline, ansible_parsed=1) == dict(packed, ansible_parsed=1)", "'counts' in inline"]
            }
        },
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "a", "gather_facts": False, "tasks": tasks}]))
    done = subprocess.run(
        [sys.executable, "-m", "ansible.cli.playbook", "-i", "a,", "-c", "local", "--check", "-vvv", "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert ["Using module file" in part for part in done.stdout.split("\nTASK [")[1:3]] == [False, True]
    assert "No cluster to compare with" in done.stderr
