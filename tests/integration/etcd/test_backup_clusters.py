# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backups under one cluster name, with real etcd: a rebuilt cluster, two separate clusters, partitioned members.

Also covers a cluster without a repository, whose backups stay on its hosts.
"""

from __future__ import annotations

import json
import subprocess
import sys
import uuid
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.restic_repository import NAMESPACE_KEY
from backup_host import ROLE, Host, laid_out
from etcd_servers import V3_7, EtcdServers, cluster
from quick_python import quick_python

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return laid_out(tmp_path_factory.mktemp("program"))


def found_kubernetes(servers: EtcdServers) -> None:
    """Write the kube-system namespace with a fresh UID, as the first API server of a new cluster does."""
    servers.put(NAMESPACE_KEY, f'{{"kind":"Namespace","metadata":{{"name":"kube-system","uid":"{uuid.uuid4()}"}}}}')


def host_of(program: Path, folder: Path, servers: EtcdServers, name: str = "e1") -> Host:
    """Return a host that keeps only the newest snapshot, in a repository shared by all hosts of the test."""
    settings = {"verify": "file", "keep": {"last": 1}}
    return Host(program, folder / name, servers, str(folder / "repository"), name, settings)


def test_the_lost_cluster_s_newest_backup_comes_back(program: Path, tmp_path: Path) -> None:
    """All hosts are lost and rebuilt with the same name and addresses; the timer then backs up the new cluster."""
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        host = host_of(program, tmp_path, servers)
        host.good("init")
        found_kubernetes(servers)
        lost = servers.fill(2000)
        host.good("backup")
        (old,) = host.listed()

        servers.member(0).kill()
        servers.member(0).wipe()
        servers.start()
        found_kubernetes(servers)
        host = host_of(program, tmp_path, servers, "rebuilt")
        host.good("repository")
        host.routine()
        # The old backup must survive even when the new cluster's revision exceeds the lost one's.
        for _number in range(2 * lost):
            servers.put("/new", "2")
        host.routine()
        first, *_, second = host.listed()
        assert first["id"] == old["id"]
        assert first["cluster_id"] == second["cluster_id"], (
            "etcd's own ID tells them apart, and this test proves nothing"
        )

        target = tmp_path / "etcd.db"
        said = host.bad("fetch", "--to", str(target))
        assert "snapshots of 2 clusters with this name" in said and old["id"][:8] in said
        host.good("fetch", "--snapshot", old["id"][:8], "--to", str(target))
        assert json.loads(target.with_name("etcd.db.json").read_text())["revision"] == old["revision"]
        # The scheduled rehearsal uses a backup of the running cluster.
        assert f"revision {old['revision']}," not in host.good("rehearse")


def test_two_clusters_with_one_name_never_see_each_other_s_backups(program: Path, tmp_path: Path) -> None:
    with (
        cluster(V3_7, members=1, folder=tmp_path) as first,
        cluster(V3_7, members=1, folder=tmp_path) as second,
    ):
        hosts = [host_of(program, tmp_path, first), host_of(program, tmp_path, second, "e2")]
        hosts[0].good("init")
        for host in hosts:
            found_kubernetes(host.servers)
            # The other cluster's recent snapshot must not cause this backup to be skipped.
            assert "stored snapshot" in host.good("backup")
        for _number in range(2):
            revisions = []
            for host in hosts:
                revisions.append(host.servers.put("/a", "1"))
                host.routine()
        for host, revision in zip(hosts, revisions, strict=True):
            # The first one stays until a later one is a day old.
            _first, found = host.listed()
            assert found["revision"] == revision
            assert json.loads(host.good("find"))["id"] == found["id"]


def test_a_member_that_is_cut_off_neither_hides_nor_replaces_newer_backups(program: Path, tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        found_kubernetes(servers)
        # Do not pick the first member: the test sends its requests there.
        cut_off = servers.followers()[-1]
        others = [member for member in servers.members if member is not cut_off]
        healthy, alone = host_of(program, tmp_path, servers), host_of(program, tmp_path, servers, "cut-off")
        healthy.settings["endpoints"] = [member.endpoint for member in others]
        alone.settings["endpoints"] = [cut_off.endpoint]
        healthy.good("init")
        servers.put("/a", "1")
        for member in others:
            member.freeze()
        assert "no quorum" in alone.good("backup")
        for member in others:
            member.thaw()
            member.wait_healthy()
        servers.put("/a", "2")
        # The snapshot that the partitioned member just stored must not suppress this backup.
        assert "stored snapshot" in healthy.good("backup")

        cut_off.freeze()
        # The frozen member may have been the leader, so wait for an election.
        for member in others:
            member.wait_healthy()
        # Write more than the frozen member's socket buffers can hold.
        revision = servers.fill(4000, size=4096)
        healthy.routine()
        for member in others:
            member.freeze()
        cut_off.thaw()
        said = alone.routine()
        assert "nothing newer" in said and "this member is behind" in said
        for member in others:
            member.thaw()
            member.wait_healthy()
        assert [item["revision"] for item in healthy.listed()][1:] == [revision]
        newer = servers.put("/a", "after it")
        healthy.routine()
        assert [item["revision"] for item in healthy.listed()][1:] == [newer]


def test_without_a_repository_proven_snapshots_stay_on_the_host(program: Path, tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        found_kubernetes(servers)
        host = host_of(program, tmp_path, servers)
        host.settings.update({"environment_file": "", "password_file": "", "keep": {"last": 2}})
        revisions = []
        for number in range(4):
            revisions.append(servers.put("/a", str(number)))
            assert "verified" in host.routine()
        assert host.good("backup").startswith("unchanged: nothing to do")
        found = host.listed()
        assert [item["revision"] for item in found] == [revisions[0], *revisions[2:]]
        assert "3 snapshots" in host.good("check")
        assert f"revision {revisions[-1]}" in host.good("rehearse")
        host.good("fetch", "--snapshot", found[1]["id"][:8], "--to", str(tmp_path / "out/etcd.db"))
        assert json.loads((tmp_path / "out/etcd.db.json").read_text())["revision"] == revisions[2]

        host.settings["keep_bytes"] = found[0]["size"]
        servers.put("/a", "bounded")
        host.routine()
        assert [item["revision"] for item in host.listed()] == [revisions[0], revisions[-1] + 1]

        path = max((host.folder / "work/snapshots").glob("*/etcd.db"))
        content = bytearray(path.read_bytes())
        content[len(content) // 2] ^= 1
        path.write_bytes(content)
        assert "is damaged" in host.bad("check")
        assert host.metrics("check")["last_run_ok"] == 0


# The role's tasks on three hosts, each with the program and its own view of the disks.
PLAY = """\
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.include_tasks: {tasks}
"""


def test_one_host_makes_the_repository_and_only_where_none_has_one(program: Path, tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        hosts = {name: host_of(program, tmp_path, servers, name) for name in ("e1", "e2", "e3")}
        shared, below = tmp_path / "repository", tmp_path / "below-the-mount-point"

        def run() -> subprocess.CompletedProcess[str]:
            for name, host in hosts.items():
                wrapper = tmp_path / name / "etcd-backup"
                wrapper.write_text(f'#!/bin/sh\nexec {program} --config {host.configure()} "$@"\n')
                wrapper.chmod(0o755)
            play = tmp_path / "play.yml"
            play.write_text(PLAY.format(tasks=ROLE / "tasks/repository.yml"))
            variables = {
                "ansible_connection": "local",
                "ansible_python_interpreter": quick_python(),
                "cluster_facts": {"topology": {"etcd": [{"name": name} for name in hosts]}},
                "etcd_backup_new_repository": False,
                # Real hosts all use the same path; here each host needs its own.
                "__etcd_backup_program": f"{tmp_path}/{{{{ host }}}}/etcd-backup",
                "host": "{{ __etcd_backup_host | default(inventory_hostname) }}",
            }
            values = yaml.safe_load((ROLE / "vars/main.yml").read_text(encoding="utf-8"))
            names = ("__etcd_backup_hosts", "__etcd_backup_repositories", "__etcd_backup_replaced")
            variables.update({name: values[name] for name in names})
            (tmp_path / "variables.json").write_text(json.dumps(variables))
            command = [Path(sys.executable).with_name("ansible-playbook"), "-i", ",".join(hosts) + ",", play]
            command += ["-e", f"@{tmp_path}/variables.json"]
            return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

        first = run()
        assert first.returncode == 0, first.stdout + first.stderr
        assert first.stdout.count("changed: [") == 1 and (shared / "config").exists()
        second = run()
        assert second.returncode == 0 and "changed: [" not in second.stdout, second.stdout
        # The first host is new, and its disk is not mounted yet.
        hosts["e1"].folder = tmp_path / "e1" / "new"
        hosts["e1"].folder.mkdir()
        hosts["e1"].repository = str(below)
        refused = run()
        assert refused.returncode and "but on other etcd hosts it does" in refused.stdout, refused.stdout
        assert not below.exists()
