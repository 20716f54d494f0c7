# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pool for Services of the type LoadBalancer, and the list of applications."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import applications
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.load_balancer import (
    POOL,
    RESERVED,
    pool,
    pool_faults,
    reservation_faults,
)

EDGE = {"plainkube_address": "192.0.2.1", "plainkube_edge_address": "192.0.2.2"}


def test_addresses_ranges_and_networks_make_one_pool():
    assert pool(["192.0.2.9", "192.0.2.8/31", "192.0.2.20 - 192.0.2.21"]) == [f"192.0.2.{n}" for n in (9, 8, 20, 21)]


@pytest.mark.parametrize(
    ("entries", "edge", "words"),
    [
        (["192.0.2.8/30"], EDGE, None),
        (["192.0.2.9-192.0.2.8"], EDGE, "is not a list"),
        (["10.0.0.0/8"], EDGE, "is not a list"),
        (["fd00::1"], EDGE, "is not a list"),
        (["192.0.2.8"], {}, "needs edge hosts"),
        (["192.0.2.2"], EDGE, "already an address"),
        (["10.244.0.1"], EDGE, "overlaps plainkube_pod_cidr"),
        (["192.0.2.8"], {**EDGE, "plainkube_edge_services": [{"port": 21000}]}, "among the ports"),
    ],
)
def test_a_pool_takes_nothing_that_is_in_use(entries, edge, words):
    found = pool_faults({"front": edge}, {POOL: entries, "plainkube_pod_cidr": "10.244.0.0/16"}, ["front"])
    assert [words in fault.problem for fault in found] == ([True] if words else [])


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ([{"name": "a", "chart": "charts/a", "values": {}}, {"name": "b", "manifests": ["b.yml"]}], None),
        ([{"name": "A", "chart": "a"}], "not a valid name"),
        ([{"name": "a", "chart": "a"}] * 2, "two applications"),
        ([{"name": "a", "chart": "a", "kustomize": "a"}], "exactly one"),
        ([{"name": "a", "kustomize": "a", "values": {}}], "but no chart"),
        ([{"name": "a", "chart": "oci://charts.example.org/a"}], "no version"),
        ([{"name": "a", "chart": "a", "repository": "https://example.org", "version": 1.10}], "a number"),
        ([{"name": "a", "chart": "a", "repository": "https://me:pw@example.org", "version": "1"}], "credentials"),
        ([{"name": "a", "chart": "https://example.org/a@1.tgz"}, {"name": "b", "unmanaged": True}], None),
        ([{"name": "a", "chart": "https://me:pw@example.org/a.tgz"}], "credentials"),
        ([{"name": "a", "kustomize": "a", "skip_crds": True}], "but no chart"),
        ([{"name": "a", "unmanaged": True, "take_over": True}], "both"),
        ([{"name": "a", "state": "absent", "delete_data": True}, {"name": "b", "chart": "b", "state": "absent"}], None),
        ([{"name": "a", "state": "absent", "unmanaged": True}], "both"),
        ([{"name": "a", "chart": "a", "delete_data": True}], "is not being removed"),
    ],
)
def test_applications(given, words):
    assert [words in problem for _value, problem, _remedy in applications.faults(given)] == ([True] if words else [])


def test_a_reservation_outside_the_pool_is_refused():
    inputs = {"front": {RESERVED: {"192.0.2.8": "shop", "192.0.2.80": "blog"}}}
    assert [fault.value for fault in reservation_faults(inputs, {POOL: ["192.0.2.8/30"]})] == ['"192.0.2.80"']
