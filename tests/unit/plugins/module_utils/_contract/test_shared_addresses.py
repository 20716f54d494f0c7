# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which node can hold which shared address, and which addresses are refused."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.shared_addresses import (
    VARIABLES,
    faults,
    routers,
    shares,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.redundancy import address_refusals

API, INGRESS, POOL = VARIABLES.values()
A, B, C = ({"name": name, "address": f"192.0.2.{number}"} for number, name in enumerate("abc", start=1))
HOSTS = {"control_plane": [A, B], "nodes": [A, B, C], "edge": []}
GIVEN = {API: "192.0.2.100", INGRESS: "192.0.2.101", POOL: ["192.0.2.110/31"]}
SHARES = shares(GIVEN, HOSTS, [{"hosts": [C]}, {"hosts": [A]}])


def test_each_address_has_the_hosts_that_serve_it():
    assert [(one["kind"], *one["holders"]) for one in SHARES] == [("api", *"ab"), ("ingress", "c"), ("pool", *"abc")]


def test_nodes_leave_the_pool_to_edge_hosts_and_hold_no_address_of_a_missing_ingress():
    assert [one["kind"] for one in shares(GIVEN, {**HOSTS, "edge": [{}]}, [])] == ["api"]


def test_hosts_agree_on_an_address_whatever_else_they_hold():
    first, second, third = (routers(SHARES, host)[-1] for host in "abc")
    assert first["id"] == second["id"] == third["id"]
    assert first["priority"] > second["priority"] > third["priority"]
    assert second["peers"] == ["192.0.2.1", "192.0.2.3"]


def first_choices(count):
    """Return the node with the highest priority for each address of a large pool."""
    nodes = [{"name": f"n{number:02}", "address": f"198.51.100.{number}"} for number in range(count)]
    found = shares({POOL: ["192.0.2.1-192.0.2.250"]}, {**HOSTS, "nodes": nodes}, [])
    offers = [[(one["priority"], node["name"]) for one in routers(found, node["name"])] for node in nodes]
    ranked = [sorted(offered, reverse=True) for offered in zip(*offers)]
    assert all(first[0] > second[0] for first, second, *_others in ranked)
    return [offered[0][1] for offered in ranked]


def test_a_large_pool_is_spread_and_a_new_node_only_takes_its_share():
    before, after = first_choices(20), first_choices(21)
    assert before[:16] == ["n00"] * 16
    assert max(map(before[16:].count, before)) < 2 * 250 / 20
    assert {new for old, new in zip(before, after) if old != new} == {"n20"}


@pytest.mark.parametrize(
    ("changed", "has_ingress", "problems"),
    [
        ({}, True, []),
        ({}, False, ["is set, but the ingress group has no hosts"]),
        ({API: "192.0.2.1"}, True, ["is already plainkube_address of a"]),
        ({INGRESS: "192.0.2.100"}, True, [f"is already {API}"]),
        ({INGRESS: "192.0.2.111"}, True, [f"is already in {POOL}"]),
        ({INGRESS: "192.0.3.99"}, True, ["would get the same router ID in VRRP as 192.0.2.100"]),
    ],
)
def test_an_address_is_used_once(changed, has_ingress, problems):
    found = faults({"a": {"plainkube_address": "192.0.2.1"}}, {**GIVEN, **changed}, has_ingress, False)
    assert [fault.problem for fault in found] == problems


def test_a_host_is_not_stopped_with_an_address_that_another_should_have_taken():
    [refusal] = address_refusals("a", ["192.0.2.100", "192.0.2.110"], SHARES, [])
    assert refusal.startswith("No other host takes 192.0.2.100. Check plainkube-shared-addresses on b. To go on")
    assert address_refusals("a", ["192.0.2.100"], SHARES, ["api"]) == []
    assert address_refusals("c", ["192.0.2.101"], SHARES, []) == []
