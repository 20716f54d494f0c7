# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The etcd_restore role run by Ansible, on three hosts with real members and clients that write continuously."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from api_servers import ApiServer
from backup_host import Host, laid_out
from etcd_servers import V3_7, binaries, cluster, wait_until
from restore_hosts import RestoreHosts

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def hosts(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RestoreHosts]:
    with cluster(V3_7, folder=tmp_path_factory.mktemp("role"), start=False) as servers:
        found = RestoreHosts(servers, binaries(V3_7))
        # The role ends the grants through the API. This server has an etcd of its own, and so no part in the restore.
        api = ApiServer(tmp_path_factory.mktemp("api"))
        try:
            (found.folder / "state").mkdir()
            shutil.copy(api.kubeconfig, found.folder / "state/admin.conf")
            found.start()
            yield found
        finally:
            found.stop()
            api.stop()


@pytest.fixture(scope="module")
def snapshot(hosts: RestoreHosts) -> Path:
    wait_until(lambda: len(hosts.acknowledged()) > 3, "the clients write")
    member = hosts.servers.member(0)
    member.etcdctl("put", "/kept", "1")
    path = hosts.folder / "etcd.db"
    member.etcdctl("snapshot", "save", str(path))
    member.etcdctl("put", "/later", "1")
    return path


def require_restored(hosts: RestoreHosts) -> None:
    """Check that all members serve the snapshot, that clients write again, and that no acknowledged write is lost."""
    hosts.wait_healthy()
    before = len(hosts.acknowledged())
    wait_until(lambda: len(hosts.acknowledged()) > before, "the clients write again")
    for member in hosts.servers.members:
        live = member.etcdctl("get", "", "--prefix", "--keys-only").stdout.split()
        assert "/kept" in live
        assert "/later" not in live
    written, there = hosts.acknowledged(), set(live)
    for folder in hosts.servers.folder.glob("*/data.before-*"):
        with open_database(str(folder / "member/snap/db")) as database:
            there |= {found.key.decode() for found in database.keys(b"")}
    # Keys acknowledged after the listing are not missing, so look each one up again.
    missing = {key for key in written - there if not hosts.servers.member(0).etcdctl("get", key).stdout}
    assert not missing


def test_a_run_that_leaves_hosts_out_is_refused(hosts: RestoreHosts, snapshot: Path) -> None:
    pids = {name: services.pid("etcd.service") for name, services in hosts.services.items()}
    code, said = hosts.restore("--limit", "m0,m1", etcd_restore_snapshot=str(snapshot))
    assert code != 0
    assert "A restore needs the whole cluster, but this run leaves out m2: run it without --limit" in said
    # A control-plane host that is not an etcd member must stop writing too.
    facts = hosts.variables()["cluster_facts"]
    topology = facts["topology"]
    topology["control_plane"] = [*topology["control_plane"], {"name": "api", "address": "127.0.0.1"}]
    hosts.extra_hosts = ["api"]
    code, said = hosts.restore("--limit", "m0,m1,m2", etcd_restore_snapshot=str(snapshot), cluster_facts=facts)
    hosts.extra_hosts = []
    assert code != 0
    assert "this run leaves out api" in said
    assert pids == {name: services.pid("etcd.service") for name, services in hosts.services.items()}


def test_one_host_after_the_other_is_no_obstacle(hosts: RestoreHosts, snapshot: Path) -> None:
    """With one fork, no host may block on a quorum that needs the next host."""
    # A snapshot that a killed run left on the controller. A real one contains all of the cluster's Secrets.
    fetched = hosts.folder / "state/etcd-restore"
    left = fetched / "restore-20260101T000000Z-abcd/snapshot.db"
    left.parent.mkdir(parents=True)
    left.touch()
    (fetched / "other").mkdir()
    code, said = hosts.restore("--forks", "1", etcd_restore_snapshot=str(snapshot))
    assert code == 0, said[-6000:]
    require_restored(hosts)
    assert list(fetched.iterdir()) == [fetched / "other"]


def test_nobody_else_can_read_a_member_s_snapshot_on_the_controller(hosts: RestoreHosts) -> None:
    """The folder is private, so this holds even if a killed run leaves the snapshot behind."""
    folder = hosts.folder / "fetched"
    code, said = hosts.restore(etcd_restore_from_member="m1", etcd_restore_controller_folder=str(folder))
    assert code == 0, said[-6000:]
    hosts.wait_healthy()
    assert folder.stat().st_mode & 0o777 == 0o700
    assert list(folder.iterdir()) == []


def test_of_two_controllers_at_once_the_later_one_goes_on(hosts: RestoreHosts, snapshot: Path) -> None:
    """The runs restore different snapshots, and neither uses the file that the other copied to the hosts."""
    member = hosts.servers.member(0)
    member.etcdctl("put", "/wanted-later", "1")
    later = hosts.folder / "later.db"
    member.etcdctl("snapshot", "save", str(later))
    claim = member.data_dir.with_name("data.restore.run")
    before = claim.read_text() if claim.exists() else ""
    first = hosts.begin(etcd_restore_snapshot=str(snapshot), etcd_restore_again=True)
    try:
        wait_until(lambda: claim.exists() and claim.read_text() != before, "the first run acts", 300)
        code, said = hosts.restore(etcd_restore_snapshot=str(later))
    finally:
        output, _errors = first.communicate(timeout=600)
    assert code == 0, said[-6000:]
    assert first.returncode != 0
    assert "Another run has taken over" in output, output[-6000:]
    hosts.wait_healthy()
    for member in hosts.servers.members:
        assert member.etcdctl("get", "/wanted-later", "--print-value-only").stdout.strip() == "1"


def test_check_mode_describes_a_file_and_fails_without_one(hosts: RestoreHosts, snapshot: Path) -> None:
    code, said = hosts.restore("--check", etcd_restore_snapshot=str(snapshot), etcd_restore_again=True)
    assert code == 0, said[-6000:]
    assert "whose time is unknown because it has no manifest" in said and "etcd_restore_checked_id=" in said
    code, said = hosts.restore("--check", etcd_restore_from="hosts", etcd_restore_snapshot="/nothing.db")
    assert code != 0 and "/nothing.db does not exist on m0, m1, m2" in said, said[-6000:]


def local_backups(hosts: RestoreHosts, tmp_path: Path) -> dict[str, Any]:
    """Take a local backup on m0, then one on m1. Return the variables with which a restore finds them."""
    program, member = laid_out(tmp_path / "program"), hosts.servers.member(0)
    member.etcdctl("del", "/later")
    # Backups tell by this object that a restored cluster is still the same one.
    member.etcdctl(
        "put", "/registry/namespaces/kube-system", '{"metadata": {"uid": "1f0e5c1a-0000-4000-8000-000000000001"}}'
    )
    for name in hosts.services:
        host = Host(program, tmp_path / name, hosts.servers, "", name, {"environment_file": "", "verify": "file"})
        (tmp_path / f"run-{name}").write_text(f'#!/bin/sh\nexec {program} --config {host.configure()} "$@"\n')
        (tmp_path / f"run-{name}").chmod(0o755)
        if name != "m2":
            member.etcdctl("put", "/kept", name)
            host.good("backup")
    member.etcdctl("put", "/later", "1")
    return {
        "__etcd_backup_program": f"{tmp_path}/run-{{{{ inventory_hostname }}}}",
        **{name: [] for name in ("__etcd_backup_program_files", "__etcd_backup_settings_files")},
        "__host_lacks_packages": False,
        "plainkube_backup_repository": "",
    }


def copies(hosts: RestoreHosts) -> list[Path]:
    """Return what a restore has left on the controller and on the hosts, except for the data that it keeps."""
    patterns = ("state/etcd-restore/restore-*", "m?/restore/*", "m?/data.restore-*", "m?/data.undone-*")
    return [path for pattern in patterns for path in hosts.folder.glob(pattern)]


def last_reason(hosts, **variables):
    code, said = hosts.restore(**variables)
    assert code != 0 and "Nothing was stopped or changed" in said, said[-6000:]
    return said.rpartition("Reason: ")[2]


def test_the_last_message_says_why_the_snapshot_did_not_arrive(hosts, tmp_path):
    (tmp_path / "file").touch()
    reason = last_reason(hosts, etcd_restore_from_member="m0", etcd_restore_controller_folder=f"{tmp_path}/file/below")
    assert reason.startswith("m0: ") and "Not a directory" in reason, reason


def test_a_file_without_a_manifest_is_refused(hosts, snapshot):
    given = {"etcd_restore_snapshot": str(snapshot), "etcd_restore_again": True, "plainkube_accept_risks": []}
    assert '["no_manifest"]' in last_reason(hosts, **given)


def test_the_newest_local_snapshot_is_named_and_restored_on_all_hosts(hosts: RestoreHosts, tmp_path: Path) -> None:
    given = local_backups(hosts, tmp_path)
    code, said = hosts.restore("--check", etcd_restore_snapshot="newest", **given)
    assert code == 0, said[-6000:]
    assert re.search(r"This restores the backup \w{8} of 20\d\d-\d\d-\d\dT\S+ .* found on m1", said)
    code, said = hosts.restore("--check", etcd_restore_snapshot="deadbeef", **given)
    assert code != 0 and "starts with deadbeef" in said, said[-6000:]
    assert "starts with deadbeef" in last_reason(hosts, etcd_restore_snapshot="deadbeef", **given)
    theirs = hosts.servers.member(0).folder / "restore/photos"
    theirs.mkdir(parents=True)
    code, said = hosts.restore(etcd_restore_snapshot="newest", **given)
    assert code == 0, said[-6000:]
    assert "no manifest" not in said
    # A restore leaves other files in its folder.
    theirs.rmdir()
    assert copies(hosts) == []
    require_restored(hosts)
    assert hosts.servers.member(2).etcdctl("get", "/kept", "--print-value-only").stdout.strip() == "m1"

    hosts.servers.member(0).etcdctl("put", "/since", "1")
    code, said = hosts.restore(etcd_restore_snapshot="newest", **given)
    assert code == 0 and "so it was not restored again" in said, said[-6000:]
    assert hosts.servers.member(2).etcdctl("get", "/since", "--print-value-only").stdout.strip() == "1"

    # The last host is lost when the snapshot is already on the controller and on the other hosts.
    manifest = f"'{hosts.folder}/state/etcd-restore/' ~ __etcd_restore_next.token | default('') ~ '/snapshot.db.json'"
    lost = f"inventory_hostname == 'm2' and ({manifest}) is file"
    ssh = {"ansible_connection": f"{{{{ 'ssh' if {lost} else 'local' }}}}"}
    ssh["ansible_ssh_executable"] = str(tmp_path / "ssh")
    (tmp_path / "ssh").write_text("#!/bin/sh\necho No route to host >&2\nexit 255\n")
    (tmp_path / "ssh").chmod(0o755)
    again = re.findall(r"etcd_restore_again=([\w-]+)", said)[0]
    code, said = hosts.restore(etcd_restore_snapshot="newest", etcd_restore_again=again, **given, **ssh)
    assert code != 0 and "Nothing was stopped or changed. Reason: m2: " in said, said[-6000:]
    assert "m2 does not answer, and may still have copies of the snapshot" in said
    assert copies(hosts) == [hosts.servers.member(2).folder / "restore/plainkube-restore"]
