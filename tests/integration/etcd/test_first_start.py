# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Real members that have no data yet or have lost it: they bootstrap a cluster, join one, or must not start."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from etcd_servers import V3_7, EtcdServers, Member, Pki, cluster, wait_until
from run_module import run_module
from run_step import run_step


def ask(servers: EtcdServers, member: Member, **more: Any) -> Any:
    """Take the role's step for a member without data, after it has inspected all hosts."""
    seen = {one.name: (one.data_dir / "member/wal").exists() for one in servers.members}
    hostvars = {name: {"facts": {"inspected": {"etcd_has_data": found}}} for name, found in seen.items()}
    return run_step(
        "etcd.first_start",
        variables={"hostvars": hostvars, "ansible_play_hosts_all": list(hostvars)},
        cluster="tests",
        name=member.name,
        members={one.name: one.peer_url for one in servers.members},
        facts="facts",
        looked_variable="looked",
        environment_file=str(servers.folder / "members.env"),
        connection=servers.pki.client_arguments() if servers.pki else {},
        **more,
    )


def never_without_data(member: Member) -> None:
    """Set the flags that the role writes once a member has data."""
    member.flags = {"initial-cluster-state": "existing", "initial-cluster": f"{member.name}={member.peer_url}"}


def ends(member: Member) -> str:
    """Start a member that must fail to start, and return its last log lines."""
    member.start(wait=False)
    wait_until(lambda: not member.running, f"{member.name} has ended")
    return member.last_log(3)


def test_two_members_without_data_found_no_cluster_while_the_third_restarts(pki: Pki, tmp_path: Path) -> None:
    with cluster(V3_7, tls=pki, folder=tmp_path) as servers:
        servers.put("key", "value")
        survivor, *lost = servers.members
        for member in servers.members:
            never_without_data(member)
            member.kill()
        for member in lost:
            member.wipe()

        # Ask while the survivor is down, and again while it starts up without a quorum.
        deaf = ask(servers, lost[0], deadline=0)
        assert "m0 has data, but etcd does not answer there" in deaf["msg"]
        with ThreadPoolExecutor() as pool:
            asking = pool.submit(ask, servers, lost[0], deadline=10)
            survivor.start(wait=False)
            said = asking.result()["msg"]
        assert "plainkube.cluster.restore_etcd -e confirm=tests -e etcd_restore_from_member=m0" in said, said

        # The hosts boot without a playbook run: the two empty members must not form a quorum.
        survivor.kill()
        for member in lost:
            assert "cannot fetch cluster info from peer urls" in ends(member)
        assert survivor.data_dir.exists()


def test_a_cluster_is_founded_and_its_members_restart(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path, start=False) as servers:
        # Simulate a run that was killed after it started the first member.
        for number, member in enumerate(servers.members):
            start = ask(servers, member, deadline=30)
            assert (start.get("state"), start.get("initial_cluster")) == ("new", servers.initial_cluster), start
            if number == 0:
                member.start(wait=False)
                wait_until((member.data_dir / "member/wal").exists, "the first member has data")
        for member in servers.members[1:]:
            member.start(wait=False)
        for member in servers.members:
            member.wait_healthy()
        for member in servers.members:
            never_without_data(member)
            member.kill()
            member.start()


def test_a_member_that_lost_its_data_is_rebuilt_and_joins(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        revision = servers.fill(100)
        lost = servers.followers()[0]
        never_without_data(lost)
        lost.kill()
        lost.wipe()
        refused = ask(servers, lost)
        assert f"plainkube.cluster.replace_etcd_member -e confirm=tests -e member={lost.name}" in refused["msg"]
        looked = ask(servers, lost, check=True)
        assert not looked.get("failed") and looked["warnings"]

        wish = {"name": lost.name, "wait": 30}
        assert run_module("etcd_member", servers.arguments(state="absent", **wish))["changed"]
        missing = ask(servers, lost)
        assert f"{lost.name} is not in etcd's member list" in missing["msg"]
        assert run_module("etcd_member", servers.arguments(peer_urls=[lost.peer_url], **wish))["changed"]
        start = ask(servers, lost)
        assert start["state"] == "existing", start
        lost.flags = {"initial-cluster-state": start["state"], "initial-cluster": start["initial_cluster"]}
        lost.start(wait=False)
        promoted = run_module("etcd_member", servers.arguments(peer_urls=[lost.peer_url], state="promoted", wait=30))
        assert promoted["changed"], promoted
        assert len({member.hash(revision) for member in servers.members}) == 1
