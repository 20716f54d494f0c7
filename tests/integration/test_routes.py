# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Preflight's view of addresses and routes, from a real kernel, and the commands that it advises."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight import routes
from network_namespaces import MARK, inside, namespaces

NAME = f"{MARK}routes"
COLLECTIONS = Path(__file__).resolve().parents[2] / "collections"
NETWORK = {"kind": "bridge", "pod_cidr": "10.244.0.0/16", "pod_cidr_ipv6": "", "service_cidrs": ["10.96.0.0/16"]}
ASKED = {"network": NETWORK, "etcd": True, "etcd_members": ["192.0.2.11", "192.0.2.12"], "address": "192.0.2.11"}
ASKED |= {"control_plane": True, "allow_network_overlap": False, "node_dns_address": "", "dns_service_ip": ""}
ASK = f"""
import json, sys
sys.path.insert(0, {str(COLLECTIONS)!r})
from ansible_collections.plainkube.cluster.plugins.module_utils._host.netlink import routing
print(json.dumps(routing({ASKED!r}, has_pods=False)))
"""


@pytest.fixture(autouse=True)
def host() -> Iterator[None]:
    """A host without a default route, whose first address is not the cluster's."""
    with namespaces(NAME):
        run("ip link add eth0 type veth peer eth1", "ip link set eth0 up", "ip link set eth1 up")
        run("ip address add 192.0.2.99/24 dev eth0", "ip address add 192.0.2.11/24 dev eth0")
        yield


def run(*commands: str) -> None:
    for command in commands:
        inside(NAME, *command.split())


def facts() -> dict:
    routing = {**json.loads(inside(NAME, sys.executable, "-c", ASK)), "controller": ""}
    known = {"link": {"name": "eth0"}, "network": {}, "name_servers": [], "addresses": ["192.0.2.99", "192.0.2.11"]}
    return {**known, "asked": ASKED, "routing": routing, "kubernetes_version": ""}


def obstacles() -> list[tuple[str, str]]:
    found = facts()
    return [
        *routes.missing_service_route(found, 4),
        *routes.etcd_sources(found),
        *routes.overlaps(found, ASKED["etcd_members"]),
    ]


def test_following_the_advice_removes_the_obstacles() -> None:
    (route, first), (source, second) = obstacles()
    assert "no route to the Service network 10.96.0.0/16" in route
    assert "come from 192.0.2.99" in source
    run(*re.findall("`(.+?)`", first + second))
    assert obstacles() == []


def test_other_networks_and_routes_of_all_tables_are_found() -> None:
    run("ip address add 10.244.9.9/16 dev eth1", "ip route add 10.96.7.0/24 via 192.0.2.1 table 7")
    assert [problem for problem, _remedy in routes.overlaps(facts(), [])] == [
        "plainkube_pod_cidr 10.244.0.0/16 overlaps the network 10.244.0.0/16 of interface eth1",
        "plainkube_service_cidr 10.96.0.0/16 overlaps the route to 10.96.7.0/24 via 192.0.2.1",
    ]


def test_a_path_mtu_that_the_kernel_has_learnt_is_not_a_route() -> None:
    router = f"{NAME}2"
    send = "import socket; socket.socket(type=socket.SOCK_DGRAM).sendto(bytes(1400), ('10.96.0.1', 9))"
    with namespaces(router):
        run(f"ip link set eth1 netns {router}", "ip route add default via 192.0.2.1")
        for command in (
            "sysctl -qw net.ipv4.ip_forward=1",
            "ip link set eth1 up",
            "ip address add 192.0.2.1/24 dev eth1",
            "ip route add 10.96.0.0/16 dev eth1 mtu lock 1300",
            "sysctl -qw net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth1.send_redirects=0",
        ):
            inside(router, *command.split())

        def learnt() -> bool:
            inside(NAME, sys.executable, "-c", send)
            return "mtu 1300" in inside(NAME, "ip", "route", "get", "10.96.0.1")

        assert any(learnt() for _last in attempts(30, 0.1))
        assert list(routes.overlaps(facts(), [])) == []
