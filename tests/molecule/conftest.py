# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fixtures for tests of a running cluster: its hosts over SSH, its inventory settings, and its API.

LAB_INVENTORY names the inventory. Tests that take `host` run once per host of the group in their `on` marker.
"""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from typing import Any

import pytest
from kubernetes import client, config
from lab_cluster import Host, connect, description, inventory_groups, members, wait_for_service_account
from web_requests import site_of


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Run tests that take `host` once per host of their group. `all` excludes hosts outside the cluster."""
    if "host" in metafunc.fixturenames:
        mark = metafunc.definition.get_closest_marker("on")
        group = mark.args[0] if mark else "all"
        names = members(group)
        # pytest skips tests with an empty parameter list. That is only correct if the inventory has no such hosts.
        if not names and group in inventory_groups():
            raise pytest.UsageError(f"the inventory has hosts in the group {group}, and the cluster knows none of them")
        metafunc.parametrize("name", names)


def pytest_configure(config: pytest.Config) -> None:
    """Register the marker."""
    config.addinivalue_line(
        "markers",
        "on(group): run on the hosts that are of this kind, such as etcd, nodes, edge, machines or all",
    )


@pytest.fixture
def host(name: str) -> Host:
    """Return the host under test."""
    return connect(name)


@pytest.fixture
def facts(name: str) -> dict[str, Any]:
    """Return the inventory settings of the host under test."""
    found: dict[str, Any] = description()[name]
    return found


@pytest.fixture(scope="session")
def cluster() -> dict[str, Any]:
    """Return the inventory settings of the first control-plane host, which include the cluster-wide ones."""
    found: dict[str, Any] = description()[members("control_plane")[0]]
    return found


@pytest.fixture(scope="session")
def api(cluster: dict[str, Any]) -> client.ApiClient:
    """Return an API client with admin credentials."""
    return config.new_client_from_config(cluster["kubeconfig"])


@pytest.fixture
def namespace(api: client.ApiClient) -> Iterator[str]:
    """Yield a namespace that is deleted after the test."""
    core = client.CoreV1Api(api)
    name = f"test-{uuid.uuid4().hex[:8]}"
    core.create_namespace({"metadata": {"name": name}})
    wait_for_service_account(core, name)
    yield name
    core.delete_namespace(name)


@pytest.fixture
def shop(api: client.ApiClient, namespace: str) -> str:
    """Return a namespace with a pod that serves its host name, behind a Service and an Ingress."""
    container: dict[str, Any] = {
        "name": "shop",
        "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1",
        "imagePullPolicy": "IfNotPresent",
        "args": ["netexec", "--http-port=8080"],
    }
    labels = {"app": "shop"}
    core = client.CoreV1Api(api)
    core.create_namespaced_pod(
        namespace, {"metadata": {"name": "shop", "labels": labels}, "spec": {"containers": [container]}}
    )
    core.create_namespaced_service(
        namespace, {"metadata": {"name": "shop"}, "spec": {"selector": labels, "ports": [{"port": 8080}]}}
    )
    backend = {"service": {"name": "shop", "port": {"number": 8080}}}
    rule = {"host": site_of(namespace), "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}}
    # No class is set, so the default IngressClass applies.
    client.NetworkingV1Api(api).create_namespaced_ingress(
        namespace, {"metadata": {"name": "shop"}, "spec": {"rules": [rule]}}
    )
    return namespace
