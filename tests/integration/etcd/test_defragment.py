# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""plainkube.cluster.etcd_defragment against real servers."""

from __future__ import annotations

import contextlib
import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from etcd_servers import V3_3, V3_4, V3_5_OLD, V3_7, EtcdServers, Member, cluster, wait_until
from private_etc import CHECKOUT, PLAYBOOK
from quick_python import quick_python
from run_module import run_module
from run_step import run_step

Answer = dict[str, Any]
# Small databases keep the tests fast.
SMALL = {"min_size": 1_000_000}


def fragment(servers: EtcdServers) -> int:
    """Write a lot of data, delete most of it, and return the revision once the space is free on all members."""
    for number in range(20):
        servers.put(f"large/{number:02}", b"x" * 250_000)
    servers.member(0).call("kv/deleterange", key="bGFyZ2UvMA==", range_end="bGFyZ2UvMTk=")  # large/0 to large/19
    revision = servers.put("last", "one")
    servers.member(0).call("kv/compaction", revision=revision, physical=True)

    def free() -> bool:
        # Freed pages become reusable, and count as free, only after the next write.
        servers.put("last", "two")
        sizes = [member.status() for member in servers.members]
        return all(int(size["dbSizeInUse"]) < int(size["dbSize"]) / 2 for size in sizes)

    wait_until(free, "the room is free on all members")
    return servers.put("last", "three")


def sizes(servers: EtcdServers) -> dict[str, int]:
    return {member.name: int(member.status()["dbSize"]) for member in servers.members}


def run(servers: EtcdServers, check: bool = False, **more: Any) -> Answer:
    return run_module("etcd_defragment", servers.arguments(**{**SMALL, **more}), check=check)


@pytest.mark.parametrize("version", [V3_4, V3_7])
def test_followers_come_first_and_the_leader_is_another_when_its_turn_comes(version: str, tmp_path: Path) -> None:
    with cluster(version, folder=tmp_path) as servers:
        revision = fragment(servers)
        leader, before = servers.leader(), sizes(servers)
        would = run(servers, check=True)
        assert would["changed"] is True
        assert (sizes(servers), servers.leader()) == (before, leader)

        answer = run(servers)
        assert not answer.get("failed"), answer["msg"]
        after = sizes(servers)
        names = [member["name"] for member in answer["members"]]
        assert names[-1] == leader.name and sorted(names) == ["m0", "m1", "m2"]
        assert names == [member["name"] for member in would["members"]]
        assert all(member["defragmented"] for member in answer["members"])
        assert {member["name"]: member["size_after"] for member in answer["members"]} == after
        assert all(after[name] < before[name] / 2 for name in names)
        assert servers.leader().name == answer["leader_moved_to"] == would["leader_moved_to"] != leader.name
        assert len({member.hash(revision) for member in servers.members}) == 1

        again = run(servers)
        assert (again["changed"], again["leader_moved_to"]) == (False, "")
        assert all("min_" in member["reason"] for member in again["members"])


def test_small_files_are_left_alone(three: EtcdServers) -> None:
    answer = run_module("etcd_defragment", three.arguments(min_fragmentation=0.0))
    assert answer["changed"] is False
    assert all("smaller than min_size" in member["reason"] for member in answer["members"])


def test_nothing_is_done_while_a_member_is_down_or_the_data_differ(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        fragment(servers)
        servers.followers()[0].kill()
        before = {member.name: int(member.status()["dbSize"]) for member in servers.members if member.running}
        for check in (True, False):
            answer = run(servers, check=check)
            assert answer["failed"] and "not all members are healthy" in answer["msg"]
        assert before == {member.name: int(member.status()["dbSize"]) for member in servers.members if member.running}


def test_a_cluster_of_one_out_of_space_gets_its_room_back(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path, quota_backend_bytes=6_000_000) as servers:
        member = servers.member(0)
        # Old values of one key fill the file.
        with pytest.raises(OSError):
            for _number in range(40):
                servers.put("one", b"x" * 900_000)
        wait_until(lambda: "NOSPACE" in str(member.status()), "the alarm is on")
        member.call("kv/compaction", revision=int(member.status()["header"]["revision"]), physical=True)

        def free() -> bool:
            servers.delete("none")
            status = member.status()
            return int(status["dbSizeInUse"]) < int(status["dbSize"]) * 0.5

        wait_until(free, "the room is free")
        before = sizes(servers)
        answer = run(servers)
        assert not answer.get("failed"), answer["msg"]
        assert (answer["changed"], answer["leader_moved_to"]) == (True, "")
        assert sizes(servers)["m0"] < before["m0"] / 2
        alarm = {"connection": servers.arguments(), "quota": 6_000_000}
        assert run_step("etcd.alarm", check=True, **alarm)["changed"] and "NOSPACE" in str(member.status())
        assert [run_step("etcd.alarm", **alarm)["changed"] for _again in range(2)] == [True, False]
        servers.put("one", "more")


def play(servers: EtcdServers, quota: int) -> tuple[int, str]:
    """Run the last play of defragment_etcd.yml on these servers, and return its exit status and output."""
    last = yaml.safe_load((CHECKOUT / "playbooks/defragment_etcd.yml").read_bytes())[-1]
    last |= {"hosts": "all", "module_defaults": {"group/plainkube.cluster.etcd": servers.arguments(timeout=30)}}
    last["tasks"][-1]["plainkube.cluster._step"]["connection"] = servers.arguments(timeout=30)
    last["vars"] |= {"ansible_python_interpreter": quick_python(), "etcd_quota_bytes": quota}
    last["vars"]["cluster_facts"] = {"topology": {"etcd": servers.endpoints}}
    (servers.folder / "play.yml").write_text(json.dumps([last]))
    command = [PLAYBOOK, "-i", "localhost,", "-c", "local", servers.folder / "play.yml"]
    done = subprocess.run(command, cwd=CHECKOUT, input="", capture_output=True, text=True, check=False)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def fill_with_live_data(servers: EtcdServers, quota: int) -> None:
    """Raise the alarm. At first, a full file also has free pages, and how many depends on the timing of commits."""
    member = servers.member(0)
    for turn in range(10):
        with pytest.raises(OSError):
            for number in range(2000):
                servers.put(f"runaway/{turn}/{number:04}", b"x" * 40_000)
        wait_until(lambda: "NOSPACE" in str(member.status()), "the alarm is on")
        assert not run(servers, min_size=0, min_fragmentation=0)["compacted"]
        if min(sizes(servers).values()) > 0.95 * quota:
            return
        member.etcdctl("alarm", "disarm")
    pytest.fail("defragmenting has always made room")


@pytest.mark.parametrize("version", [V3_4, V3_5_OLD, V3_7])
def test_the_playbook_makes_a_full_etcd_writable_or_fails(version: str, tmp_path: Path) -> None:
    quota = 12_000_000
    with cluster(version, folder=tmp_path, quota_backend_bytes=quota) as servers:
        member = servers.member(0)
        old = servers.put("kept", "old")
        servers.put("kept", "new")
        assert not run(servers, compact_if_full=True)["compacted"]
        fill_with_live_data(servers, quota)
        assert run(servers, check=True, compact_if_full=True)["compacted"]
        assert "old" in member.etcdctl("get", "kept", f"--rev={old}").stdout

        code, said = play(servers, quota)
        assert code and "etcd refuses writes" in said and "increase etcd_quota_bytes" in said, said
        # The next run compares the members at the revision of this compaction, also after a restart.
        servers.member(1).stop()
        servers.member(1).start(wait=False)
        wait_until(lambda: run_module("etcd_info", servers.arguments())["quorum"]["healthy"] == 3, "all are back")
        info = run_module("etcd_info", servers.arguments(timeout=30))
        assert (info["data_agree"], len(info["data_compared"])) == (True, 3)

        member.etcdctl("del", "--prefix", "runaway/")
        code, said = play(servers, quota)
        assert code == 0, said
        servers.put("more", "data")
        assert max(sizes(servers).values()) < quota / 10
        assert "new" in member.etcdctl("get", "kept").stdout


def test_a_run_that_a_later_one_has_followed_defragments_nothing(three: EtcdServers, claim_file: Path) -> None:
    claim_file.write_text('{"number": 2, "id": "later", "who": "Somebody"}')
    answer = run(three, min_size=0, min_fragmentation=0, claim="earlier")
    assert answer["msg"].startswith("Somebody has started another run") and answer["defragmented"] == []


def answers(member: Member) -> bool:
    with contextlib.suppress(OSError):
        return bool(member.status())
    return False


def test_learners_are_left_alone(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        fragment(servers)
        learner = servers.add("learner")
        added = run_module(
            "etcd_member",
            servers.arguments(name="learner", peer_urls=[learner.peer_url], endpoints=servers.endpoints[:1]),
        )
        learner.flags = {"initial-cluster": added["initial_cluster"], "initial-cluster-state": "existing"}
        learner.start(wait=False)
        wait_until(lambda: "learner" in str(servers.member(0).call("cluster/member/list")), "its name is known")
        wait_until(lambda: answers(learner), "it answers")
        answer = run(servers, endpoints=servers.endpoints[:1])
        assert not answer.get("failed"), answer["msg"]
    reasons = {member["name"]: member["reason"] for member in answer["members"]}
    assert reasons == {"m0": "", "learner": "it is a learner"}


@pytest.mark.old_etcd
def test_a_version_that_does_not_tell_its_use_is_left_alone(tmp_path: Path) -> None:
    with cluster(V3_3, members=1, folder=tmp_path) as servers:
        answer = run(servers, min_size=0)
    assert (answer["changed"], len(answer["members"])) == (False, 1)
    assert "does not report" in answer["members"][0]["reason"]


def test_a_threshold_that_makes_no_sense_is_refused(three: EtcdServers) -> None:
    answer = run(three, min_fragmentation=45)
    assert "min_fragmentation: must be at least 0 and less than 1, not 45" in answer["msg"]
