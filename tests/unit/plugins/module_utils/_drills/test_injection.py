# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program of a fault rolls it back, however it ends. tests/faults/test_drills.py runs it under systemd."""

from __future__ import annotations

import json
import signal

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._drills import drill_host, injection
from ansible_collections.plainkube.cluster.plugins.module_utils._drills.drill_host import DrillError
from ansible_collections.plainkube.cluster.plugins.module_utils._host import run_lock
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.drain import ANNOTATION

STOP, START = "systemctl stop --no-block etcd.service", "systemctl start etcd.service"


class Host:
    """A host whose unit is about to start. The commands in `failing` fail."""

    def __init__(self):
        self.commands, self.failing, self.state = [], set(), "running"

    def run(self, *argv, text=""):
        self.commands.append(" ".join(argv))
        if self.commands[-1] in self.failing:
            raise DrillError("it fails")

    def arm(self, **fault):
        order = {"run": "r", "seconds": 0, "table": "", "kill": [], "freeze": [], "stop": ["etcd.service"], **fault}
        drill_host.install(injection.DIRECTORY, {}, order)
        injection.UNIT_FILE.touch()
        injection.NOTES.mkdir()
        (injection.NOTES / "r.wanted").touch()


@pytest.fixture
def host(tmp_path, monkeypatch):
    found = Host()
    for name in ("UNIT_FILE", "DIRECTORY", "NOTES"):
        monkeypatch.setattr(injection, name, tmp_path / name)
    monkeypatch.setattr(drill_host, "run", found.run)
    monkeypatch.setattr(commands, "printed_by", lambda _argv: found.state)
    monkeypatch.setattr(signal, "signal", lambda *_handler: None)
    monkeypatch.setenv(run_lock.PLACE_VARIABLE, str(tmp_path / "claim"))
    run_lock.acquire({"id": "r", "who": "me", "begins": True, "number": 0})
    return found


def test_the_fault_ends_by_itself_and_leaves_nothing(host, tmp_path):
    host.arm()
    assert injection.main() == 0
    assert host.commands[:2] == [STOP, START]
    assert list(injection.end("r")) == ["began", "injected", "ending", "ended"]
    assert [path.name for path in tmp_path.iterdir()] == ["claim"]


def test_a_frozen_unit_goes_on_without_a_restart(host):
    host.arm(stop=[], freeze=["etcd.service"])
    assert injection.main() == 0
    assert [command for command in host.commands if "etcd" in command] == [
        f"systemctl kill --signal={name} etcd.service" for name in ("STOP", "CONT")
    ]


def test_a_fault_that_fails_halfway_is_rolled_back(host):
    host.arm(seconds=900)
    host.failing = {STOP}
    assert injection.main() == 0
    assert START in host.commands


@pytest.mark.parametrize("state", ["running", "stopping"])
def test_after_a_failed_rollback_or_a_shutdown_the_next_start_only_rolls_back(host, state):
    host.arm()
    host.failing, host.state = {START}, state
    assert injection.main() == (state == "running")
    assert injection.UNIT_FILE.exists()
    host.commands, host.failing, host.state = [], set(), "starting"
    assert injection.main() == 0
    assert host.commands[0] == START


def test_no_fault_follows_the_claim_of_a_later_run(host):
    host.arm()
    run_lock.acquire({"id": "later", "who": "somebody", "begins": True, "number": 0})
    injection.main()
    assert STOP not in host.commands
    assert "somebody has started another run" in injection.end("r")["error"]


@pytest.mark.parametrize(("reason", "cordoned"), [("drill", False), ("maintenance", True)])
def test_only_the_cordon_of_a_drill_is_removed(host, monkeypatch, reason, cordoned):
    versions = [{"metadata": {"annotations": {ANNOTATION: reason}}, "spec": {"unschedulable": True}}]

    def ask(_server, _path, put=None):
        return versions.append(put) if put else json.loads(json.dumps(versions[-1]))

    monkeypatch.setattr(drill_host, "ask_api", ask)
    host.arm(stop=[], uncordon="a", api="")
    injection.main()
    assert bool(versions[-1]["spec"]) == bool(versions[-1]["metadata"]["annotations"]) == cordoned
