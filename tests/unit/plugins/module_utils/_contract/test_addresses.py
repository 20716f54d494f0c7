# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IPv4, IPv6 and dual-stack addresses and networks."""

from __future__ import annotations

import ipaddress
import random
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import addresses
from sound_inventory import faults_of


@pytest.mark.parametrize(("workers", "count"), [(["a"], 0), (["d"], 1)])
def test_the_pod_network_has_room_for_one_node_more(workers: list[str], count: int) -> None:
    faults = faults_of({"plainkube_pod_cidr": "10.244.0.0/22"}, groups={"workers": workers})
    assert [fault.variable for fault in faults] == ["plainkube_pod_cidr"] * count


def test_networks_overlap_exactly_when_they_share_an_address() -> None:
    """Property: an overlap is reported if and only if one network contains the other's first address."""
    chance = random.Random(3)

    def network() -> ipaddress.IPv4Network:
        length = chance.randint(12, 20)
        number = int(ipaddress.IPv4Address("10.0.0.0")) + chance.getrandbits(16) * 256
        return ipaddress.IPv4Network((number, length), strict=False)

    seen = set()
    for _number in range(300):
        pods, services = network(), network()
        share = pods.network_address in services or services.network_address in pods
        faults = faults_of({"plainkube_pod_cidr": str(pods), "plainkube_service_cidr": str(services)})
        assert any("overlaps" in fault.problem for fault in faults) == share, (pods, services)
        seen.add(share)
    assert seen == {True, False}


DUAL_STACK = {"plainkube_pod_cidr_ipv6": "fd00:10:244::/48", "plainkube_service_cidr_ipv6": "fd00:10:96::/112"}
IPV6_HOSTS = {name: {"plainkube_address_ipv6": f"2001:db8::{number}"} for number, name in enumerate("abcde", start=1)}


def test_both_families_of_addresses_are_no_fault() -> None:
    assert faults_of(DUAL_STACK, hosts=IPV6_HOSTS) == []


@pytest.mark.parametrize(
    ("shared", "variable", "words"),
    [
        ({"plainkube_pod_cidr_ipv6": "10.64.0.0/16"}, "plainkube_pod_cidr_ipv6", "such as fd00:10:244::/48"),
        ({"plainkube_pod_cidr_ipv6": "fd00:10:244:1::/48"}, "plainkube_pod_cidr_ipv6", "Write fd00:10:244::/48"),
        ({"plainkube_pod_cidr_ipv6": "fe80::/48"}, "plainkube_pod_cidr_ipv6", "fe80::/10"),
        ({"plainkube_pod_cidr_ipv6": "::ffff:10:0:0/96"}, "plainkube_pod_cidr_ipv6", "::/8"),
        ({"plainkube_pod_cidr_ipv6": "fd00:10:244::/64"}, "plainkube_pod_cidr_ipv6", "room for 1 node networks of /64"),
        ({"plainkube_pod_cidr_ipv6": "fd00:10:244::/80"}, "plainkube_pod_cidr_ipv6", "has room for 0 node"),
        ({"plainkube_pod_cidr_ipv6": "fd00:20::/40"}, "plainkube_node_cidr_size_ipv6", "allows at most 56"),
        ({"plainkube_pod_cidr_ipv6": "2001:db8::/48"}, "plainkube_pod_cidr_ipv6", "plainkube_address_ipv6 2001:db8::1"),
        ({"plainkube_node_cidr_size_ipv6": 65}, "plainkube_node_cidr_size_ipv6", "allows at most 64"),
        ({"plainkube_service_cidr_ipv6": "fd00:10:96::/107"}, "plainkube_service_cidr_ipv6", "from /108 to /120"),
        ({"plainkube_service_cidr_ipv6": "fd00:10:96::/121"}, "plainkube_service_cidr_ipv6", "from /108 to /120"),
        (
            {"plainkube_service_cidr_ipv6": "fd00:10:244::/112"},
            "plainkube_service_cidr_ipv6",
            "overlaps plainkube_pod_",
        ),
        ({"plainkube_service_cidr_ipv6": ""}, "plainkube_service_cidr_ipv6", "not set, but plainkube_pod_cidr_ipv6 is"),
        ({"plainkube_pod_cidr_ipv6": ""}, "plainkube_pod_cidr_ipv6", "not set, but plainkube_service_cidr_ipv6"),
    ],
)
def test_wrong_networks_of_ipv6_are_named(shared: dict[str, Any], variable: str, words: str) -> None:
    faults = faults_of({**DUAL_STACK, **shared}, hosts=IPV6_HOSTS)
    assert [fault.variable for fault in faults] == [variable] * len(faults)
    assert words in str(faults[0])


@pytest.mark.parametrize(
    ("address", "words"),
    [
        ("", "a: plainkube_address_ipv6: not set, but plainkube_pod_cidr_ipv6 is."),
        ("192.0.2.1", 'a: plainkube_address_ipv6: "192.0.2.1" is not an IPv6 address'),
        ("2001:db8::1%eth0", 'a: plainkube_address_ipv6: "2001:db8::1%eth0" is not an IPv6 address'),
        ("fe80::1", "a: plainkube_address_ipv6: fe80::1 cannot be reached from other hosts"),
        ("2001:db8::2", "a, b: plainkube_address_ipv6: 2001:db8::2 is set on 2 hosts"),
    ],
)
def test_every_node_has_an_ipv6_address_of_its_own(address: str, words: str) -> None:
    (fault,) = faults_of(DUAL_STACK, hosts={**IPV6_HOSTS, "a": {"plainkube_address_ipv6": address}})
    assert str(fault).startswith(words)


def test_all_that_is_wrong_with_ipv6_is_said_at_once() -> None:
    hosts = {**IPV6_HOSTS, "b": {"plainkube_address_ipv6": "x"}, "c": {"plainkube_address_ipv6": ""}}
    faults = faults_of({"plainkube_pod_cidr_ipv6": "fd00::/200"}, hosts=hosts)
    assert {(fault.host, fault.variable) for fault in faults} == {
        ("inventory", "plainkube_pod_cidr_ipv6"),
        ("inventory", "plainkube_service_cidr_ipv6"),
        ("b", "plainkube_address_ipv6"),
        ("c", "plainkube_address_ipv6"),
    }


def test_addresses_of_ipv6_alone_are_asked_for_their_networks() -> None:
    faults = faults_of(hosts=IPV6_HOSTS)
    assert [fault.variable for fault in faults] == ["plainkube_pod_cidr_ipv6", "plainkube_service_cidr_ipv6"]
    assert "not set, but plainkube_address_ipv6 is" in str(faults[0])


def test_address_in_counts_from_the_network() -> None:
    assert addresses.address_in("10.96.0.0/16", 10) == "10.96.0.10"
    for cidr in ("10.96.0.0/30", "10.96.0.1/16", "here"):
        with pytest.raises(PlainkubeError, match=cidr):
            addresses.address_in(cidr, 10)
