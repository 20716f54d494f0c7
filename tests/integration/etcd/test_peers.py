# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which of a host's connections count as members of etcd."""

from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import Tls
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members import member_condition
from etcd_servers import V3_7, cluster


def test_the_lingering_connection_of_a_removed_member_only_counts_while_etcd_is_silent(tmp_path, monkeypatch):
    connected = ["127.0.0.1", "192.0.2.13"]
    monkeypatch.setattr(member_condition, "etcd_peers", lambda _port: connected)
    with cluster(V3_7, members=1, tls=True, folder=tmp_path) as servers:
        endpoint, tls = servers.member(0).endpoint, Tls(*servers.pki.client_arguments().values())
        assert member_condition.connected_members(2380, endpoint, tls) == ["127.0.0.1"]
    assert member_condition.connected_members(2380, endpoint, tls) == connected
