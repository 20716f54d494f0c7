# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbooks that only read, on replayed hosts of which some are off or frozen. The controller's side is real."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest
from documented_commands import printed

ROOT = Path(__file__).resolve().parents[2]


class Replay:
    """A project with the documented ansible.cfg, three hosts with all roles, and some workers."""

    def __init__(self, folder: Path, size: int = 3, **variables: object) -> None:
        self.folder = folder
        names = [f"node-{number}" for number in range(1, size + 1)]
        self.addresses = {name: f"127.9.{at // 250}.{at % 250 + 1}" for at, name in enumerate(names)}
        for name, address in self.addresses.items():
            host = {"name": name, "address": address, "texts": {"nodes": " ".join(names)}}
            (folder / f"{address}.json").write_text(json.dumps(host))
        first = {"hosts": dict.fromkeys(names[:3])}
        every = {"hosts": {name: {"ansible_host": address} for name, address in self.addresses.items()}}
        for host in every["hosts"].values():
            # Nothing connects to it, but the validation refuses loopback.
            host["plainkube_address"] = host["ansible_host"].replace("127.9.", "10.89.")
        own = {"plainkube_state_dir": str(folder / "state"), "plainkube_pod_cidr": "10.240.0.0/13", **variables}
        groups = {"all": {"vars": own}, "etcd": first, "control_plane": dict(first), "workers": every}
        (folder / "hosts.yml").write_text(json.dumps(groups))
        (folder / "ansible.cfg").write_text(printed("docs/install.md", "ini")[0])

    def make(self, state: str, *hosts: str) -> None:
        for host in hosts:
            (self.folder / f"{self.addresses[host]}.{state}").touch()

    def run(self, playbook: str, *words: str) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, ROOT / "tests/bench/replayed_ssh.py", self.folder, "-i", "hosts.yml", *words]
        variables = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        done = subprocess.run(
            [*command, f"plainkube.cluster.{playbook}"],
            cwd=self.folder,
            env={**variables, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "ANSIBLE_NOCOLOR": "1"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=500,
            check=False,
        )
        print(done.stdout)
        return done


def test_a_healthy_cluster_fits_on_a_screen_and_nothing_is_written(tmp_path):
    replay = Replay(tmp_path, plainkube_do_without=["alerts"], host_firewall_admin_networks=["127.9.0.0/16"])
    done = replay.run("status", "-e", "status_report_json=state.json")
    assert (done.returncode, "is well" in done.stdout) == (0, True)
    assert len(done.stdout.splitlines()) <= 40
    state = json.loads((tmp_path / "state.json").read_text())
    assert (state["etcd"]["leader"], state["production_lacks"]) == ("node-1", ["backup_server", "scheduler"])
    assert not (tmp_path / "state").exists()


@pytest.mark.parametrize("playbook", ["status", "verify_cluster"])
def test_hosts_that_are_off_or_frozen_are_named_and_the_other_is_read(tmp_path, playbook):
    replay = Replay(tmp_path)
    replay.make("frozen", "node-1")
    replay.make("off", "node-2")
    begin = time.monotonic()
    done = replay.run(playbook, "--timeout", "5")
    assert time.monotonic() - begin < 55
    assert done.returncode
    assert "1 of 3 answering; unknown: node-1, node-2" in done.stdout
    assert "node-1, node-2: no answer" in done.stdout
    assert "etcd 10 min ago" in done.stdout
    assert len(done.stdout.splitlines()) <= 40 or playbook != "status"


def test_without_any_host_everything_is_unknown(tmp_path):
    replay = Replay(tmp_path)
    replay.make("off", *replay.addresses)
    done = replay.run("status", "-e", "status_report_json=state.json")
    state = json.loads((tmp_path / "state.json").read_text())
    assert (done.returncode, state["well"], state["etcd"], state["nodes"]) == (2, False, None, None)


@pytest.mark.long
def test_500_hosts_fit_on_a_screen(tmp_path):
    replay = Replay(tmp_path, 500)
    replay.make("off", *list(replay.addresses)[10::7])
    done = replay.run("status")
    assert "430 of 500 answering" in done.stdout
    assert len(done.stdout.splitlines()) <= 60


def test_a_timer_needs_a_calendar(tmp_path):
    done = Replay(tmp_path).run("schedule_regular_run", "-e", "regular_run_calendar=sometimes")
    assert done.returncode
    assert "regular_run_calendar" in done.stdout


@pytest.mark.parametrize("words", [(), ("--check",)])
def test_removing_a_timer_that_is_not_there_changes_nothing(tmp_path, words):
    done = Replay(tmp_path).run("schedule_regular_run", "-e", "regular_run_timer=false", *words)
    assert (done.returncode, "\nNothing " in done.stdout) == (0, True)
