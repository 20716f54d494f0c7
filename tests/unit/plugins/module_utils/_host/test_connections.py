# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections of a host, from its real kernel."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.connections import connections


def test_a_connection_is_listed_with_its_server_first():
    with socket.create_server(("127.0.8.1", 0)) as server, socket.socket() as client:
        client.bind(("127.0.8.2", 0))
        client.connect(server.getsockname())
        found = connections()
    assert ["127.0.8.1", "127.0.8.2"] in found
    assert ["127.0.8.2", "127.0.8.1"] not in found


@pytest.mark.parametrize(
    ("printed", "address"),
    [("0000000000000000FFFF00000200F40A", "10.244.0.2"), ("000000FD000000000000000002000000", "fd00::2")],
)
def test_sockets_of_ipv6_may_have_addresses_of_both_families(tmp_path, printed, address):
    for folder in ("ns", "net"):
        (tmp_path / "7" / folder).mkdir(parents=True)
    (tmp_path / "7/ns/net").touch()
    (tmp_path / "7/net/tcp").write_text("header\n")
    (tmp_path / "7/net/tcp6").write_text(f"header\n0: {'0' * 32}:0050 0:0 0A\n1: {printed}:0050 {printed}:9999 01\n")
    (tmp_path / "8").mkdir()
    assert connections(str(tmp_path)) == [[address, address]]
