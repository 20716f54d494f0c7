# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Service gets which address of the pool."""

from __future__ import annotations

import pytest
from node_pool import unserved
from service_addresses import RANGES_ANNOTATION, VIP, Grant, grants, listeners, ours, sources_of, status_for
from service_limits import common_limits, proxy_limits

POOL = ["192.0.2.1", "192.0.2.2", "192.0.2.3"]
ONE, TWO, THREE = POOL


def service(name, has="", born=0, **spec):
    namespace, _slash, name = name.partition("/")
    return {
        "metadata": {"namespace": namespace, "name": name, "creationTimestamp": f"2026-01-0{born + 1}T00:00:00Z"},
        "spec": {"ports": [{"port": 80}], **spec},
        "status": {"loadBalancer": {"ingress": [{"ip": has}]} if has else {}},
    }


def addresses(*services, reserved=None):
    return {name: grant.address for name, grant in grants(ours(services), POOL, reserved or {}).items()}


def test_an_older_service_cannot_take_the_address_of_another():
    found = addresses(service("evil/web", loadBalancerIP=TWO), service("shop/web", has=TWO, born=1))
    assert found == {"evil/web": "", "shop/web": TWO}


def test_a_refused_wish_costs_no_address():
    assert addresses(service("shop/web", has=ONE, loadBalancerIP="192.0.2.100")) == {"shop/web": ONE}


def test_a_wish_comes_before_a_service_without_one():
    assert addresses(service("a/any"), service("b/one", born=1, loadBalancerIP=ONE)) == {"a/any": TWO, "b/one": ONE}


def test_a_reserved_address_only_goes_to_its_namespace():
    asking = [service(f"{name}/web", born=born, loadBalancerIP=ONE) for born, name in enumerate(["evil", "shop"])]
    found = addresses(service("a/any"), *asking, reserved={ONE: "shop"})
    assert found == {"a/any": TWO, "evil/web": "", "shop/web": ONE}


def test_an_address_that_was_given_twice_stays_with_the_older_service():
    assert addresses(service("b/new", has=ONE, born=1), service("a/old", has=ONE)) == {"a/old": ONE, "b/new": TWO}


@pytest.mark.parametrize("spec", [{"ports": [{"port": 53, "protocol": "UDP"}]}, {"ipFamilies": ["IPv6"]}])
def test_what_cannot_be_forwarded_gets_no_address_and_is_told_so_once(spec):
    asking = service("a/dns", **spec)
    grant = grants([asking], POOL, {})["a/dns"]
    assert grant == Grant("", "Only TCP over IPv4 is forwarded.")
    assert status_for({**asking, "status": status_for(asking, grant, "now")}, grant, "later") == {}


@pytest.mark.parametrize(
    ("spec", "reach", "words"),
    [
        ({}, "nodes", ["Only ports with a nodePort"]),
        ({"ports": [{"port": 80, "nodePort": 30080}]}, "nodes", []),
        ({}, "pods", []),
        ({"externalTrafficPolicy": "Local", "sessionAffinity": "ClientIP"}, "pods", ["Local", "sessionAffinity"]),
    ],
)
def test_a_service_is_told_what_an_edge_host_cannot_do(spec, reach, words):
    assert all(word in limit for word, limit in zip(words, proxy_limits(service("a/web", **spec), reach), strict=True))


def slices(*endpoints):
    return {"web": {"endpoints": [{"nodeName": node, "conditions": {"ready": ready}} for node, ready in endpoints]}}


@pytest.mark.parametrize(
    ("spec", "endpoint", "words"),
    [
        ({}, ("a", True), []),
        ({}, ("a", False), ["no ready endpoint"]),
        ({"externalTrafficPolicy": "Local"}, ("", True), ["no endpoint is on a node"]),
        ({"ipFamilies": ["IPv4", "IPv6"]}, ("a", True), ["no IPv6 addresses"]),
    ],
)
def test_a_service_is_told_what_fails_in_both_modes(spec, endpoint, words):
    limits = common_limits(service("a/web", **spec), slices(endpoint))
    assert all(word in limit for word, limit in zip(words, limits, strict=True))


def test_nodes_serve_udp_and_take_a_service_over_from_edge_hosts():
    asking = service("a/dns", has=TWO, ports=[{"port": 53, "protocol": "UDP"}])
    asking["status"]["loadBalancer"]["ingress"][0]["ipMode"] = "Proxy"
    status = status_for(asking, grants([asking], POOL, {}, VIP)["a/dns"], "now", VIP)
    assert status == {"loadBalancer": {"ingress": [{"ip": TWO, "ipMode": "VIP"}]}, "conditions": []}


def test_nodes_give_no_address_to_a_service_whose_source_ranges_would_not_hold():
    annotated, other_family = service("a/old", has=ONE), service("a/six", loadBalancerSourceRanges=["fd00::/8"])
    annotated["metadata"]["annotations"] = {RANGES_ANNOTATION: "10.0.0.0/8"}
    found = grants([annotated, other_family], POOL, {}, VIP).values()
    assert [(grant.address, "let everybody in" in grant.problem) for grant in found] == [("", True)] * 2


def test_only_a_node_with_a_ready_pod_serves_a_local_service():
    services = [service("a/near", has=ONE, externalTrafficPolicy="Local"), service("a/any", has=TWO)]
    known = {"a/near": slices(("x", True), ("y", False))}
    assert [unserved(services, known, node) for node in "xyz"] == [set(), {ONE}, {ONE}]


def test_a_full_pool_and_other_load_balancers():
    services = [*(service(f"a/web{number}") for number in range(4)), service("b/other", loadBalancerClass="metal")]
    assert list(addresses(*services).values()) == [*POOL, ""]


@pytest.mark.parametrize(
    ("ranges", "expected"),
    [([], ("0.0.0.0/0",)), ([" 10.0.0.1/8", "10.1.0.0/16"], ("10.0.0.0/8",)), (["fd00::/8", "} accept #"], ())],
)
def test_source_ranges_never_let_more_in(ranges, expected):
    assert sources_of(service("a/web", loadBalancerSourceRanges=ranges)) == expected


def test_a_service_keeps_its_listener_when_others_come_and_go():
    assert listeners(["new", "stays", "late"], {"gone": 1, "stays": 2}, range(1, 3)) == {"stays": 2, "new": 1}
