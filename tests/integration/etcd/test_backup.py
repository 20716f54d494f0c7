# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""etcd-backup as installed on hosts, with real etcd and real restic, all on loopback."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import condition
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.restic_repository import lease_id
from backup_host import NAME, PASSWORD, Host, another, laid_out
from backup_places import Watcher, damage_packs, moment_text
from etcd_servers import V3_7, EtcdServers, binaries, cluster, free_ports, wait_until

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def restic() -> str:
    """Return the path of restic. Like real hosts, the tests use the distribution's package."""
    found = shutil.which("restic")
    assert found, "there is no restic on this machine: install the distribution's package restic"
    return found


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the program, installed with the role's layout and independent of the checkout."""
    return laid_out(tmp_path_factory.mktemp("program"))


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdServers]:
    """Three members that require client certificates, as this collection installs them."""
    with cluster(V3_7, tls=True, folder=tmp_path_factory.mktemp("servers")) as running:
        running.fill(200)
        yield running


@pytest.fixture(scope="module")
def new_repository(program: Path, servers: EtcdServers, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """An empty repository, created once because restic init takes seconds."""
    folder = tmp_path_factory.mktemp("new")
    made = Host(program, folder / "e1", servers, str(folder / "repository"))
    assert made.good("init").startswith("created the repository ")
    return folder / "repository"


@pytest.fixture
def host(program: Path, servers: EtcdServers, new_repository: Path, tmp_path: Path) -> Host:
    """A host with its own local repository. Tests that need verification by restore enable it themselves."""
    shutil.copytree(new_repository, tmp_path / "repository")
    return Host(program, tmp_path / "e1", servers, str(tmp_path / "repository"), settings={"verify": "file"})


# Backups


def test_a_proven_snapshot_is_stored_once_and_told_of(host: Host, servers: EtcdServers) -> None:
    host.settings["verify"] = "restore"
    revision = servers.put("/registry/a", "1")
    said = host.good("backup")
    assert f"revision {revision}, " in said
    assert "verified" in said

    (found,) = host.listed()
    assert (found["revision"], found["key_count"], found["proven"], found["node"]) == (revision, 201, True, "e1")
    metrics = host.metrics("backup")
    assert metrics["last_run_ok"] == metrics["proven"] == 1
    assert metrics["snapshot_revision"] == revision
    assert metrics["snapshot_keys"] == 201
    assert metrics["snapshot_bytes"] == found["size"]
    assert 0 < metrics["seconds"] < 100
    assert abs(metrics["last_success_timestamp_seconds"] - time.time()) < 100
    (notes,) = (path for path in host.metrics_folder.iterdir())
    assert notes.stat().st_mode & 0o777 == 0o644
    assert not list((host.folder / "work").glob("*/*"))

    # The snapshot is recent enough, so every host skips the backup.
    assert host.good("backup").startswith("unchanged: nothing to do: snapshot ")
    other = another(host, "e2")
    assert "stored by e1" in other.good("backup")
    assert other.metrics("backup")["snapshot_revision"] == revision

    # A backup is due, but the revision has not changed.
    assert "has the current revision" in host.routine()
    assert len(host.listed()) == 1
    assert host.metrics("backup")["last_run_ok"] == 1

    servers.put("/registry/a", "2")
    assert f"revision {revision + 1}, " in other.good("backup", "--now")
    assert [item["node"] for item in host.listed()] == ["e1", "e2"]


def test_looking_whether_a_backup_is_due_writes_nothing_into_etcd(host: Host, servers: EtcdServers) -> None:
    before = servers.member(0).status()["header"]["revision"]
    host.good("backup")
    host.good("backup", "--now")
    assert servers.member(0).status()["header"]["revision"] == before
    assert "leases" not in servers.member(0).call("lease/leases")


def test_hosts_that_come_at_once_store_one_snapshot(host: Host, servers: EtcdServers) -> None:
    servers.put("/registry/a", "at once")
    since = moment_text(time.time())
    running = [item.start("backup", "--since", since) for item in (host, another(host, "e2"), another(host, "e3"))]
    said = [process.communicate(timeout=170) for process in running]
    assert [process.returncode for process in running] == [0, 0, 0], said
    assert len(host.listed()) == 1
    ends = [stdout.splitlines()[-1] for stdout, _stderr in said]
    assert sorted(re.match(r"\w+", line)[0] for line in ends) == ["stored", "unchanged", "unchanged"], ends


def test_the_turn_of_a_host_that_died_ends_by_itself(host: Host, servers: EtcdServers) -> None:
    servers.put("/registry/a", "after a death")
    lease = str(lease_id(NAME))
    servers.member(0).call("lease/grant", TTL="8", ID=lease)
    began = time.monotonic()
    process = host.start("backup", "--now")
    stdout, stderr = process.communicate(timeout=170)
    assert process.returncode == 0, stderr
    assert "stored snapshot" in stdout
    assert time.monotonic() - began > 3
    assert "leases" not in servers.member(0).call("lease/leases")


def test_without_quorum_a_member_is_backed_up_all_the_same(program: Path, new_repository: Path, tmp_path: Path) -> None:
    with cluster(V3_7, tls=True, folder=tmp_path) as servers:
        revision = servers.put("/registry/a", "1")
        host = Host(program, tmp_path / "e1", servers, str(tmp_path / "repository"))
        shutil.copytree(new_repository, host.repository)
        servers.member(0).kill()
        servers.member(1).kill()
        said = host.good("backup")
        assert "no quorum" in said
        assert f"revision {revision}, " in said
        assert host.listed()[0]["proven"]


def test_files_of_a_host_are_stored_beside_it_when_they_change(host: Host, tmp_path: Path) -> None:
    pki = tmp_path / "pki"
    pki.mkdir()
    (pki / "peer.key").write_text("one")
    host.settings["include"] = [str(pki), str(tmp_path / "encryption.yml")]
    said = host.good("backup")
    assert f"stored this host's files ({pki})" in said
    assert f"{tmp_path}/encryption.yml is configured for backup but does not exist on this host" in said
    assert "stored this host's files" not in host.good("backup")
    (pki / "peer.key").write_text("two")
    assert "stored this host's files" in host.good("backup")
    assert "stored this host's files" in another(host, "e2").good("backup")
    files = json.loads(host.restic("snapshots", "--json", "--tag", "plainkube-files"))
    assert [item["tags"][1] for item in files] == ["node=e1", "node=e1", "node=e2"]
    assert host.restic("dump", files[1]["id"], str(pki / "peer.key")) == "two"
    assert len(host.listed()) == 1


# Retention


def test_retention_counts_proven_snapshots_alone_and_keeps_the_newest(host: Host, servers: EtcdServers) -> None:
    host.settings |= {"keep": {"yearly": 1}, "fresh_minutes": 0}
    host.good("backup")
    # Store an unverified file that is newer than all existing snapshots.
    (host.folder / "etcd.db").write_bytes(b"not proven")
    host.restic("backup", "--host", NAME, "--tag", "plainkube-etcd", "etcd.db", folder=host.folder)
    for number in range(2):
        servers.put("/registry/a", str(number))
        revision = servers.put("/registry/a", "last")
        before, said = host.listed(), host.good("backup")
    found = host.listed()
    # The first one will be the one that is older than a day.
    assert [item["proven"] for item in found] == [True, False, True]
    assert found[2]["revision"] == revision
    assert f"; removed {before[2]['id'][:8]} of " in said
    # The unverified file does not affect when a backup is due either.
    del host.settings["fresh_minutes"]
    assert host.good("backup").startswith("unchanged: nothing to do")


@pytest.mark.parametrize("local", [False, True], ids=["repository", "local"])
def test_backups_on_demand_stay_and_each_has_the_newest_keys(host, servers, local, tmp_path):
    (tmp_path / "sealed").mkdir()
    host.settings |= {"keep": {"last": 1}, "sealed_folder": str(tmp_path / "sealed"), "verify": "restore"}
    host.settings |= {"environment_file": "", "keep_bytes": 1} if local else {}
    for number, words in enumerate([[], ["--now"], ["--now"], ["--now"]]):
        (tmp_path / f"sealed/00000{number}-digest.vault").write_text(f"keys {number}")
        assert "compared with" in host.good("backup", *words)
    assert [(item["on_demand"], item["sealed"][5]) for item in host.listed()] == [
        (number > 0, str(number)) for number in range(4)
    ]
    path = str(host.configure())
    assert condition.inspect("hourly", 3, path)["is_outdated"]
    host.good("backup")
    assert condition.inspect("hourly", 3, path) == {"fault": "", "is_outdated": False}
    found = (
        condition.newest_local(path)["sealed-state"] if local else condition.keys_in_repository("newest", path)["keys"]
    )
    assert found == "keys 3"
    (tmp_path / "sealed/000004-digest.vault").write_text("keys 4")
    assert condition.inspect("hourly", 3, path)["is_outdated"]


def test_a_clock_that_was_ahead_costs_no_snapshot(host: Host, servers: EtcdServers) -> None:
    """A snapshot dated in the future would count as the newest, and retention would remove the others."""
    host.good("backup")
    (first,) = host.listed()
    tags = json.loads(host.restic("snapshots", "--json"))[0]["tags"]
    host.restic("forget", first["id"])
    (host.folder / "etcd.db").write_bytes(b"of a host whose clock was ahead")
    words = ["backup", "--time=2099-01-01 00:00:00", "--host", NAME, "--tag", ",".join(tags), "etcd.db"]
    host.restic(*words, folder=host.folder)
    host.settings["keep"] = {"yearly": 1}
    revision = servers.put("/registry/a", "after the clock was set right")
    assert "in the future; check the clock of that host" in host.good("backup")
    assert [item["revision"] for item in host.listed()] == [revision]


# Snapshots that must not be stored


DAMAGING = """\
#!/bin/sh
# etcdctl with a snapshot that loses a bit on its way to the disk.
for word in "$@"; do last=$word; done
{etcdctl} "$@" || exit
case " $* " in *" snapshot save "*) printf X | dd of="$last" bs=1 seek=20000 conv=notrunc status=none ;; esac
"""


def test_a_damaged_snapshot_is_never_stored(host: Host, servers: EtcdServers, tmp_path: Path) -> None:
    servers.put("/registry/a", "to be damaged")
    host.good("backup", "--now")
    success = host.metrics("backup")["last_success_timestamp_seconds"]
    servers.put("/registry/a", "damaged")
    wrapper = tmp_path / "etcdctl"
    wrapper.write_text(DAMAGING.format(etcdctl=binaries(V3_7) / "etcdctl"))
    wrapper.chmod(0o755)
    host.settings["etcdctl"] = str(wrapper)
    said = host.bad("backup", "--now")
    assert "is damaged" in said
    assert len(host.listed()) == 1
    metrics = host.metrics("backup")
    assert (metrics["last_run_ok"], metrics["proven"]) == (0, 0)
    assert metrics["last_success_timestamp_seconds"] == success
    del host.settings["etcdctl"]
    host.good("backup", "--now")
    assert host.metrics("backup")["proven"] == 1


def test_a_snapshot_that_changes_while_it_is_sent_does_not_stay(
    host: Host, servers: EtcdServers, tmp_path: Path
) -> None:
    """restic stores whatever it reads, so the damage would go unnoticed until a restore."""
    servers.put("/registry/a", "to be changed on its way")
    wrapper = tmp_path / "restic"
    wrapper.write_text(
        '#!/bin/sh\ncase " $* " in *" backup "*etcd.db*)\n'
        'printf X | dd of=etcd.db bs=1 seek=20000 conv=notrunc status=none ;; esac\nexec restic "$@"\n'
    )
    wrapper.chmod(0o755)
    host.settings["restic"] = str(wrapper)
    said = host.bad("backup", "--now")
    assert "changed after it was verified" in said and "removed from the repository" in said
    assert host.listed() == []
    assert host.metrics("backup")["proven"] == 0


# Missing or inaccessible repositories


def test_a_wrong_password_is_said_and_told(host: Host) -> None:
    host.good("backup")
    success = host.metrics("backup")["last_success_timestamp_seconds"]
    host.password = "not the password at all"
    said = host.bad("backup")
    assert "wrong password" in said
    assert "plainkube_backup_password" in said
    assert host.password not in said
    metrics = host.metrics("backup")
    assert metrics["last_run_ok"] == 0
    assert metrics["last_success_timestamp_seconds"] == success
    assert metrics["snapshot_keys"] > 0


@pytest.mark.parametrize(
    ("repository", "words"),
    [
        ("{folder}/elsewhere", "there is no repository at this address"),
        ("rest:http://127.0.0.1:{port}/b/", "connection refused"),
    ],
)
def test_a_repository_that_cannot_be_reached_is_said_and_told(host: Host, repository: str, words: str) -> None:
    host.repository = repository.format(folder=host.folder, port=free_ports(1)[0])
    said = host.bad("backup")
    assert words in said
    assert host.repository in said
    assert host.metrics("backup")["last_run_ok"] == 0
    # A scheduled backup never creates a repository: the missing one may be on an unmounted disk.
    assert not (host.folder / "elsewhere").exists()


def test_an_existing_repository_is_not_made_again(host: Host) -> None:
    assert host.good("init").startswith("unchanged: ")
    host.password = "another password"
    assert "wrong password" in host.bad("init")


def test_a_disk_that_is_not_mounted_gets_no_new_repository(host: Host) -> None:
    """The mount point is then empty, or contains an older repository that the mount was hiding."""
    identity = host.good("repository").strip()
    host.good("backup")
    repository = Path(host.repository)
    repository.rename(repository.with_name("unmounted"))
    repository.mkdir()
    for command in ("init", "repository"):
        said = host.bad(command)
        assert "it no longer exists" in said and "Is its disk mounted?" in said and "etcd_backup_new_repository" in said
        assert not list(repository.iterdir())
    metrics = host.metrics("backup")
    assert (metrics["last_run_ok"], metrics["repository_ok"], metrics["proven"]) == (0, 0, 1)
    host.bad("backup")
    assert host.metrics("backup")["repository_ok"] == 0
    # A newly added host has not used any repository yet.
    added = another(host, "e9")
    assert added.good("repository").strip() == ""
    assert "but on other etcd hosts it does" in added.bad("repository", "--required")

    host.good("init", "--replaced")
    other = host.good("repository").strip()
    assert other not in ("", identity)
    shutil.rmtree(repository)
    repository.with_name("unmounted").rename(repository)
    assert f"its ID is {identity[:8]}" in host.bad("backup")
    assert host.good("repository", "--replaced").strip() == identity
    host.good("backup")
    assert host.metrics("backup")["repository_ok"] == 1


def test_a_lock_of_a_dead_process_holds_nobody_up(host: Host, servers: EtcdServers) -> None:
    host.settings["keep"] = {"daily": 1}
    host.good("backup")
    # restic check holds an exclusive lock. Reading all data at 1 KiB/s makes it hold the lock for a long time.
    process = subprocess.Popen(
        ["restic", "check", "--read-data", "--limit-download", "1"],
        env={"PATH": os.environ["PATH"], "RESTIC_REPOSITORY": host.repository, "RESTIC_PASSWORD": PASSWORD},
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )

    def locks() -> list[str]:
        """Return the repository's locks, ignoring temporary files that are still being written."""
        return [path.name for path in Path(host.repository, "locks").iterdir() if "tmp" not in path.name]

    try:
        wait_until(locks, "restic holds a lock")
    finally:
        process.kill()
        process.wait()
    assert locks()
    servers.put("/registry/a", "after the lock")
    assert "stored snapshot" in host.good("backup", "--now")
    assert not locks()


# Restores


def test_a_rehearsal_restores_compares_and_leaves_nothing(host: Host, servers: EtcdServers) -> None:
    host.settings["verify"] = "restore"
    revision = servers.put("/registry/a", "rehearsed")
    host.good("backup", "--now")
    watcher = Watcher()
    watcher.start()
    said = host.good("rehearse")
    seen = watcher.stop()
    assert f"revision {revision}" in said
    assert re.search(r"HashKV \d+, as recorded", said)
    assert [line for line in seen if line.startswith(str(binaries(V3_7) / "etcd ")) and str(host.folder) in line]
    metrics = host.metrics("rehearsal")
    assert (metrics["last_run_ok"], metrics["proven"], metrics["snapshot_revision"]) == (1, 1, revision)
    assert not list((host.folder / "work").glob("*/*"))
    processes = subprocess.run(["ps", "-eo", "args"], capture_output=True, text=True, check=True).stdout
    assert str(host.folder) not in processes


def test_a_rehearsal_finds_a_repository_that_lost_a_bit(host: Host) -> None:
    host.good("backup", "--now")
    host.good("check")
    assert host.metrics("check")["last_run_ok"] == 1
    damage_packs(Path(host.repository))
    shutil.rmtree(host.folder / "cache")
    assert "cannot be read back" in host.bad("rehearse")
    metrics = host.metrics("rehearsal")
    assert (metrics["last_run_ok"], metrics["proven"]) == (0, 0)
    host.settings["read_data_subset"] = "100%"
    host.bad("check")
    assert host.metrics("check")["last_run_ok"] == 0


def test_a_rehearsal_finds_a_snapshot_that_was_stored_wrong(host: Host) -> None:
    host.settings["verify"] = "restore"
    host.good("backup", "--now")
    (stored,) = json.loads(host.restic("snapshots", "--json"))
    folder = host.folder / "wrong"
    host.restic("restore", stored["id"], f"--target={folder}")
    tags = [word for tag in stored["tags"] for word in ("--tag", tag)]
    store = ["backup", "--host", NAME, *tags, "etcd.db", "etcd.db.json"]

    note = (folder / "etcd.db.json").read_text()
    manifest = json.loads(note)
    manifest["hash_kv"]["value"] ^= 1
    (folder / "etcd.db.json").write_text(json.dumps(manifest))
    host.restic(*store, folder=folder)
    assert re.search(r"HashKV at revision \d+ is \d+, but that of the member is \d+", host.bad("rehearse"))
    assert host.metrics("rehearsal")["proven"] == 0

    (folder / "etcd.db.json").write_text(note)
    content = bytearray((folder / "etcd.db").read_bytes())
    content[len(content) // 2] ^= 1
    (folder / "etcd.db").write_bytes(content)
    host.restic(*store, folder=folder)
    assert "is damaged" in host.bad("rehearse")


def test_a_snapshot_is_fetched_by_time_by_id_or_as_the_newest(host: Host, servers: EtcdServers, tmp_path: Path) -> None:
    revisions = []
    for number in range(2):
        revisions.append(servers.put("/registry/a", f"fetched {number}"))
        host.good("backup", "--now")
    old, new = host.listed()
    # A host on which the cluster is being rebuilt has no etcd yet.
    host.settings.update({"endpoints": ["https://127.0.0.1:1"], "ca_cert": "/nowhere", "client_cert": "/nowhere"})
    target = tmp_path / "restore" / "etcd.db"
    for wanted, revision in (
        ("newest", 1),
        (old["id"][:8], 0),
        (moment_text(old["timestamp"] + 0.001), 0),
        (new["id"], 1),
    ):
        host.good("fetch", "--snapshot", wanted, "--to", str(target))
        manifest = json.loads(target.with_name("etcd.db.json").read_text())
        assert manifest["revision"] == revisions[revision], wanted
        assert target.stat().st_size == manifest["size"]
        assert target.stat().st_mode & 0o777 == target.with_name("etcd.db.json").stat().st_mode & 0o777 == 0o600
    assert host.good("fetch", "--to", str(target)).startswith("unchanged: ")
    assert sorted(path.name for path in target.parent.iterdir()) == ["etcd.db", "etcd.db.json"]
    said = host.bad("fetch", "--snapshot", "2001-01-01", "--to", str(target))
    assert "the newest of 2" in said
    assert target.exists()


# Interrupted backups


def test_a_backup_that_was_ended_leaves_a_note_and_nothing_else(host: Host, servers: EtcdServers) -> None:
    servers.put("/registry/a", "to be ended")
    lease = str(lease_id(NAME))
    servers.member(0).call("lease/grant", TTL="60", ID=lease)
    try:
        process = host.start("backup", "--now")
        assert process.stdout
        assert "waiting" in process.stdout.readline()
        process.terminate()
        _stdout, stderr = process.communicate(timeout=60)
    finally:
        servers.member(0).call("lease/revoke", ID=lease)
    assert process.returncode == 1
    assert "terminated by a signal" in stderr
    assert host.metrics("backup")["last_run_ok"] == 0
    assert host.listed() == []
