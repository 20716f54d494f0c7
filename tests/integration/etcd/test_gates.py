# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checks that keep a run from stopping a member needed for quorum, against real servers."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._checks.health import report
from etcd_servers import V3_7, EtcdServers, Pki, cluster


def check(servers: EtcdServers, endpoints: list[str], seconds: int = 0, **definition: Any) -> dict[str, Any]:
    """Return the result of the etcd_members check for the endpoints in the inventory."""
    pki = servers.pki
    tls = {"ca": pki.ca["certificate"], **pki.client} if pki else {}
    whole = {"type": "etcd_members", "endpoints": endpoints, "timeout": 10, **tls, **definition}
    return report({"members": whole}, seconds, check_mode=False)


def test_two_of_five_members_gone_from_the_inventory_still_count_for_the_quorum(pki: Pki, tmp_path: Path) -> None:
    with cluster(V3_7, members=5, tls=pki, folder=tmp_path) as servers:
        # Kill only followers: without the leader, the others would also be unhealthy until the next election.
        own, *_others, fourth, fifth = servers.followers()
        inventory = [member.endpoint for member in servers.members if member not in (fourth, fifth)]
        assert check(servers, inventory, 30, own=own.endpoint, expect_healthy="others_safe")["healthy"]
        for lost in (fourth, fifth):
            lost.kill()
        refused = check(servers, inventory, own=own.endpoint, expect_healthy="others_safe")
        assert refused["failed"], refused
        assert "only 2 of the other 4 voting members are healthy, and 3 are needed" in refused["msg"]
        assert f"{fourth.name} (" in refused["msg"] and f"{fifth.name} (" in refused["msg"]

        # The commands suggested in the message fix the problem.
        (commands,) = re.findall(r"etcdctl\.env; (etcdctl .*)", refused["msg"])
        for command in commands.split("; "):
            servers.run_etcdctl(V3_7, inventory, *command.split()[1:])
        assert check(servers, inventory, 30, own=own.endpoint, expect_healthy="others_safe")["healthy"]
        assert check(servers, inventory, 30)["healthy"]


def test_what_does_not_answer_is_not_known_to_be_safe(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        own = servers.member(0)
        assert check(servers, [own.endpoint], own=own.endpoint, expect_healthy="others_safe")["healthy"]
        own.freeze()
        refused = check(servers, [own.endpoint], own=own.endpoint, expect_healthy="others_safe", timeout=1)
        assert "no etcd endpoint answers" in refused["msg"]


def test_of_three_one_is_down(tmp_path: Path) -> None:
    with cluster(V3_7, folder=tmp_path) as servers:
        own, down = servers.followers()
        down.kill()
        for wish in ("all", "others_safe"):
            answer = check(servers, servers.endpoints, own=own.endpoint, expect_healthy=wish)
            assert answer["failed"] and f"{down.name} (" in answer["msg"]
        # The check allows the member that is down to start.
        assert check(servers, servers.endpoints, 10, own=down.endpoint, expect_healthy="others_safe")["healthy"]
