# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traffic through the ingress controller, as seen by a client outside the cluster."""

from __future__ import annotations

import ssl
from functools import partial
from http.client import HTTPConnection, HTTPSConnection
from typing import Any

import pytest
from kubernetes import client, utils
from lab_cluster import CHECKOUT, Host
from web_requests import ask, ask_until_well, site_of

CLASS = "traefik"


@pytest.mark.on("ingress")
def test_a_pod_is_reached_over_http_and_https(host: Host, shop: str, facts: dict[str, Any]) -> None:
    address, site = facts["address"], site_of(shop)
    unknown = ssl.create_default_context()
    # Traefik's default certificate is self-signed.
    unknown.check_hostname, unknown.verify_mode = False, ssl.CERT_NONE
    over_http = partial(HTTPConnection, address, 80, timeout=5)
    over_https = partial(HTTPSConnection, address, 443, timeout=5, context=unknown)
    assert ask_until_well(over_http, "/hostname", site) == (200, "shop")
    assert ask_until_well(over_https, "/hostname", site) == (200, "shop")
    # Every request has a trace ID that identifies its line in the access log.
    assert ask(over_http, "/header?key=traceparent", site)[1].startswith("00-")
    assert ask(partial(HTTPConnection, address, 8082, timeout=5), "/ping")[0] == 200


@pytest.mark.on("ingress")
def test_the_demo_application_is_a_page_that_knows_its_pods(
    host: Host, api: client.ApiClient, facts: dict[str, Any]
) -> None:
    utils.create_from_yaml(api, str(CHECKOUT / "docs/examples/demo.yml"))
    try:
        address = facts["address"]
        over_http = partial(HTTPConnection, address, 80, timeout=5)
        status, page = ask_until_well(over_http, "/", address)
        assert (status, "<h1>Your cluster works</h1>" in page) == (200, True)
        assert ask_until_well(over_http, "/pod", address)[1].startswith("demo-")
        # Without restricted routes, the demo's backend would serve its whole file system.
        assert ask(over_http, "/agnhost", address)[0] == 404
    finally:
        client.CoreV1Api(api).delete_namespace("demo")


@pytest.mark.on("ingress")
def test_a_route_of_the_gateway_api_is_served(
    host: Host, api: client.ApiClient, shop: str, facts: dict[str, Any]
) -> None:
    site = f"route-{site_of(shop)}"
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": "shop"},
        "spec": {
            "parentRefs": [{"name": CLASS, "namespace": "plainkube-ingress"}],
            "hostnames": [site],
            "rules": [{"backendRefs": [{"name": "shop", "port": 8080}]}],
        },
    }
    client.CustomObjectsApi(api).create_namespaced_custom_object(
        "gateway.networking.k8s.io", "v1", shop, "httproutes", route
    )
    over_http = partial(HTTPConnection, facts["address"], 80, timeout=5)
    assert ask_until_well(over_http, "/hostname", site) == (200, "shop")


@pytest.mark.on("ingress")
def test_the_controller_has_no_right_that_it_does_not_need(host: Host, api: client.ApiClient, name: str) -> None:
    pods = (
        client.CoreV1Api(api)
        .list_namespaced_pod(
            "plainkube-ingress", field_selector=f"spec.nodeName={name}", label_selector="app.kubernetes.io/name=traefik"
        )
        .items
    )
    assert pods
    for pod in pods:
        [container] = pod.spec.containers
        security = container.security_context
        assert security.run_as_non_root
        assert security.read_only_root_filesystem
        assert not security.allow_privilege_escalation
        assert security.capabilities.drop == ["ALL"]
        assert not security.capabilities.add
        assert not pod.spec.host_network
