# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test helpers that restore a cluster member by member, as the playbook does."""

from __future__ import annotations

import getpass
import json
import subprocess
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from etcd_servers import EtcdServers, Member, binaries
from run_module import run_module

BUMP = 1_000_000_000
PREFIX = "/registry/pods/"


class Restore:
    """A cluster restore, run step by step on each member as the playbook does."""

    def __init__(self, servers: EtcdServers, snapshot: Path, token: str = "t1", **options: Any) -> None:
        self.servers = servers
        self.options: dict[str, Any] = {"snapshot": str(snapshot), "token": token, **options}

    def arguments(self, member: Member, state: str, **more: Any) -> dict[str, Any]:
        common = self.servers.arguments(
            state=state,
            data_dir=str(member.data_dir),
            name=member.name,
            members={one.name: one.peer_url for one in self.servers.members},
            etcd=str(binaries(member.version) / "etcd"),
            owner=getpass.getuser(),
            deadline=60,
        )
        return {**common, **self.options, **more}

    def step(self, member: Member, state: str, check: bool = False, **more: Any) -> dict[str, Any]:
        return run_module("etcd_restore", self.arguments(member, state, **more), check)

    def known(self, member: Member) -> dict[str, Any]:
        """Return the restore's progress on a member's host."""
        return run_module("etcd_restore_info", self.servers.arguments(data_dir=str(member.data_dir)))

    def all(self, state: str, check: bool = False, **more: Any) -> list[dict[str, Any]]:
        """Run a step on every member and assert that it succeeds."""
        answers = [self.step(member, state, check, **more) for member in self.servers.members]
        for answer in answers:
            assert not answer.get("failed"), answer["msg"]
        return answers

    def whole(self) -> dict[str, Any]:
        """Restore the whole cluster and return the result of the final check."""
        self.all("staged")
        self.servers.stop()
        self.all("swapped")
        self.servers.start()
        (checked,) = {json.dumps(self.step(self.servers.member(0), "checked"), sort_keys=True)}
        answer: dict[str, Any] = json.loads(checked)
        assert not answer.get("failed"), answer["msg"]
        self.all("finished")
        found: dict[str, Any] = answer["check"]
        return found


def refusal(answer: dict[str, Any]) -> str:
    assert answer.get("failed"), answer
    message: str = answer["msg"]
    return message


def warnings(answer: dict[str, Any]) -> str:
    """Return the module's warnings as JSON text, because their structure depends on the Ansible version."""
    assert not answer.get("failed"), answer["msg"]
    return json.dumps(answer.get("warnings", []))


def objects(servers: EtcdServers) -> dict[str, Any]:
    """Return all keys with their values and revisions, read from the first member."""
    answer = json.loads(servers.member(0).etcdctl("get", "", "--prefix", "--write-out=json").stdout)
    return {entry["key"]: entry for entry in answer.get("kvs", [])}


def snapshot_of(member: Member, target: Path) -> Path:
    member.etcdctl("snapshot", "save", str(target))
    return target


def start_watch(servers: EtcdServers, prefix: str, output: Path, revision: int = 0) -> subprocess.Popen[bytes]:
    """Start an etcdctl watch, from now or from a given revision, with its output redirected to a file."""
    command = [str(binaries(servers.version) / "etcdctl"), f"--endpoints={','.join(servers.endpoints)}"]
    with output.open("wb") as stream:
        return subprocess.Popen(
            [*command, "watch", "--prefix", f"--rev={revision}", prefix], stdout=stream, stderr=stream
        )


def beside(member: Member) -> list[str]:
    """Return the names of extra files next to a member's data directory and at its top level."""
    names = [path.name for path in member.data_dir.parent.iterdir() if path.name not in ("data", "log")]
    return sorted([*names, *(f"data/{path.name}" for path in member.data_dir.iterdir() if path.name != "member")])


def revision_of(member: Member) -> int:
    with open_database(str(member.data_dir / "member/snap/db")) as database:
        return database.revision
