# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Service gets which address of the pool."""

from __future__ import annotations

import pytest
from address_holds import namespaces, updated
from node_pool import unserved
from service_addresses import (
    ALL_HELD,
    HELD_BY_OTHER,
    HOLDS_MANY,
    PROXY,
    RANGES_ANNOTATION,
    VIP,
    Grant,
    address_of,
    grants,
    listeners,
    name_of,
    ours,
    sources_of,
    status_for,
)
from service_limits import common_limits, proxy_limits

POOL = ["192.0.2.1", "192.0.2.2", "192.0.2.3"]
ONE, TWO, THREE = POOL
OTHER_POOL = ["198.51.100.1", "198.51.100.2", "198.51.100.3"]
THIRD_POOL = ["203.0.113.1", "203.0.113.2", "203.0.113.3"]
NOW = "2026-02-01T00:00:00Z"


def day(number):
    return f"2026-02-{number + 1:02}T00:00:00Z"


def service(name, has="", born=0, **spec):
    namespace, _slash, name = name.partition("/")
    return {
        "metadata": {"namespace": namespace, "name": name, "creationTimestamp": f"2026-01-0{born + 1}T00:00:00Z"},
        "spec": {"ports": [{"port": 80}], **spec},
        "status": {"loadBalancer": {"ingress": [{"ip": has}]} if has else {}},
    }


def addresses(*services, reserved=None):
    return {name: grant.address for name, grant in grants(ours(services), POOL, reserved or {}, NOW).items()}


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
    grant = grants([asking], POOL, {}, NOW)["a/dns"]
    assert grant == Grant("", "Only TCP over IPv4 is forwarded.")
    assert status_for({**asking, "status": status_for(asking, grant, NOW)}, grant, day(1)) == {}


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
    assert all(word in limit for word, limit in zip(words, proxy_limits(service("a/web", **spec), reach)))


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
    assert all(word in limit for word, limit in zip(words, limits))


def test_nodes_serve_udp_and_take_a_service_over_from_edge_hosts():
    asking = service("a/dns", has=TWO, ports=[{"port": 53, "protocol": "UDP"}])
    asking["status"]["loadBalancer"]["ingress"][0]["ipMode"] = "Proxy"
    status = status_for(asking, grants([asking], POOL, {}, NOW, VIP)["a/dns"], NOW, VIP)
    assert status == {"loadBalancer": {"ingress": [{"ip": TWO, "ipMode": "VIP"}]}, "conditions": []}


def test_nodes_give_no_address_to_a_service_whose_source_ranges_would_not_hold():
    annotated, other_family = service("a/old", has=ONE), service("a/six", loadBalancerSourceRanges=["fd00::/8"])
    annotated["metadata"]["annotations"] = {RANGES_ANNOTATION: "10.0.0.0/8"}
    found = grants([annotated, other_family], POOL, {}, NOW, VIP).values()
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


def deal(services, pool, on, reserved=None, mode=PROXY):
    """Write the status of Services on a day until none changes, and return their addresses."""
    for _round in range(4):
        granted = grants(ours(services), pool, reserved or {}, day(on), mode)
        changes = [(one, new) for one in services if (new := status_for(one, granted[name_of(one)], day(on), mode))]
        if not changes:
            return [address_of(one) for one in services]
        for one, status in changes:
            one["status"] = status
    return pytest.fail("The writes do not end.")


@pytest.mark.parametrize(
    "meanwhile", [[OTHER_POOL], [OTHER_POOL[:1]], [[ONE, TWO]], [OTHER_POOL, THIRD_POOL], [OTHER_POOL, POOL, [ONE]]]
)
def test_addresses_return_with_their_pool_and_a_new_service_takes_none_of_them(meanwhile):
    services = [service("a/shop", has=THREE), service("b/blog", has=TWO, born=1)]
    for on, pool in enumerate(meanwhile):
        deal(services, pool, on)
    services.append(service("c/new", born=2, loadBalancerIP=THREE))
    assert deal(services, POOL, 5) == [THREE, TWO, ""]
    assert deal([*services, service("d/new", born=3)], POOL, 5) == [THREE, TWO, "", ONE]


def test_a_change_that_was_undone_by_mistake_can_be_made_again():
    services = [service("a/shop", has=ONE), service("b/blog", has=TWO, born=1)]
    assert deal(services, OTHER_POOL, 0)[1] == OTHER_POOL[1]
    assert deal(services[1:], POOL, 1) == deal(services[1:], OTHER_POOL + POOL, 2) == [TWO]
    assert deal(services[1:], OTHER_POOL, 3) == [OTHER_POOL[1]]


@pytest.mark.parametrize(("on", "pinned", "expected"), [(6, False, THREE), (8, False, ONE), (1, True, ONE)])
def test_a_service_leaves_its_substitute_unless_it_has_settled_there(on, pinned, expected):
    shop = service("a/shop", has=THREE)
    assert deal([shop], [ONE], 0) == [ONE]
    shop["spec"].update({"loadBalancerIP": ONE} if pinned else {})
    assert grants([shop], POOL, {}, day(on)) == {"a/shop": Grant(expected)}
    assert deal([shop], POOL, on) == [expected]
    assert bool(shop["status"]["conditions"]) is (expected == THREE)


def test_a_service_without_an_address_waits_for_any_time():
    services = [service("a/shop", has=ONE), service("b/blog", has=THREE, born=1)]
    assert deal(services, [ONE], 0) == [ONE, ""]
    assert deal(services, POOL, 20) == [ONE, THREE]


def test_an_address_waits_while_edge_hosts_cannot_serve_its_service():
    services = [service("a/dns", has=ONE, ports=[{"port": 53, "protocol": "UDP"}]), service("b/new", born=1)]
    assert deal(services, POOL, 0) == ["", TWO]
    assert deal([*services, service("c/new", born=2)], POOL, 1) == ["", TWO, THREE]
    assert deal(services, POOL, 20, mode=VIP) == [ONE, TWO]


def test_only_the_last_holder_of_an_address_gets_it_back():
    evil, shop = service("evil/web", has=ONE, ports=[]), service("shop/web", born=1)
    assert deal([evil], POOL, 0) == [""]
    # With another type, it is out of sight, and keeps its conditions.
    assert deal([shop], POOL, 1) == [ONE]
    deal([shop], OTHER_POOL, 2)
    evil["spec"]["ports"] = [{"port": 80}]
    deal([evil, shop], OTHER_POOL, 3)
    assert deal([evil, shop], POOL, 4) == [TWO, ONE]


def test_a_former_address_does_not_return_if_it_is_reserved_or_taken():
    blog = service("blog/web", has=ONE)
    assert deal([blog], POOL, 0, {ONE: "shop"}) == [TWO]
    assert deal([blog, service("shop/web", has=ONE, born=1)], POOL, 1) == [TWO, ONE]


def test_an_address_is_not_given_away_before_its_service_has_left_it():
    moving = service("a/shop", has=THREE)
    assert deal([moving], [ONE], 0) == [ONE]
    assert addresses(moving, service("b/new", born=1)) == {"a/shop": THREE, "b/new": TWO}


@pytest.mark.parametrize(
    ("asking", "reserved", "expected"),
    [
        (service("evil/web"), {}, Grant(THREE)),
        (service("evil/web"), {THREE: "blog"}, Grant("", ALL_HELD)),
        (service("evil/web", loadBalancerIP=TWO), {}, Grant("", HELD_BY_OTHER)),
        (service("shop/web"), {}, Grant(TWO)),
        (service("shop/web", loadBalancerIP=TWO), {}, Grant(TWO)),
        (service("blog/web", loadBalancerIP=TWO), {TWO: "blog"}, Grant(TWO)),
    ],
)
def test_a_held_address_only_goes_to_its_namespace_unless_it_is_reserved(asking, reserved, expected):
    assert [*grants([asking], POOL, reserved, NOW, PROXY, {ONE: "other", TWO: "shop"}).values()] == [expected]


def test_a_namespace_cannot_collect_the_pool_by_asking_for_one_address_after_the_other():
    asking, holds = [service("evil/web", loadBalancerIP=OTHER_POOL[0])], dict.fromkeys(POOL, "evil")
    assert grants(asking, POOL + OTHER_POOL, {}, NOW, PROXY, holds) == {"evil/web": Grant("", HOLDS_MANY)}
    del holds[ONE]
    assert grants(asking, POOL + OTHER_POOL, {}, NOW, PROXY, holds) == {"evil/web": Grant(OTHER_POOL[0])}


def test_a_hold_begins_when_an_address_is_first_seen_free():
    entries = updated({ONE: "shop", TWO: "blog"}, {TWO: "blog"}, day(5), 48)
    assert namespaces(updated(entries, {}, day(6), 48)) == {ONE: "shop", TWO: "blog"}
    assert namespaces(updated(entries, {}, day(7), 48)) == {TWO: "blog"}
    assert updated(entries, {}, day(5), 0) == {}
