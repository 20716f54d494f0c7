# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""plainkube.cluster.etcd_snapshot and etcd_snapshot_info with real servers."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import signal
import socket
import stat
import struct
import threading
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.client import Connection
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.pages import DamagedDatabase
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import snapshots_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.snapshots import (
    InvalidSnapshot,
    SnapshotOptions,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.snapshots_io import (
    LOCK_NAME,
    WORK_PREFIX,
    take_snapshot,
)
from etcd_servers import V3_6, V3_7, EtcdServers, binaries, cluster, wait_until
from module_processes import start_module
from run_module import run_module
from snapshot_runs import SECRET, current, flip, snapshot, visible


@pytest.fixture(scope="module")
def filled(three: EtcdServers) -> EtcdServers:
    """Three members with keys that were written, overwritten and deleted."""
    three.fill(500)
    three.put("/secret", SECRET)
    three.put("/twice", "one")
    three.put("/twice", "two")
    three.put("/gone", "soon")
    three.delete("/gone")
    return three


def key_count(servers: EtcdServers) -> int:
    """Return the number of keys that the cluster reports."""
    answer = servers.member(0).call("kv/range", key="AA==", range_end="AA==", count_only=True)
    return int(answer["count"])


# --- Taking a snapshot ------------------------------------------------------------------------------------------------


def test_a_snapshot_is_taken_of_a_follower_proven_and_described(filled: EtcdServers, tmp_path: Path) -> None:
    dest = tmp_path / "snapshots"
    answer = snapshot(filled, dest)
    assert answer["changed"] and answer["stderr_text"] == "", answer
    manifest, path = answer["manifest"], Path(answer["path"])
    assert visible(dest) == [path.name, path.name + ".json"]
    assert json.loads(Path(answer["manifest_path"]).read_text()) == manifest
    status = current(filled)
    assert manifest["revision"] == int(status["header"]["revision"])
    assert manifest["key_count"] == key_count(filled)
    assert manifest["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert manifest["size"] == path.stat().st_size
    assert manifest["cluster_id"] == f"{int(status['header']['cluster_id']):x}"
    assert manifest["member"] in {member.name for member in filled.followers()}
    assert manifest["verified"] == "file" and manifest["etcd_version"] == V3_7
    assert {member["name"] for member in manifest["members"]} == {"m0", "m1", "m2"}


@pytest.mark.parametrize("version", [V3_6, V3_7])
def test_keys_with_a_lease_are_proven_by_a_restore(version, tmp_path):
    """Kubernetes stores its events with leases."""
    with cluster(version, members=1, folder=tmp_path) as servers:
        servers.put("/event", "happened", lease=servers.member(0).call("lease/grant", TTL=600)["ID"])
        answer = snapshot(servers, tmp_path / "snapshots", verify="restore", etcd=str(binaries(version) / "etcd"))
    assert answer.get("changed") and answer["manifest"]["verified"] == "restore", answer


def test_nobody_else_may_read_it_and_no_secret_is_told(filled: EtcdServers, tmp_path: Path) -> None:
    dest = tmp_path / "snapshots"
    answer = snapshot(filled, dest)
    assert {stat.S_IMODE(path.stat().st_mode) for path in dest.iterdir()} == {0o600}
    assert stat.S_IMODE(dest.stat().st_mode) == 0o700
    assert SECRET.encode() in Path(answer["path"]).read_bytes()
    assert SECRET not in json.dumps(answer) and SECRET not in Path(answer["manifest_path"]).read_text()


def test_the_file_is_private_while_it_is_written(filled: EtcdServers, tmp_path: Path) -> None:
    """An etcdctl wrapper records the permissions at the time it is called."""
    spy = tmp_path / "spy"
    spy.write_text(
        "#!/bin/sh\nfor word; do case $word in */snapshot.db)\n"
        f'stat -c "%a" "$(dirname $word)" "$word.part" > {tmp_path}/modes;; esac; done\n'
        f'exec {binaries(V3_7) / "etcdctl"} "$@"\n'
    )
    spy.chmod(0o755)
    answer = snapshot(filled, tmp_path / "snapshots", etcdctl=str(spy))
    assert answer["changed"], answer
    assert (tmp_path / "modes").read_text().split() == ["700", "600"]


def test_while_keys_are_written_compacted_and_defragmented(filled: EtcdServers, tmp_path: Path) -> None:
    stop = threading.Event()

    def write() -> None:
        number = 0
        while not stop.is_set():
            number += 1
            revision = filled.put(f"/busy/{number % 50}", os.urandom(512))
            if number % 60 == 0:
                with contextlib.suppress(OSError):
                    filled.member(0).call("kv/compaction", revision=revision - 10)
                for member in filled.members:
                    member.call("maintenance/defragment")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        for _number in range(4):
            answer = snapshot(filled, tmp_path)
            assert answer.get("changed"), answer
        # Frequent compaction may remove the revision needed to compare the restored copy; the error must say so.
        compared = snapshot(filled, tmp_path, verify="restore")
        assert compared.get("changed") or "find out what compacts so often" in compared["msg"], compared
    finally:
        stop.set()
        writer.join()
    with open_database(answer["path"]) as database:
        assert len(list(database.select(bool))) == database.key_count == answer["manifest"]["key_count"]


# --- Choosing the member ----------------------------------------------------------------------------------------------


def test_another_cluster_is_refused(filled: EtcdServers, tmp_path: Path) -> None:
    identity = f"{int(current(filled)['header']['cluster_id']):x}"
    assert snapshot(filled, tmp_path, cluster_id=f"0x{identity.upper()}")["changed"]
    before = visible(tmp_path)
    refused = snapshot(filled, tmp_path, cluster_id="abc123")
    assert refused["failed"] and f"belongs to the cluster {identity}, not to abc123" in refused["msg"]
    assert visible(tmp_path) == before


def test_endpoints_of_two_clusters_are_refused(filled: EtcdServers, tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path, token="other") as other:
        arguments = filled.arguments(dest=str(tmp_path / "snapshots"), endpoints=[*filled.endpoints, *other.endpoints])
        refused = run_module("etcd_snapshot", arguments)
        assert refused["failed"] and "different clusters" in refused["msg"], refused


def test_an_endpoint_that_hangs_is_given_up(filled: EtcdServers, tmp_path: Path) -> None:
    follower = filled.followers()[0]
    follower.freeze()
    try:
        answer = snapshot(filled, tmp_path, timeout=2.0)
    finally:
        follower.thaw()
        follower.wait_healthy()
    assert answer.get("changed"), answer
    assert answer["manifest"]["member"] != follower.name


def test_nobody_answers(tmp_path: Path) -> None:
    for check in (True, False):
        answer = run_module(
            "etcd_snapshot", {"endpoints": ["http://127.0.0.1:9"], "dest": str(tmp_path / "snapshots")}, check=check
        )
        assert answer["failed"] and "no etcd endpoint answers" in answer["msg"] and "refused" in answer["msg"]


# --- Skipping the snapshot --------------------------------------------------------------------------------------------


def test_a_young_one_of_the_same_revision_is_enough(filled: EtcdServers, tmp_path: Path) -> None:
    first = snapshot(filled, tmp_path)
    again = snapshot(filled, tmp_path, min_age=3600)
    assert not again["changed"]
    assert (again["path"], again["manifest"]) == (first["path"], first["manifest"])
    assert snapshot(filled, tmp_path, min_age=3600, verify="restore")["changed"], "it was proven as a file only"
    filled.put("/new", "1")
    assert snapshot(filled, tmp_path, min_age=3600)["changed"]


def test_one_that_was_damaged_since_is_not_enough(filled: EtcdServers, tmp_path: Path) -> None:
    first = snapshot(filled, tmp_path, name="{revision}-{time}.db")
    flip(Path(first["path"]), Path(first["path"]).stat().st_size // 2)
    again = snapshot(filled, tmp_path, min_age=3600, name="{time}.db")
    assert again["changed"] and again["path"] != first["path"]
    assert Path(first["path"]).exists()


def test_one_from_the_future_is_not_young(filled: EtcdServers, tmp_path: Path) -> None:
    first = snapshot(filled, tmp_path, name="future.db")
    manifest = Path(first["manifest_path"])
    manifest.write_text(json.dumps({**json.loads(manifest.read_text()), "taken_at": "2999-01-01T00:00:00Z"}))
    assert snapshot(filled, tmp_path, min_age=3600)["changed"]


def test_check_mode_says_what_it_would_do_and_writes_nothing(filled: EtcdServers, tmp_path: Path) -> None:
    dest = tmp_path / "not" / "there"
    answer = snapshot(filled, dest, check=True)
    assert answer["changed"] and not dest.parent.exists()
    assert answer["source"]["endpoint"] in filled.endpoints
    assert answer["path"].startswith(f"{dest}/etcd-") and answer["space"]["free"] > answer["space"]["wanted"] > 0
    first = snapshot(filled, dest)
    before = visible(dest)
    again = snapshot(filled, dest, check=True, min_age=3600)
    assert not again["changed"] and again["path"] == first["path"] and visible(dest) == before
    stale = dest / f"{WORK_PREFIX}1"
    stale.mkdir()
    assert snapshot(filled, dest, check=True)["changed"] and stale.exists()


def test_a_fixed_name_is_replaced_by_a_proven_one_only(filled: EtcdServers, tmp_path: Path) -> None:
    first = snapshot(filled, tmp_path, name="etcd.db")
    refused = snapshot(filled, tmp_path, name="etcd.db", etcdctl=str(damaging(tmp_path)))
    assert refused["failed"], refused
    assert json.loads(Path(first["manifest_path"]).read_text()) == first["manifest"]
    assert hashlib.sha256(Path(first["path"]).read_bytes()).hexdigest() == first["manifest"]["sha256"]
    filled.put("/replaced", "1")
    second = snapshot(filled, tmp_path, name="etcd.db")
    assert second["path"] == first["path"] and second["manifest"]["revision"] > first["manifest"]["revision"]


# --- When something goes wrong ----------------------------------------------------------------------------------------


def damaging(folder: Path, command: str = 'printf X | dd of="$last" bs=1 seek=20000 conv=notrunc 2>/dev/null') -> Path:
    """Return an etcdctl wrapper that damages the saved snapshot and exits with status 0."""
    program = folder / "damaging-etcdctl"
    program.write_text(
        f'#!/bin/sh\n{binaries(V3_7) / "etcdctl"} "$@" || exit\n'
        f"for last; do :; done\ncase $last in */snapshot.db) {command};; esac\nexit 0\n"
    )
    program.chmod(0o755)
    return program


@pytest.mark.parametrize(
    ("command", "said"),
    [
        ('printf X | dd of="$last" bs=1 seek=20000 conv=notrunc 2>/dev/null', "SHA-256"),
        # The delay lets the streaming verification read the whole file before it is damaged.
        ('sleep 0.5; printf X | dd of="$last" bs=1 seek=20000 conv=notrunc 2>/dev/null', "SHA-256"),
        ('sleep 0.5; truncate -s -20 "$last"', "the last 20 bytes are missing"),
        ('truncate -s -32 "$last"', "is missing"),
        ('truncate -s -20 "$last"', "the last 20 bytes are missing"),
        ('printf xx >> "$last"', "2 bytes are too many"),
        ('truncate -s 20000 "$last"', "are missing"),
        (': > "$last"', "the file is empty"),
    ],
)
def test_what_came_damaged_is_never_kept(filled: EtcdServers, tmp_path: Path, command: str, said: str) -> None:
    program = damaging(tmp_path, command)
    dest = tmp_path / "snapshots"
    answer = snapshot(filled, dest, etcdctl=str(program))
    assert answer.get("failed") and said in answer["msg"], answer
    assert visible(dest) == []


def test_of_200_files_that_change_while_they_are_proven_none_is_kept(
    filled: EtcdServers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Change one byte after etcdctl exits, slightly later each time, until the change comes after the last read."""
    whole = Path(snapshot(filled, tmp_path / "whole")["path"])
    copying = tmp_path / "copying-etcdctl"
    copying.write_text(f'#!/bin/sh\nfor last; do :; done\ncp {whole} "$last"\n')
    copying.chmod(0o755)
    dest, connection = tmp_path / "snapshots", Connection(tuple(filled.endpoints), etcdctl=str(copying))
    run_command, manifest_of = snapshots_io.run_command, snapshots_io.plan.manifest_of

    def save(command: list[str], *rest: Any) -> Any:
        finished = run_command(command, *rest)
        change.args = (Path(command[-1]), 20_000)
        change.start()
        return finished

    def describe(*words: Any) -> Any:
        change.join()
        return manifest_of(*words)

    monkeypatch.setattr(snapshots_io, "run_command", save)
    monkeypatch.setattr(snapshots_io.plan, "manifest_of", describe)
    for number in range(200):
        change = threading.Timer(number / 5000, flip)
        with pytest.raises((DamagedDatabase, InvalidSnapshot)):
            take_snapshot(connection, SnapshotOptions(str(dest)))
        assert visible(dest) == []


def test_a_file_that_is_changed_during_its_rehearsal_is_not_kept(filled: EtcdServers, tmp_path: Path) -> None:
    """An etcdutl wrapper modifies the snapshot file after restoring it."""
    program = tmp_path / "changing-etcdutl"
    program.write_text(
        f'#!/bin/sh\n{binaries(V3_7) / "etcdutl"} "$@" || exit\n'
        'case "$2 $3" in "restore /"*) printf X | dd of="$3" bs=1 seek=20000 conv=notrunc 2>/dev/null;; esac\n'
    )
    program.chmod(0o755)
    dest = tmp_path / "snapshots"
    answer = snapshot(filled, dest, verify="restore", etcdutl=str(program), etcd=str(binaries(V3_7) / "etcd"))
    assert answer.get("failed") and "changed during verification" in answer["msg"], answer
    assert visible(dest) == []


@pytest.mark.parametrize("end", ["kill", "stop"])
def test_the_server_ends_in_mid_stream(end: str, tmp_path: Path) -> None:
    """etcdctl is paused when the first bytes arrive. The rest of the snapshot is too large for the buffers."""
    holding = tmp_path / "holding-etcdctl"
    holding.write_text(
        "#!/bin/sh\nfor last; do :; done\n"
        f'{binaries(V3_7) / "etcdctl"} "$@" & child=$!\n'
        'until [ -s "$last.part" ]; do :; done\n'
        f"kill -STOP $child; touch {tmp_path}/held\n"
        f"until [ -e {tmp_path}/go ]; do sleep 0.02; done\n"
        "kill -CONT $child; wait $child\n"
    )
    holding.chmod(0o755)
    dest = tmp_path / "snapshots"
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        servers.fill(5000, size=8192)
        process = start_module("etcd_snapshot", servers.arguments(dest=str(dest), etcdctl=str(holding)))
        wait_until((tmp_path / "held").exists, "bytes have come")
        server = servers.member(0).process
        assert server
        server.send_signal(signal.SIGKILL if end == "kill" else signal.SIGTERM)
        if end == "kill":
            server.wait()
        (tmp_path / "go").touch()
        answer = json.loads(process.communicate(timeout=60)[0])
    if end == "stop" and answer.get("changed"):
        # During a graceful shutdown the server may finish the transfer.
        assert answer["manifest"]["key_count"] == 5000
    else:
        assert answer["failed"] and " failed: " in answer["msg"], answer
        assert visible(dest) == []


class Resetting:
    """A TCP proxy for one server that resets each connection after a given number of response bytes."""

    def __init__(self, port: int, after: int) -> None:
        self.target, self.after, self.resets = port, after, 0
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"http://127.0.0.1:{self.socket.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.socket.accept()[0]
                server = socket.create_connection(("127.0.0.1", self.target))
                threading.Thread(target=self._asked, args=(client, server), daemon=True).start()
                threading.Thread(target=self._answered, args=(client, server), daemon=True).start()

    def _asked(self, client: socket.socket, server: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while part := client.recv(65536):
                server.sendall(part)

    def _answered(self, client: socket.socket, server: socket.socket) -> None:
        sent = 0
        with contextlib.suppress(OSError):
            while (part := server.recv(65536)) and sent < self.after:
                client.sendall(part)
                sent += len(part)
            if sent >= self.after:
                self.resets += 1
                # Closing with a linger time of zero sends RST instead of FIN.
                client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            # Shut down first: the other thread is still reading from this socket, which would delay the close.
            client.shutdown(socket.SHUT_RD)
        client.close()
        server.close()

    def close(self) -> None:
        self.socket.close()


def test_connections_that_are_reset_in_mid_stream(tmp_path: Path) -> None:
    dest = tmp_path / "snapshots"
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        servers.fill(200, size=8192)
        port = int(servers.endpoints[0].rsplit(":", 1)[1])
        proxy = Resetting(port, after=500_000)
        try:
            answer = snapshot(servers, dest, endpoints=[proxy.endpoint])
        finally:
            proxy.close()
        assert proxy.resets
        assert answer["failed"] and " failed: " in answer["msg"], answer
        assert visible(dest) == []
        assert snapshot(servers, dest)["manifest"]["key_count"] == 200


def test_the_disk_is_full(filled: EtcdServers, tmp_path: Path) -> None:
    """A file size limit simulates a disk that fills up unexpectedly."""
    full = tmp_path / "full-etcdctl"
    full.write_text(f'#!/bin/sh\nulimit -f 40\nexec {binaries(V3_7) / "etcdctl"} "$@"\n')
    full.chmod(0o755)
    first = snapshot(filled, tmp_path / "snapshots")
    before = visible(tmp_path / "snapshots")
    answer = snapshot(filled, tmp_path / "snapshots", etcdctl=str(full))
    assert answer["failed"] and " failed: " in answer["msg"] and "too large" in answer["msg"], answer
    assert visible(tmp_path / "snapshots") == before and Path(first["path"]).exists()


def test_what_a_killed_run_left_is_removed(filled: EtcdServers, tmp_path: Path) -> None:
    slow = tmp_path / "slow-etcdctl"
    slow.write_text(
        "#!/bin/sh\nfor last; do :; done\n"
        'case $last in */snapshot.db) head -c 100000 /dev/zero > "$last.part"; '
        f"echo $$ > {tmp_path}/pid; sleep 60;; esac\n"
        f'exec {binaries(V3_7) / "etcdctl"} "$@"\n'
    )
    slow.chmod(0o755)
    dest = tmp_path / "snapshots"
    process = start_module("etcd_snapshot", filled.arguments(dest=str(dest), etcdctl=str(slow)))
    wait_until(lambda: (tmp_path / "pid").exists() and (tmp_path / "pid").read_text().strip(), "etcdctl writes")
    process.kill()
    process.communicate()
    os.killpg(int((tmp_path / "pid").read_text()), signal.SIGKILL)
    assert [name[: len(WORK_PREFIX)] for name in visible(dest)] == [WORK_PREFIX]
    answer = snapshot(filled, dest)
    assert answer.get("changed"), answer
    assert visible(dest) == [Path(answer["path"]).name, Path(answer["manifest_path"]).name]


def test_the_folder_does_not_grow_for_ever(filled: EtcdServers, tmp_path: Path) -> None:
    own = tmp_path / "by-hand.db"
    own.touch()
    # Left by a run that was killed after it moved its snapshot into place.
    (tmp_path / "etcd-20260101T000000Z-5.db").touch()
    taken = []
    for number in range(3):
        filled.put("/number", str(number))
        taken.append(Path(snapshot(filled, tmp_path, keep=2)["path"]).name)
    assert visible(tmp_path) == sorted([own.name, *(name + end for name in taken[1:] for end in ("", ".json"))])


def test_two_runs_at_once_wait_for_each_other(filled: EtcdServers, tmp_path: Path) -> None:
    arguments = filled.arguments(dest=str(tmp_path), min_age=3600)
    processes = [start_module("etcd_snapshot", arguments) for _number in range(3)]
    answers = [json.loads(process.communicate(timeout=120)[0]) for process in processes]
    assert sorted(answer.get("changed", answer) for answer in answers) == [False, False, True]
    assert len({answer["path"] for answer in answers}) == 1 and len(visible(tmp_path)) == 2


def test_a_run_that_holds_the_folder_too_long_is_named(filled: EtcdServers, tmp_path: Path) -> None:
    with (tmp_path / LOCK_NAME).open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        answer = snapshot(filled, tmp_path, deadline=0.5)
    assert answer["failed"] and "another run" in answer["msg"] and str(tmp_path) in answer["msg"]


def test_too_little_space_is_said_before(filled: EtcdServers, tmp_path: Path) -> None:
    for check in (True, False):
        answer = snapshot(filled, tmp_path / "snapshots", check=check, min_free="900T")
        assert answer["failed"] and "are free" in answer["msg"], answer
    assert visible(tmp_path / "snapshots") == []


def test_folders_that_cannot_be(filled: EtcdServers, tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    answer = snapshot(filled, tmp_path / "file")
    assert answer["failed"] and "is not a folder" in answer["msg"]
    public = tmp_path / "public"
    public.mkdir()
    public.chmod(0o777)
    answer = snapshot(filled, public)
    assert answer["failed"] and "by everybody" in answer["msg"] and not list(public.iterdir())
    (tmp_path / "link").symlink_to(tmp_path / "real")
    (tmp_path / "real").mkdir()
    assert snapshot(filled, tmp_path / "link")["changed"] and len(visible(tmp_path / "real")) == 2


def test_a_file_that_links_elsewhere_is_replaced_and_not_followed(filled: EtcdServers, tmp_path: Path) -> None:
    (tmp_path / "precious").write_text("stays")
    dest = tmp_path / "snapshots"
    dest.mkdir(0o700)
    (dest / "etcd.db").symlink_to(tmp_path / "precious")
    assert snapshot(filled, dest, name="etcd.db")["changed"]
    assert (tmp_path / "precious").read_text() == "stays" and not (dest / "etcd.db").is_symlink()


def test_parameters_that_are_no_good_are_named_all_at_once(filled: EtcdServers, tmp_path: Path) -> None:
    answer = snapshot(filled, tmp_path, name="../{time}.db", min_age=-1, deadline=0)
    assert answer["failed"] and not visible(tmp_path)
    for option in ("name", "min_age", "deadline"):
        assert f"{option}: " in answer["msg"]


def test_a_program_that_is_not_there(filled: EtcdServers, tmp_path: Path) -> None:
    answer = snapshot(filled, tmp_path, etcdctl="no-such-etcdctl")
    assert answer["failed"] and "no-such-etcdctl is not installed" in answer["msg"]
    assert visible(tmp_path) == []


def test_the_deadline_ends_etcdctl(filled: EtcdServers, tmp_path: Path) -> None:
    hanging = tmp_path / "hanging-etcdctl"
    hanging.write_text("#!/bin/sh\nfor last; do :; done\ncase $last in */snapshot.db) sleep 60;; esac\n")
    hanging.chmod(0o755)
    answer = snapshot(filled, tmp_path / "snapshots", etcdctl=str(hanging), deadline=1)
    assert answer["failed"] and "timed out after 2 s" in answer["msg"]
    assert visible(tmp_path / "snapshots") == []
