# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traffic through the edge load balancer, as seen by clients that know only its address."""

from __future__ import annotations

import ssl
from functools import partial
from http.client import HTTPConnection, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit

import pytest
from kubernetes import client, config
from lab_cluster import Host, members
from web_requests import ask_until_well, site_of


@pytest.mark.on("edge")
def test_the_api_is_reached_through_the_edge(host: Host, cluster: dict[str, Any], facts: dict[str, Any]) -> None:
    """The client verifies the API server's certificate, which must include the edge's address."""
    settings = client.Configuration()
    config.load_kube_config(cluster["kubeconfig"], client_configuration=settings)
    settings.host = f"https://{facts['address']}:{urlsplit(settings.host).port}"
    nodes = client.CoreV1Api(client.ApiClient(settings)).list_node().items
    assert {node.metadata.name for node in nodes} == set(members("nodes"))


@pytest.mark.on("edge")
def test_a_pod_is_reached_through_the_edge(host: Host, shop: str, facts: dict[str, Any]) -> None:
    address, site = facts["address"], site_of(shop)
    unknown = ssl.create_default_context()
    # TLS terminates at the ingress controller, whose default certificate is self-signed.
    unknown.check_hostname, unknown.verify_mode = False, ssl.CERT_NONE
    over_http = partial(HTTPConnection, address, 80, timeout=5)
    through = partial(HTTPSConnection, address, 443, timeout=5, context=unknown)
    assert ask_until_well(over_http, "/hostname", site) == (200, "shop")
    assert ask_until_well(through, "/hostname", site) == (200, "shop")
    # The next request may reach an ingress host that does not have the route yet.
    status, identifier = ask_until_well(over_http, "/header?key=X-Request-Id", site)
    assert (status, len(identifier) > 8) == (200, True)
    status, forwarded = ask_until_well(over_http, "/header?key=X-Forwarded-For", site)
    assert (status, bool(forwarded)) == (200, True)


@pytest.mark.on("edge")
def test_the_edge_runs_nothing_of_a_node(host: Host) -> None:
    for unit in ("plainkube-edge", "edge-backends", "certificate-metrics.timer"):
        assert host.service(unit).is_running
        assert host.service(unit).is_enabled
    for unit in ("kubelet", "containerd", "etcd", "kube-apiserver"):
        assert not host.file(f"/etc/systemd/system/{unit}.service").exists
    assert host.file("/etc/kubernetes").exists is False
