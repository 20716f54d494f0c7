# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shared fixtures for tests with real etcd servers. See etcd_servers.py and run_module.py for helpers."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from etcd_servers import V3_3, V3_4, V3_5, V3_5_OLD, V3_7, EtcdServers, Pki, cluster


def pytest_itemcollected(item: pytest.Function) -> None:
    """Leave the repetitions of a test with versions before 3.6 to make faults."""
    parameters = item.callspec.params.values() if hasattr(item, "callspec") else ()
    if any(value in (V3_3, V3_4, V3_5_OLD, V3_5) for value in parameters):
        item.add_marker("old_etcd")


@pytest.fixture(scope="session")
def pki(tmp_path_factory: pytest.TempPathFactory) -> Pki:
    """Certificates for servers and clients on loopback."""
    return Pki(tmp_path_factory.mktemp("pki"))


@pytest.fixture(scope="module")
def three(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdServers]:
    """Three running members of the newest version without TLS, shared by the non-destructive tests of a file."""
    with cluster(V3_7, folder=tmp_path_factory.mktemp("three")) as servers:
        yield servers
