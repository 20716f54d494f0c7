# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kubernetes reserves more resources on a large host, and leaves room for pods on a small one."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.node_resources import kube_reserved_mib


@pytest.mark.parametrize(
    ("host", "pods", "nodes", "reserved"),
    [
        (1963, 110, 0, 607),  # 2 GiB minus the kernel's share: 32 pods
        (7940, 110, 0, 1465),
        (64000, 110, 0, 1465),
        (64000, 250, 0, 3005),
        (64000, 20, 0, 475),
        (1963, 110, 1, 682),  # never more than a third
        (15900, 110, 3, 2233),
        (15900, 110, 24, 2233),
        (31900, 110, 83, 3433),
        (0, 110, 0, 1465),
    ],
)
def test_reserved_memory_follows_from_host_pods_and_cluster(host: int, pods: int, nodes: int, reserved: int) -> None:
    assert kube_reserved_mib(host, pods, nodes) == reserved
