# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Existing member data in a restore: salvaging it without a snapshot, and putting it back after a restore."""

from __future__ import annotations

from pathlib import Path

import pytest
from etcd_servers import V3_4, V3_5, V3_5_OLD, V3_6, V3_7, cluster, wait_until
from restore_runs import BUMP, Restore, objects, refusal, revision_of, snapshot_of, start_watch, warnings


def test_lost_quorum_from_the_survivor(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        servers.fill(100)
        before = objects(servers)
        survivor = servers.member(1)
        for lost in (servers.member(0), servers.member(2)):
            lost.kill()
            lost.wipe()
        # A running member provides a snapshot even without quorum; a stopped one needs a temporary server.
        running = snapshot_of(survivor, tmp_path / "running.db")
        made = tmp_path / "made.db"
        restore = Restore(servers, made)
        assert "a server has " in refusal(restore.step(survivor, "salvaged", token=None))
        survivor.stop()
        assert restore.step(survivor, "salvaged", token=None, check=True)["changed"]
        assert not made.exists()
        found = restore.step(survivor, "salvaged", token=None)
        assert warnings(found) == "[]"
        assert not found["raw"]
        assert made.stat().st_mode & 0o777 == 0o600
        assert sorted(path.name for path in tmp_path.iterdir() if "made" in path.name) == ["made.db"]
        proven = Restore(servers, running).step(survivor, "proven")
        assert (found["revision"], found["key_count"]) == (proven["revision"], proven["key_count"])
        assert restore.whole()["key_count"] == 100
        assert objects(servers) == before


@pytest.mark.parametrize("version", [V3_4, V3_5_OLD, V3_5, V3_6, V3_7])
def test_what_stands_only_in_the_log_is_salvaged(version: str, tmp_path: Path) -> None:
    with cluster(version, folder=tmp_path, backend_batch_interval="1h") as servers:
        certain = servers.fill(100)
        # The WAL records that a write was committed only with the next write.
        servers.put("/last", "write")
        servers.kill()
        member = servers.member(0)
        assert revision_of(member) < certain
        found = Restore(servers, tmp_path / "made.db").step(member, "salvaged", token=None)
        assert warnings(found) == "[]"
        assert found["revision"] >= certain
        assert found["key_count"] >= 100


def test_of_a_member_with_a_broken_log_the_database_is_salvaged(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        servers.fill(100)
        member = servers.member(0)
        servers.stop()
        made = tmp_path / "made.db"
        # Left over from a killed run.
        (tmp_path / "made.db.plainkube-work/data/member").mkdir(parents=True)
        log = min((member.data_dir / "member/wal").glob("*.wal"))
        content = bytearray(log.read_bytes())
        content[2000] ^= 1
        log.write_bytes(content)
        restore = Restore(servers, made)
        assert ("damaged_log" in refusal(restore.step(member, "salvaged", token=None)), made.exists()) == (True, False)
        found = restore.step(member, "salvaged", token=None, accept_damaged_log=True)
        assert "lacks the latest writes" in warnings(found)
        assert found["raw"]
        assert not (tmp_path / "made.db.plainkube-work").exists()
        assert "If it is not a snapshot but a copy of a stopped member's database" in refusal(
            restore.step(member, "proven")
        )
        restore.options["raw"] = True
        assert "has no digest" in warnings(restore.step(member, "proven"))
        assert restore.whole()["key_count"] == 100


def test_a_database_is_proven_before_it_is_used_without_its_log(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        servers.fill(100)
        member = servers.member(0)
        servers.stop()
        made = tmp_path / "made.db"
        restore = Restore(servers, made, etcd="/missing/etcd")
        # A missing binary does not mean that the WAL, which has the latest writes, is damaged.
        assert "/missing/etcd" in refusal(restore.step(member, "salvaged", token=None))
        for log in (member.data_dir / "member/wal").glob("*.wal"):
            log.write_bytes(b"damaged" * 1000)
        database = member.data_dir / "member/snap/db"
        content = bytearray(database.read_bytes())
        # Rotate all pages after the two meta pages, so that their page numbers are wrong.
        content[2 * 4096 :] = content[3 * 4096 :] + content[2 * 4096 : 3 * 4096]
        database.write_bytes(content)
        assert "page " in refusal(Restore(servers, made).step(member, "salvaged", token=None))
        assert not made.exists()


@pytest.mark.parametrize("version", [V3_7, V3_5])
def test_a_finished_restore_is_undone_by_another_one(version: str, tmp_path: Path) -> None:
    """A client that watches from a revision that the old data never had gets a compaction error."""
    with cluster(version, folder=tmp_path) as servers:
        servers.fill(100)
        snapshot = snapshot_of(servers.member(0), tmp_path / "etcd.db")
        servers.put("/registry/later", "not in the snapshot")
        before = objects(servers)
        first = Restore(servers, snapshot)
        first.all("staged")
        servers.stop()
        first.all("swapped")
        servers.start()
        assert not first.step(servers.member(0), "checked").get("failed")
        first.all("finished")
        newest = servers.put("/registry/since", "lost by the undo")
        known = [first.known(member) for member in servers.members]
        assert {(answer["finished_token"], answer["kept_revision"] > 0) for answer in known} == {("t1", True)}
        assert "clients have seen its revisions" in refusal(first.step(servers.member(0), "rolled_back"))

        # Salvage the old data while the cluster is running.
        found = [
            first.step(member, "salvaged", snapshot=str(tmp_path / f"{member.name}.db")) for member in servers.members
        ]
        assert {answer["key_count"] for answer in found} == {101}
        undo = Restore(servers, tmp_path / "m1.db", token="undo-1", revision=newest)
        undo.all("staged")
        known = [undo.known(member) for member in servers.members]
        # While the undo is only staged or rolled back, the first restore remains the one that can be undone.
        assert {(answer["phase"], answer["finished_token"], answer["kept_revision"] > 0) for answer in known} == {
            ("staged", "t1", True)
        }
        seen = tmp_path / "seen"
        watch = start_watch(servers, "/registry/", seen, newest + 10)
        try:
            servers.kill()
            undo.all("swapped")
            servers.start()
            checked = undo.step(servers.member(0), "checked")
            assert not checked.get("failed"), checked
            undo.all("finished")
            watch.wait(timeout=30)
        finally:
            watch.kill()
            watch.wait()
        assert "mvcc: required revision has been compacted" in seen.read_text()
        assert {key: entry["value"] for key, entry in objects(servers).items()} == {
            key: entry["value"] for key, entry in before.items()
        }
        assert servers.put("/registry/again", "x") > newest + BUMP
        known = [undo.known(member) for member in servers.members]
        assert {(answer["finished_token"], answer["kept_revision"] > 0) for answer in known} == {("undo-1", True)}


def test_what_was_written_to_an_unfinished_restore_is_not_lost(tmp_path: Path) -> None:
    """The run died after it started the members, and clients resumed writing before the next run."""
    with cluster(V3_7, folder=tmp_path) as servers:
        servers.fill(100)
        restore = Restore(servers, snapshot_of(servers.member(0), tmp_path / "etcd.db"))
        restore.all("staged")
        servers.stop()
        restore.all("swapped")
        servers.start()

        newest = servers.fill(1000, prefix="/registry/since/")
        # As an API server does every five minutes.
        servers.etcdctl("compact", str(newest))
        checked = restore.step(servers.member(0), "checked")
        assert not checked.get("failed"), checked
        assert checked["check"]["key_count"] is None

        servers.stop()
        for member in servers.members:
            assert "The old data is not put back, because these writes would be lost" in refusal(
                restore.step(member, "rolled_back")
            )
            assert restore.known(member)["phase"] == "swapped"
        servers.start()
        restore.all("finished")
        assert len(objects(servers)) == 1100


def test_restored_data_that_only_expired_goes_back(tmp_path: Path) -> None:
    """Some Kubernetes keys expire within seconds, and a member may take longer than that to fail."""
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        member = servers.member(0)
        lease = member.call("lease/grant", TTL="2")["ID"]
        servers.put("/registry/masterleases/a", "x", lease=lease)
        restore = Restore(servers, snapshot_of(member, tmp_path / "etcd.db"))
        restore.all("staged")
        servers.stop()
        restore.all("swapped")
        servers.start()
        assert not restore.step(member, "checked").get("failed")
        wait_until(lambda: servers.get("/registry/masterleases/a") is None, "the key has expired")
        servers.stop()
        assert restore.all("rolled_back")[0]["undone"] == ""


def test_an_alarm_for_space_does_not_come_back(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path, quota_backend_bytes=2 * 1024 * 1024) as servers:
        member = servers.member(0)
        for number in range(60):
            done = member.etcdctl("put", f"/big/{number}", "x" * 60_000, check=False)
            if done.returncode:
                break
        assert "database space exceeded" in done.stderr
        snapshot = snapshot_of(member, tmp_path / "etcd.db")
        # A quota below the file's size, no matter how close etcd came to its own quota.
        restore = Restore(servers, snapshot, quota_bytes=1024 * 1024)
        assert "the restored cluster would refuse writes at once" in refusal(restore.step(member, "proven"))
        restore.options["quota_bytes"] = 64 * 1024 * 1024
        assert "the alarm NOSPACE, which will be active again" in warnings(restore.step(member, "proven"))
        servers.flags["quota-backend-bytes"] = 64 * 1024 * 1024
        restore.all("staged")
        servers.stop()
        restore.all("swapped")
        member.start(wait=False)
        checked = restore.step(member, "checked")
        assert checked["check"]["disarmed"] == ["NOSPACE"], checked
        assert checked["changed"]
        servers.put("/works", "again")
