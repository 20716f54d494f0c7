# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Snapshots of clusters with older versions, TLS or unhealthy members."""

from __future__ import annotations

import contextlib
import os
from datetime import timedelta
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from etcd_servers import V3_3, V3_4, V3_5, V3_6, V3_7, Pki, binaries, cluster, wait_until
from run_module import run_module
from snapshot_runs import SECRET, current, snapshot, visible


@pytest.mark.parametrize("version", [V3_3, V3_4, V3_5, V3_6])
def test_older_versions(version: str, tmp_path: Path) -> None:
    with cluster(version, members=1, folder=tmp_path) as servers:
        servers.fill(300)
        servers.put("/a", "1")
        servers.delete("/a")
        servers.etcdctl("compact", "2")
        answer = snapshot(servers, tmp_path / "snapshots")
        assert answer.get("changed"), answer
        manifest = answer["manifest"]
        assert (manifest["key_count"], manifest["revision"]) == (300, int(current(servers)["header"]["revision"]))
        assert manifest["etcd_version"].startswith(version)


def test_with_tls_and_client_certificates(pki: Pki, tmp_path: Path) -> None:
    with cluster(V3_7, members=1, tls=pki, folder=tmp_path) as servers:
        servers.put("/a", "1")
        answer = snapshot(servers, tmp_path / "snapshots", verify="restore")
        assert answer.get("changed"), answer
        assert answer["manifest"]["key_count"] == 1
        refused = run_module(
            "etcd_snapshot",
            servers.arguments(dest=str(tmp_path / "other"), client_cert=None, client_key=None),
        )
        assert refused["failed"] and "client_cert" in refused["msg"]
        assert not (tmp_path / "other").exists() or visible(tmp_path / "other") == []


def test_a_client_certificate_that_is_over_is_named(pki: Pki, tmp_path: Path) -> None:
    over = pki.issue("over", valid=timedelta(hours=-1))
    with cluster(V3_7, members=1, tls=pki, folder=tmp_path) as servers:
        certificate = {"client_cert": over["certificate"], "client_key": over["key"]}
        answer = snapshot(servers, tmp_path / "snapshots", **certificate)
    assert answer["failed"] and not (tmp_path / "snapshots").exists(), answer
    assert over["certificate"] in answer["msg"] and "expired" in answer["msg"], answer


def test_a_client_without_the_right_is_told_so(tmp_path: Path) -> None:
    pki = Pki(tmp_path / "pki")
    pki.client = pki.issue("root", common_name="root")
    guest = pki.issue("guest", common_name="guest")
    with cluster(V3_7, members=1, tls=pki, folder=tmp_path) as servers:
        servers.put("/secret", SECRET)
        for user in ("root", "guest"):
            servers.etcdctl("user", "add", user, "--no-password")
        servers.etcdctl("user", "grant-role", "root", "root")
        servers.etcdctl("auth", "enable")
        certificate = {"client_cert": guest["certificate"], "client_key": guest["key"]}
        refused = snapshot(servers, tmp_path / "snapshots", **certificate)
        assert refused["failed"] and "permission denied" in refused["msg"], refused
        assert not (tmp_path / "snapshots").exists() or visible(tmp_path / "snapshots") == []
        answer = snapshot(servers, tmp_path / "snapshots")
        assert answer.get("changed") and answer["manifest"]["auth_enabled"], answer


def test_values_larger_than_etcd_takes_by_default(tmp_path: Path) -> None:
    large = os.urandom(3_000_000)
    with cluster(V3_7, members=1, folder=tmp_path, max_request_bytes=8_000_000) as servers:
        servers.put("/large", large)
        servers.fill(50)
        answer = snapshot(servers, tmp_path / "snapshots", verify="restore")
    assert answer.get("changed") and answer["manifest"]["key_count"] == 51, answer
    with open_database(answer["path"]) as database:
        assert [key.value for key in database.keys(b"/large")] == [large]


def test_a_learner_alone_is_no_source(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        servers.fill(10)
        first = servers.member(0)
        learner = servers.add("learner")
        learner.flags["initial-cluster"] = f"{first.name}={first.peer_url},learner={learner.peer_url}"
        learner.flags["initial-cluster-state"] = "existing"
        first.etcdctl("member", "add", "learner", f"--peer-urls={learner.peer_url}", "--learner")
        learner.start(wait=False)
        wait_until(lambda: "SERVING" in learner.log.read_text(errors="replace"), "the learner answers")
        answer = snapshot(servers, tmp_path / "snapshots", endpoints=[learner.endpoint])
    assert answer["failed"] and "learner" in answer["msg"], answer


@pytest.mark.parametrize("version", [V3_4, V3_5, V3_6])
def test_a_restore_proves_it(version: str, tmp_path: Path) -> None:
    with cluster(version, members=1, folder=tmp_path) as servers:
        servers.fill(200)
        servers.delete("/registry/pods/000003")
        servers.etcdctl("compact", "2")
        answer = snapshot(servers, tmp_path / "snapshots", verify="restore", etcd=str(binaries(version) / "etcd"))
        assert answer.get("changed"), answer
        manifest = answer["manifest"]
        assert manifest["verified"] == "restore"
        assert manifest["hash_kv"]["value"] == servers.member(0).hash(manifest["revision"])[0]
        assert manifest["hash_kv"]["compact_revision"] == 2
        assert len(visible(tmp_path / "snapshots")) == 2


def test_a_member_that_is_down_is_no_obstacle_and_without_quorum_it_is_said(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        servers.fill(100)
        follower = servers.followers()[0]
        follower.kill()
        answer = snapshot(servers, tmp_path / "snapshots")
        assert answer.get("changed"), answer
        assert answer["manifest"]["member"] != follower.name
        servers.leader().kill()
        survivor = next(member for member in servers.members if member.running)
        refused = snapshot(servers, tmp_path / "snapshots")
        assert refused["failed"] and "no member can provide a snapshot" in refused["msg"], refused
        answer = snapshot(servers, tmp_path / "snapshots", without_quorum=True)
        assert answer.get("changed"), answer
        assert (answer["manifest"]["member"], answer["manifest"]["key_count"]) == (survivor.name, 100)


@pytest.mark.parametrize("fate", ["killed", "moved"])
def test_the_leader_goes_while_a_follower_sends_the_snapshot(fate: str, tmp_path: Path) -> None:
    """An etcdctl wrapper kills the leader or transfers leadership just before it saves the snapshot."""
    with cluster(V3_7, folder=tmp_path) as servers:
        servers.fill(2000, size=4096)
        leader = servers.leader()
        assert leader.process
        heir = f"{int(servers.followers()[0].status()['header']['member_id']):x}"
        etcdctl = binaries(V3_7) / "etcdctl"
        how = {
            "killed": f"kill -9 {leader.process.pid}",
            "moved": f"{etcdctl} --endpoints={leader.endpoint} move-leader {heir} >&2 || exit 9",
        }
        instead = tmp_path / "etcdctl"
        instead.write_text(f'#!/bin/sh\ncase "$*" in *"snapshot save"*) {how[fate]};; esac\nexec {etcdctl} "$@"\n')
        instead.chmod(0o755)
        answer = snapshot(servers, tmp_path / "snapshots", etcdctl=str(instead))
        assert answer.get("changed"), answer
        assert answer["manifest"]["member"] != leader.name
        with open_database(answer["path"]) as database:
            assert database.key_count == 2000
        wait_until(lambda: servers.leader() is not leader, "another member leads")


def test_an_alarm_is_recorded_and_is_no_obstacle(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path, quota_backend_bytes="2000000") as servers:
        with contextlib.suppress(OSError):
            for _number in range(50):
                servers.fill(100, size=4096)
        answer = snapshot(servers, tmp_path / "snapshots", without_quorum=True)
        assert answer.get("changed"), answer
        member = answer["manifest"]["member_id"]
        assert answer["manifest"]["alarms"] == [{"member_id": member, "alarm": "NOSPACE"}]
