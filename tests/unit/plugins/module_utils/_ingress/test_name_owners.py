# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who may use which name, for each controller. tests/integration/api/ingress/test_teams.py runs the real thing."""

from __future__ import annotations

import json

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.ingress_instances import with_defaults
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress import redirects
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress.names import Reader
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress.owners import Owners, refusal

INSTANCES = with_defaults(
    "", [{"name": "public", "ingress_nginx": True}, {"name": "inside", "http_port": 8080, "https_port": 8443}]
)
GATEWAYS = [
    {"metadata": {"namespace": "gates", "name": name}, "spec": {"gatewayClassName": of, "listeners": [listener]}}
    for name, of, listener in [
        ("all", "public", {"name": "http"}),
        ("blog", "public", {"name": "http", "hostname": "blog.example.org"}),
        ("foreign", "istio", {"name": "http"}),
    ]
]
RESERVED = [
    {"host": "example.org", "namespaces": ["platform"]},
    {"host": "www.twin.org", "namespaces": ["platform"]},
    # Users may write a wildcard or mixed case.
    {"host": "*.Shop.example.org", "namespaces": ["shop", "shop-test"]},
]
ALIAS = "nginx.ingress.kubernetes.io/server-alias"


def ingress(title, host, service="own", path="/", port=80, of="public", controller="traefik", notes=None, **spec):
    namespace, name = title.split("/")
    backend = {"service": {"name": service, "port": {"name" if isinstance(port, str) else "number": port}}}
    rules = [{"host": host, "http": {"paths": [{"path": path, "backend": backend}]}}]
    metadata = {"namespace": namespace, "name": name, "annotations": notes}
    thing = {"metadata": metadata, "spec": {"ingressClassName": of, "rules": rules, **spec}}
    return Reader(controller, INSTANCES, GATEWAYS).holder("Ingress", thing)


def route(title, *hosts, gateway="all"):
    spec = {"parentRefs": [{"namespace": "gates", "name": gateway}], "hostnames": hosts}
    thing = {"metadata": dict(zip(("namespace", "name"), title.split("/"))), "spec": spec}
    return Reader("traefik", INSTANCES, GATEWAYS).holder("HTTPRoute", thing)


def verdict(new, *stored, reserved=()):
    owners = Owners(stored, reserved, {"admins"})
    clash = owners.first_against(new)
    return owners.reservation_refusal(new) or (refusal(new, clash) if clash else "")


def tls(secret):
    return [{"secretName": secret}]


@pytest.mark.parametrize(
    ("one", "other", "word"),
    [
        (ingress("shop/a", "a.org", "web-api"), ingress("shop-web/b", "b.org", "api"), "Service"),
        (ingress("shop--web/a", "a.org"), ingress("shop-web/b", "b.org"), "Service"),
        (
            ingress("shop/a", "a.org", "web", port="api-http"),
            ingress("shop-web/b", "b.org", "api", port="http"),
            "Service",
        ),
        (ingress("shop/web.a", "a.org", path="/x"), ingress("shop-web/a", "a.org.x"), "Ingress"),
        (ingress("web-shop/a", "a.org", path="/x"), ingress("shop/a", "a.org.x"), "Ingress"),
        (ingress("shop/a", "a.org", tls=tls("web-tls")), ingress("shop-web/b", "b.org", tls=tls("tls")), "Secret"),
        (ingress("shop/web-a", "a.org", "x", of="nginx"), ingress("shop-web/a", "b.org", of="nginx"), "Ingress"),
        (
            ingress("shop/web-a", "a.org", controller="nginx"),
            ingress("shop-web/a", "b.org", controller="nginx"),
            "Ingress",
        ),
    ],
)
def test_names_that_a_controller_confuses(one, other, word):
    for new, stored in ((one, other), (other, one)):
        assert f"Give the {word} another name" in verdict(new, stored)


def test_names_that_only_look_similar_pass():
    assert verdict(ingress("shop/web-a", "a.org", "web-api"), ingress("shop-web/a", "b.org", "api", port=81)) == ""
    f5 = {"controller": "nginx"}
    assert verdict(ingress("shop/a", "a.org", "web-api", **f5), ingress("shop-web/b", "b.org", "api", **f5)) == ""


@pytest.mark.parametrize(
    ("new", "is_refused"),
    [
        (ingress("b/b", "shop.example.org", of="nginx"), True),
        (ingress("b/b", "shop.example.org", of="inside", notes={"kubernetes.io/ingress.class": "public"}), True),
        (ingress("b/b", "b.org", of="nginx", notes={ALIAS: "c.org, Shop.example.org."}), True),
        (ingress("b/b", "b.org", of="nginx", notes={ALIAS: "~^.*$"}), True),
        (ingress("b/b", "www.shop.example.org", notes={"nginx.ingress.kubernetes.io/from-to-www-redirect": ""}), True),
        (ingress("b/b", "", rules=None), True),
        (route("b/b", "shop.example.org", gateway="later"), True),
        (ingress("b/b", "www.shop.example.org"), False),
        (ingress("b/b", "*.shop.example.org"), False),
        (ingress("b/b", "", of="inside"), False),
        (route("b/b", gateway="blog"), False),
        (route("b/b", gateway="foreign"), False),
    ],
)
def test_a_host_name_is_owned_in_each_instance(new, is_refused):
    assert bool(verdict(new, ingress("shop/a", "shop.example.org"))) is is_refused


def test_a_wildcard_owns_its_names_unless_an_administrator_has_it():
    new = ingress("shop/a", "shop.example.org")
    assert "Ingress b/b serves *.example.org" in verdict(new, ingress("b/b", "*.example.org"))
    assert "HTTPRoute b/b needs a host name first" in verdict(new, route("b/b"))
    assert verdict(new, ingress("admins/b", ""), ingress("admins/c", "*.example.org")) == ""
    assert verdict(new, ingress("admins/b", "shop.example.org"))


def test_the_cluster_s_own_names_are_taken_by_nobody_and_stop_nobody():
    sentinel = ingress("admins/ready", "ready.ingress.plainkube.internal")
    assert verdict(ingress("b/b", ""), sentinel) == ""
    assert "own checks" in verdict(route("b/b", "*.verify.plainkube.internal"))


@pytest.mark.parametrize(
    ("namespace", "allowed", "refused"),
    [
        ("thief", ["thief.org", "*.thief.org", "not-example.org"], ["pay.shop.example.org", "*.org", "www.twin.org"]),
        ("shop", ["shop.example.org", "*.shop.example.org"], ["www.example.org"]),
        ("platform", ["example.org", "www.example.org"], ["shop.example.org", "*.example.org", "*"]),
    ],
)
def test_the_longest_reservation_decides_in_every_class(namespace, allowed, refused):
    stored = [ingress("shop-test/a", "shop.example.org"), ingress("squatter/a", "example.org")]
    for of in ("public", "inside"):
        said = {host: verdict(ingress(f"{namespace}/new", host, of=of), *stored, reserved=RESERVED) for host in allowed}
        assert said == dict.fromkeys(allowed, "")
        for host in refused:
            assert "reserved for others" in verdict(ingress(f"{namespace}/new", host, of=of), reserved=RESERVED)


@pytest.mark.parametrize("shared", ["a.org", "*.a.org", "*"])
def test_the_entries_that_share_a_name_keep_every_object(shared):
    holders = [ingress("a/x", shared), route("b/x", shared), route("c/x", "www.a.org"), route("d/x", "*.d.a.org")]
    holders += [ingress("e/x", "", of="inside"), route("f/x", "f.org")]
    reserved = Owners(holders, [], ()).entries_sharing([shared])
    assert [verdict(new, *(one for one in holders if one != new), reserved=reserved) for new in holders] == [""] * 6
    assert verdict(route("thief/x", "www.a.org"), *holders, reserved=reserved)


def test_only_what_is_served_with_a_certificate_is_redirected():
    def secure(host, *listed, **more):
        return redirects.secure_hosts(INSTANCES[0], [ingress("a/a", host, tls=[{"hosts": listed}], **more)])

    assert secure("a.org") == secure("a.org", "*.org") == secure("", "a.org") == secure("*.org", "a.org") == {"a.org"}
    assert (
        secure("") == secure("a.org", "b.org") == secure("www.a.org", "*.org") == secure("a.org", of="inside") == set()
    )
    assert secure("a.org", notes={"traefik.ingress.kubernetes.io/router.EntryPoints": "web"}) == set()


def test_a_client_of_another_port_is_sent_to_the_instance_s_own():
    found = json.loads(redirects.configuration(INSTANCES[1], [ingress("a/a", "a.org", of="inside", tls=[{}])]))["http"]
    first = found["middlewares"][found["routers"]["plainkube-https"]["middlewares"][0]]["redirectRegex"]
    assert (first["regex"], first["replacement"]) == ("^http://([^/]+):8080/", "https://${1}:8443/")
