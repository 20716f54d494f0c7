# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Real members whose hosts get another address: the steps of the role etcd, in its order."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._checks.etcd import attempt_etcd_members
from etcd_servers import V3_7, Member, cluster, wait_until
from run_step import run_step


def new_urls(member: Member) -> tuple[str, str]:
    """Return the member's endpoint and peer URL at its new address."""
    return f"http://127.0.0.2:{member.client_port}", f"http://127.0.0.2:{member.peer_port}"


def restart_at_new_address(member: Member, endpoints: list[str]) -> None:
    endpoint, peer_url = new_urls(member)
    member.stop()
    member.flags = {"listen-client-urls": f"{endpoint},{member.endpoint}", "advertise-client-urls": endpoint}
    member.flags |= {"listen-peer-urls": peer_url, "initial-advertise-peer-urls": peer_url}
    member.start()
    wait_until(lambda: attempt_etcd_members({"endpoints": endpoints}).ok, "all members are healthy")


def update(member: Member, endpoints: list[str], check: bool = False) -> dict[str, Any]:
    arguments = {"name": member.name, "url": new_urls(member)[1], "connection": {"endpoints": endpoints}}
    return run_step("etcd.peer_url", check, **arguments)


def may_restart(member: Member, endpoints: list[str]) -> bool:
    gate = {"endpoints": [*endpoints, member.endpoint], "own": new_urls(member)[0], "expect_healthy": "others_safe"}
    return attempt_etcd_members({**gate, "timeout": 10}).ok


def test_the_only_member_gets_another_address(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        member = servers.member(0)
        endpoint, peer_url = new_urls(member)
        assert may_restart(member, [endpoint])
        restart_at_new_address(member, [endpoint])
        (warning,) = attempt_etcd_members({"endpoints": [endpoint]}).warnings
        assert member.peer_url in warning and warning.endswith(f"--peer-urls={peer_url}")
        assert [update(member, [endpoint], check)["changed"] for check in (True, False, False)] == [True, True, False]
        assert not attempt_etcd_members({"endpoints": [endpoint]}).warnings


def test_three_members_get_other_addresses_only_one_at_a_time(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        (moved, other), leader = servers.followers(), servers.leader()
        refused = update(moved, [new_urls(moved)[0], new_urls(other)[0], leader.endpoint])
        assert refused["failed"] and "change one in each run" in refused["msg"]

        endpoints = [new_urls(moved)[0], other.endpoint, leader.endpoint]
        assert update(moved, endpoints)["previous"] == [moved.peer_url]
        wait_until(lambda: may_restart(moved, endpoints), "the member may restart", 20)
        restart_at_new_address(moved, endpoints)
        assert not attempt_etcd_members({"endpoints": endpoints}).warnings
