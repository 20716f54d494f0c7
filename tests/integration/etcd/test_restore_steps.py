# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whole-cluster restores with real members: interrupted after each step, written to meanwhile, resumed and undone."""

from __future__ import annotations

import getpass
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import member_data
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.state_machine import (
    ORDER,
    START_MEMBERS,
    SWAP,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host import units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Unit
from ansible_collections.plainkube.cluster.plugins.modules import etcd_restore, etcd_restore_info
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import specification
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import etcd_restore_step
from etcd_servers import V3_7, EtcdServers, Member, binaries, cluster, wait_until

ETCD, API = "etcd.service", "kube-apiserver.service"


class Module:
    """The parts of AnsibleModule that the modules use."""

    check_mode = False

    def __init__(self, arguments: dict[str, Any], specification: dict[str, Any]) -> None:
        checked = ArgumentSpecValidator(specification).validate(arguments)
        assert not checked.error_messages, checked.error_messages
        self.params = checked.validated_parameters

    def warn(self, text: str) -> None:
        print(text)


class Hosts:
    """The hosts of a cluster whose members run as processes. The test itself acts as the clients."""

    def __init__(self, servers: EtcdServers, monkeypatch: pytest.MonkeyPatch) -> None:
        self.servers = servers
        self.writing = dict.fromkeys((member.name for member in servers.members), True)
        self.here = servers.member(0)
        # Generous, for busy machines. Tests that expect a timeout lower it.
        self.deadline = 120
        # The name of a host whose member does not come up.
        self.refuses_to_start = ""
        monkeypatch.setattr(units_io, "show", self.show)
        monkeypatch.setattr(units_io, "systemctl", self.systemctl)

    # Fake systemd of the host that the module currently runs on

    def show(self, names: list[str]) -> dict[str, Unit]:
        runs = {ETCD: self.here.running, API: self.writing[self.here.name]}
        return {name: Unit(load="loaded", active="active" if runs[name] else "inactive") for name in names}

    def systemctl(self, verb: str, names: list[str], _timeout: float = 0, wait: bool = True) -> None:
        assert wait or verb == "start"
        if names == [API] and verb in ("start", "stop"):
            self.writing[self.here.name] = verb == "start"
        elif verb == "stop":
            self.here.stop()
        elif verb == "start" and not self.here.running and self.here.name != self.refuses_to_start:
            self.here.start(wait=False)

    # The role

    def options(self, member: Member) -> dict[str, Any]:
        return self.servers.arguments(data_dir=str(member.data_dir), unit=ETCD, writers=[API])

    def look(self, member: Member) -> dict[str, Any]:
        self.here = member
        own = {**self.options(member), "endpoints": [member.endpoint]}
        return etcd_restore_info.gather(Module(own, etcd_restore_info.ARGUMENTS).params)

    def take(self, member: Member, step: dict[str, Any], snapshot: Path, undo: bool) -> dict[str, Any]:
        """Run a step on a host, as the role does."""
        self.here = member
        target = snapshot
        given = {
            "name": member.name,
            "members": {one.name: one.peer_url for one in self.servers.members},
            "etcd": str(binaries(member.version) / "etcd"),
            "owner": getpass.getuser(),
            "deadline": self.deadline,
            **self.options(member),
        }
        if step["state"] == "staged" and step["giver"]:
            target = self.servers.folder / f"{step['token']}.db"
            if not target.exists():
                giver = next(one for one in self.servers.members if one.name == step["giver"])
                made = {"state": "salvaged", "units": [ETCD], "snapshot": str(target), "token": step["kept"] or None}
                self.here = giver
                own = {**given, **self.options(giver), "endpoints": [giver.endpoint], **made}
                etcd_restore.Restore(Module(own, etcd_restore.ARGUMENTS)).run()  # type: ignore[arg-type]
                self.here = member
        told = {key: step[key] for key in ("state", "token", "run", "source", "revision")}
        units = [API] if step["writers"] else [ETCD]
        arguments = {**given, **told, "units": units, "snapshot": str(target), "undo": undo}
        try:
            return etcd_restore.Restore(Module(arguments, etcd_restore.ARGUMENTS)).run()  # type: ignore[arg-type]
        except PlainkubeError as error:
            return {"failed": True, "msg": str(error)}

    def run(self, snapshot: Path, until: str = "", **asked: Any) -> dict[str, Any]:
        """Run a restore and return its last step. If `until` is set, stop after the step with that title."""
        for step in self.steps(snapshot, **asked):
            if step["over"] or step["title"] == until:
                return step
        raise AssertionError("a run without an end")

    def steps(self, snapshot: Path, **asked: Any) -> Iterator[dict[str, Any]]:
        """Run a restore, yielding each step after it has run and then the final result."""
        members = {member.name: member for member in self.servers.members}
        wish = {"snapshot": str(snapshot), "state_dir": str(self.servers.folder / "state"), **asked}
        wish.update(cluster="tests", confirm="tests")
        names = {"members": [*members], "control_plane": [*members], "answers": "answers", "results": "results"}
        hostvars: dict[str, dict[str, Any]] = {name: {} for name in members}
        step: dict[str, Any] = {"look": True, "memory": {}}
        while True:
            for name, member in members.items() if step["look"] else ():
                try:
                    hostvars[name]["answers"] = self.look(member)
                except PlainkubeError as error:
                    hostvars[name]["answers"] = {"failed": True, "msg": str(error)}
            arguments = {**wish, **names, "memory": step["memory"]}
            checked = (
                ArgumentSpecValidator(specification(etcd_restore_step.run)).validate(arguments).validated_parameters
            )
            task_vars = {"hostvars": hostvars, "ansible_play_hosts_all": [*members]}
            # An immediate refusal is not a step, so "over" defaults to True.
            step = {"over": True, **etcd_restore_step.Decision(checked, task_vars, False).result()}
            for name in step["hosts"] if not step["over"] else ():
                hostvars[name]["results"] = self.take(members[name], step, snapshot, checked["undo"])
            yield step
            if step["over"]:
                return

    def start(self) -> None:
        """Start everything that is stopped, like an operator who is unaware of the restore."""
        for member in self.servers.members:
            if not member.running:
                member.start(wait=False)
        for member in self.servers.members:
            member.wait_healthy()
        self.writing = dict.fromkeys(self.writing, True)

    def require_well(self) -> None:
        assert all(self.writing.values())
        for member in self.servers.members:
            member.wait_healthy()
            assert self.look(member)["next"] == ""


def kept_keys(folder: Path) -> list[bytes]:
    """Return the keys of data that was set aside."""
    with open_database(str(folder / "member/snap/db")) as database:
        return [found.key for found in database.keys(b"")]


@pytest.fixture
def one(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Hosts]:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        yield Hosts(servers, monkeypatch)


def test_a_run_that_ends_after_any_step_is_gone_on_with(one: Hosts, tmp_path: Path) -> None:
    """Clients resume between the runs, and their writes to the restored data are kept."""
    servers = one.servers
    servers.put("/old", "1")
    snapshot = tmp_path / "etcd.db"
    servers.member(0).etcdctl("snapshot", "save", str(snapshot))
    in_place = ORDER.index(START_MEMBERS)
    for number, command in enumerate(ORDER):
        print(f"cut off after: {command.title}")
        servers.put("/later", "1")
        again = one.look(servers.member(0))["finished_token"]
        assert one.run(snapshot, until=command.title, again=again)["title"] == command.title
        if number >= in_place:
            one.start()
            servers.put("/since", "1")
        end = one.run(snapshot, again=again)
        assert not end.get("failed"), end
        one.require_well()
        assert servers.get("/old") == b"1"
        assert servers.get("/later") is None
        assert (servers.get("/since") == b"1") == (number >= in_place)


def test_an_unfinished_restore_is_undone(one: Hosts, tmp_path: Path) -> None:
    servers = one.servers
    servers.put("/old", "1")
    snapshot = tmp_path / "etcd.db"
    servers.member(0).etcdctl("snapshot", "save", str(snapshot))
    servers.put("/later", "1")
    assert one.run(snapshot, until=SWAP.title)["msg"] == SWAP.title
    assert "did not finish, and is undone" in one.run(snapshot, undo=True)["msg"]
    one.require_well()
    assert servers.get("/later") == b"1"


def test_a_copied_inventory_and_a_changed_data_folder_are_refused(
    one: Hosts, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The first would replace another cluster's data, the second data that no member uses."""
    servers = one.servers
    servers.put("/kept", "1")
    snapshot = tmp_path / "etcd.db"
    servers.member(0).etcdctl("snapshot", "save", str(snapshot))
    authority = x509.make_authority("etcd", "production etcd", timedelta(days=1), 0, None, datetime.now(UTC))
    files = {"/etc/etcd/pki/ca.crt": x509.certificate_pem([authority.certificate])}
    with monkeypatch.context() as patch:
        patch.setattr(etcd_restore_info, "text_of", lambda path: files.get(path, ""))
        end = one.run(snapshot)
    assert end["failed"]
    assert "m0 belongs to the cluster 'production', not to 'tests'" in end["msg"]

    used = tmp_path / "used"
    (used / "member/wal").mkdir(parents=True)
    monkeypatch.setattr(member_data, "our_text", lambda _path: f"ExecStart=/usr/local/bin/etcd --data-dir={used}")
    end = one.run(snapshot)
    assert end["failed"]
    assert f"this member's data is in {used}, not in " in end["msg"]
    assert "Nothing was stopped or changed" in end["msg"]
    assert servers.get("/kept") == b"1"


@pytest.fixture
def three_hosts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Hosts]:
    with cluster(V3_7, folder=tmp_path) as servers:
        yield Hosts(servers, monkeypatch)


def count(servers: EtcdServers, prefix: str) -> int:
    done = servers.member(0).etcdctl("get", prefix, "--prefix", "--count-only", "--write-out=fields")
    return int(done.stdout.partition('"Count" :')[2].split()[0])


def test_what_was_written_to_an_unfinished_restore_is_never_lost(three_hosts: Hosts, tmp_path: Path) -> None:
    """The run dies after starting the members and clients resume. The restore is then run again and undone."""
    servers = three_hosts.servers
    servers.fill(50, prefix="/old/")
    snapshot = tmp_path / "etcd.db"
    servers.member(1).etcdctl("snapshot", "save", str(snapshot))
    servers.fill(50, prefix="/later/")
    begun = three_hosts.run(snapshot, until=START_MEMBERS.title)
    assert not begun.get("failed"), begun
    told = three_hosts.look(servers.member(2))["next"]
    assert "has not finished (swapped). Run plainkube.cluster.restore_etcd again as before to finish it" in told
    three_hosts.start()
    newest = servers.fill(1000, prefix="/since/")
    servers.etcdctl("compact", str(newest))

    end = three_hosts.run(snapshot)
    assert not end.get("failed"), end
    three_hosts.require_well()
    assert (count(servers, "/old/"), count(servers, "/later/"), count(servers, "/since/")) == (50, 0, 1000)

    undo = three_hosts.run(snapshot, undo=True)
    assert not undo.get("failed"), undo
    three_hosts.require_well()
    assert (count(servers, "/old/"), count(servers, "/later/"), count(servers, "/since/")) == (50, 50, 0)
    for member in servers.members:
        kept = kept_keys(Path(f"{member.data_dir}.before-{undo['token']}"))
        assert sum(key.startswith(b"/since/") for key in kept) == 1000
    back = three_hosts.run(Path(undo["token"]), source="kept")
    assert not back.get("failed"), back
    assert (count(servers, "/later/"), count(servers, "/since/")) == (0, 1000)


def test_a_survivor_that_runs_and_answers_nobody(three_hosts: Hosts, tmp_path: Path) -> None:
    """Two of three members lost their disks. The third restarted, has its data open and waits forever for a quorum."""
    servers = three_hosts.servers
    servers.fill(200)
    # A killed member may lose its last write. A linearizable read ensures that the survivor has caught up.
    servers.put("last", "write")
    servers.member(1).etcdctl("get", "last")
    servers.kill()
    for lost in (servers.member(0), servers.member(2)):
        lost.wipe()
    survivor = servers.member(1)
    survivor.start(wait=False)
    wait_until(lambda: three_hosts.look(survivor)["running"], "the survivor has opened its data")
    assert not three_hosts.look(survivor)["answers"]
    end = three_hosts.run(tmp_path, source="member", member=survivor.name)
    assert not end.get("failed"), end
    three_hosts.require_well()
    assert count(servers, "/registry/pods/") == 200


def test_a_member_that_does_not_start_brings_the_old_data_back(three_hosts: Hosts, tmp_path: Path) -> None:
    servers = three_hosts.servers
    servers.fill(50, prefix="/old/")
    snapshot = tmp_path / "etcd.db"
    servers.member(0).etcdctl("snapshot", "save", str(snapshot))
    servers.fill(50, prefix="/later/")
    three_hosts.deadline = 15
    broken = servers.member(2)
    three_hosts.refuses_to_start = broken.name
    end = three_hosts.run(snapshot)
    assert end["failed"]
    assert "The restore failed and was rolled back" in end["msg"]
    three_hosts.refuses_to_start = ""
    three_hosts.start()
    three_hosts.require_well()
    assert count(servers, "/later/") == 50
    assert not list(servers.folder.glob("*/data.undone*"))


@pytest.mark.parametrize("head_start", [1, 2, 4, 6])
def test_of_two_controllers_at_once_one_goes_on(one: Hosts, tmp_path: Path, head_start: int) -> None:
    servers = one.servers
    servers.put("/old", "1")
    snapshot = tmp_path / "etcd.db"
    servers.member(0).etcdctl("snapshot", "save", str(snapshot))
    servers.put("/later", "1")
    runs = {"first": one.steps(snapshot), "second": one.steps(snapshot)}
    for _step in range(head_start):
        next(runs["first"])
    ends = {}
    while runs:
        for name in [*runs]:
            step = next(runs[name])
            if step["over"]:
                ends[name] = step
                del runs[name]
    assert not ends["second"].get("failed"), ends
    assert "Another run has taken over" in ends["first"]["msg"]
    one.require_well()
    assert (servers.get("/old"), servers.get("/later")) == (b"1", None)
