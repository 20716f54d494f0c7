# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When a host that returns counts as given up, by a real etcd."""

from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import Tls
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import fence
from etcd_servers import V3_7, cluster

# Nobody connects to it.
LOST = "127.0.9.9"


def test_only_a_cluster_with_a_quorum_that_has_noted_the_loss_gives_a_host_up(tmp_path):
    note = str(tmp_path / "lost-hosts")
    with cluster(V3_7, 1) as servers:
        [peer] = servers.endpoints
        assert not fence.has_given_up(peer, LOST, Tls()), "a reinstalled host does not list it either"
        assert fence.declare([LOST, "127.0.0.1"], peer, Tls(), note)
        assert fence.has_given_up(peer, LOST, Tls())
        assert not fence.has_given_up(peer, "127.0.0.1", Tls()), "it is a member again"
    assert not fence.has_given_up(peer, LOST, Tls())
    # The restore of an older backup brings no such key along.
    with cluster(V3_7, 1) as servers:
        [peer] = servers.endpoints
        assert not fence.declare([], peer, Tls(), note)
        assert fence.has_given_up(peer, LOST, Tls())
