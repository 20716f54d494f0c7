# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One real API server for all tests in this directory and below it."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator

import pytest
from api_servers import ApiServer, FaultProxy
from application_runs import Site
from imitated_node import Node

COUNTER = itertools.count(1)


@pytest.fixture(scope="session")
def api_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ApiServer]:
    """A session-wide kube-apiserver with etcd. It is shared, so each test should use its own namespaces."""
    server = ApiServer(tmp_path_factory.mktemp("api"))
    yield server
    server.stop()


@pytest.fixture
def clean_server(api_server: ApiServer) -> ApiServer:
    """The shared server, cleared of leftovers from earlier tests."""
    api_server.clean()
    return api_server


@pytest.fixture
def make_namespaces(api_server: ApiServer) -> Callable[..., list[str]]:
    """Create fresh namespaces: make_namespaces(2, labels={...}) returns their names."""

    def make(count: int = 1, labels: dict[str, str] | None = None) -> list[str]:
        return api_server.make_namespaces([f"test-{next(COUNTER)}" for _number in range(count)], labels)

    return make


@pytest.fixture
def namespace(make_namespaces: Callable[..., list[str]]) -> str:
    """One fresh namespace."""
    return make_namespaces()[0]


@pytest.fixture
def fault_proxy(api_server: ApiServer) -> Iterator[FaultProxy]:
    """A proxy to the API server that injects faults on demand. Connect with its kubeconfig."""
    proxy = FaultProxy(api_server)
    yield proxy
    proxy.close()


@pytest.fixture(scope="module")
def imitated_node(tmp_path_factory, with_helm):
    """A cluster of its own for each file, in which pods seem to run."""
    with Node(tmp_path_factory.mktemp("api")) as node:
        yield node


@pytest.fixture
def site(imitated_node, tmp_path):
    """Applications in that cluster, in a namespace of their own."""
    found = Site(imitated_node.server, tmp_path, f"app-{next(COUNTER)}")
    yield found
    found.forget()
