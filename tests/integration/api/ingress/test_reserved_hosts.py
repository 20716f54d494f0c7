# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tenants who try to claim other tenants' host names, on a real API server with the ingress_traefik role's policies."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from api_servers import ApiServer, artifacts
from traefik_objects import rendered

PATIENCE = 60
NAME = "plainkube-ingress-hosts"
POLICIES = (NAME, "plainkube-ingress-names")
RESERVED = [
    {"host": "example.org", "namespaces": ["platform"]},
    {"host": "www.twin.org", "namespaces": ["platform"]},
    # Users may write a wildcard or mixed case.
    {"host": "*.Shop.example.org", "namespaces": ["shop", "shop-test"]},
]
Object = dict[str, Any]


def ingress(
    namespace: str,
    *hosts: str,
    ingress_class: str = "traefik",
    alias: str = "",
    name: str = "web",
    service: str = "web",
) -> Object:
    """Return an Ingress for the given host names, or a catch-all Ingress if there are none."""
    backend = {"service": {"name": service, "port": {"number": 80}}}
    paths = {"http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}}
    rules = [{**paths, **({"host": host} if host else {})} for host in hosts]
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "annotations": {"nginx.ingress.kubernetes.io/server-alias": alias} if alias else {},
        },
        "spec": {"ingressClassName": ingress_class, **({"rules": rules} if rules else {"defaultBackend": backend})},
    }


def route(namespace: str, *hosts: str) -> Object:
    """Return an HTTPRoute on the shared Gateway."""
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "web", "namespace": namespace},
        "spec": {
            "parentRefs": [{"name": "traefik", "namespace": "plainkube-ingress"}],
            "rules": [{"backendRefs": [{"name": "web", "port": 80}]}],
            **({"hostnames": [*hosts]} if hosts else {}),
        },
    }


def answer(server: ApiServer, thing: Object) -> str:
    """Return the output of a server-side dry-run apply."""
    return server.kubectl("apply", "--dry-run=server", "-f", "-", stdin=json.dumps(thing), check=False)


def passes(server: ApiServer, thing: Object) -> bool:
    """Return whether the API server admits an object. Any denial must be because of a reserved host name."""
    said = answer(server, thing)
    assert "(server dry run)" in said or "reserved for others" in said, said
    return "(server dry run)" in said


def policies() -> list[Object]:
    """Return the role's policies for host and object names, with their bindings."""
    objects = rendered(inputs={"ingress_traefik_reserved_hosts": RESERVED})
    return [thing for key, thing in objects.items() if key.split()[1] in POLICIES]


@pytest.fixture(scope="module")
def guarded(api_server: ApiServer) -> Iterator[ApiServer]:
    """The API server with the Gateway API, four namespaces and the role's policy."""
    definitions = artifacts({"gateway-api": component_versions(api_server.version)["gateway-api"]})["gateway-api"]
    api_server.kubectl("apply", "--server-side", "-f", str(definitions))
    api_server.make_namespaces(["platform", "shop", "shop-test", "thief"])
    api_server.apply(*policies())
    deadline = time.monotonic() + PATIENCE
    confusing = ingress("shop", "shop.example.org", name="test")
    while not (
        "reserved for others" in answer(api_server, ingress("thief", "example.org"))
        and "could confuse" in answer(api_server, confusing)
    ):
        assert time.monotonic() < deadline, "a tenant may claim another's name"
        time.sleep(0.1)
    yield api_server
    for thing in reversed(policies()):
        api_server.api().delete(thing)
    api_server.clean()
    api_server.kubectl("delete", "-f", str(definitions))


@pytest.mark.parametrize(
    "hosts",
    [["shop.example.org"], ["pay.shop.example.org"], ["*.shop.example.org"], ["*.example.org"], ["*.org"], []],
)
def test_a_tenant_cannot_claim_the_name_of_another(guarded: ApiServer, hosts: list[str]) -> None:
    assert not passes(guarded, ingress("thief", *hosts))
    assert not passes(guarded, ingress("thief", "thief.org", *(hosts or [""])))
    assert not passes(guarded, ingress("thief", *hosts, ingress_class="nginx"))
    assert not passes(guarded, route("thief", *hosts))


@pytest.mark.parametrize("alias", ["thief.org, Shop.example.org", "~^.*$"])
def test_an_annotation_claims_names_too(guarded: ApiServer, alias: str) -> None:
    assert not passes(guarded, ingress("thief", "thief.org", alias=alias))
    assert passes(guarded, ingress("thief", "thief.org", alias="www.thief.org"))


def test_a_redirect_claims_the_name_with_www_too(guarded: ApiServer) -> None:
    redirect = ingress("thief", "twin.org")
    assert passes(guarded, redirect)
    redirect["metadata"]["annotations"] = {"nginx.ingress.kubernetes.io/from-to-www-redirect": "true"}
    assert "www.twin.org" in answer(guarded, redirect)


@pytest.mark.parametrize(
    ("namespace", "host"),
    [
        ("shop", "shop.example.org"),
        ("shop-test", "test.shop.example.org"),
        ("shop", "*.shop.example.org"),
        ("platform", "example.org"),
        ("platform", "www.example.org"),
        ("thief", "thief.org"),
        ("thief", "*.thief.org"),
        # These only resemble a reserved name.
        ("thief", "workshop.example.organic"),
        ("thief", "not-example.org"),
    ],
)
def test_owners_and_names_of_nobody_pass(guarded: ApiServer, namespace: str, host: str) -> None:
    assert passes(guarded, ingress(namespace, host))
    assert passes(guarded, route(namespace, host))


def test_the_longest_reservation_counts(guarded: ApiServer) -> None:
    assert not passes(guarded, ingress("shop", "www.example.org"))
    assert not passes(guarded, ingress("platform", "shop.example.org"))
    # The wildcard would capture requests for which the shop has no Ingress yet.
    assert not passes(guarded, ingress("platform", "*.example.org"))


def test_what_is_older_than_its_reservation_can_be_deleted_and_not_changed(guarded: ApiServer) -> None:
    older = ingress("thief", "later.example.net")
    older["metadata"]["finalizers"] = ["example.org/balancer"]
    guarded.apply(older)
    policy = rendered(
        inputs={"ingress_traefik_reserved_hosts": [*RESERVED, {"host": "example.net", "namespaces": ["shop"]}]}
    )[f"ValidatingAdmissionPolicy {NAME}"]
    guarded.apply(policy)
    fresh = ingress("thief", "new.example.net")
    fresh["metadata"]["name"] = "fresh"
    deadline = time.monotonic() + PATIENCE
    while passes(guarded, fresh):
        assert time.monotonic() < deadline
        time.sleep(0.1)
    assert not passes(guarded, ingress("thief", "later.example.net", "more.example.net"))
    guarded.kubectl("-n", "thief", "delete", "ingress", "web", "--wait=false")
    guarded.kubectl("-n", "thief", "patch", "ingress", "web", "--type=merge", '-p={"metadata":{"finalizers":null}}')
    assert "NotFound" in guarded.kubectl("-n", "thief", "get", "ingress", "web", check=False)


@pytest.mark.parametrize("host", ["ready.ingress.plainkube.internal", "*.verify.plainkube.internal"])
def test_nobody_claims_the_names_of_the_cluster_s_own_checks(guarded: ApiServer, host: str) -> None:
    alias = ingress("thief", "thief.org", alias=host.replace("*", "probe"))
    for thing in (ingress("thief", host), ingress("thief", host, ingress_class="nginx"), alias, route("thief", host)):
        assert "belong to the cluster's own checks" in answer(guarded, thing)


@pytest.mark.parametrize(
    "names", [{"name": "test"}, {"name": "test.web"}, {"service": "test"}, {"service": "test-web"}, {"name": "test--a"}]
)
def test_a_namespace_has_no_names_that_traefik_takes_for_those_of_another(
    guarded: ApiServer, names: dict[str, str]
) -> None:
    """Traefik joins namespace and name with a dash, so shop/test-web and shop-test/web would be the same backend."""
    assert "could confuse" in answer(guarded, ingress("shop", "shop.example.org", **names))
    assert passes(guarded, ingress("shop-test", "shop.example.org", **names))
    assert passes(guarded, ingress("shop", "shop.example.org", name="tester", service="my-test"))


def test_the_next_run_changes_nothing(guarded: ApiServer) -> None:
    things = policies()
    guarded.apply(*things)
    assert {guarded.api().apply(thing, "tests")[1] for thing in things} == {"unchanged"}
