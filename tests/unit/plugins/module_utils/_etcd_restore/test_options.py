# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restore requests that are rejected before any host is contacted."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.options import RestoreOptions


@pytest.mark.parametrize(
    ("source", "snapshot", "is_lost"),
    [
        ("hosts", "/var/lib/etcd-restore/etcd.db", True),
        ("hosts", "/var/lib/etcd-restore/2026/etcd.db", True),
        ("hosts", "/var/lib/etcd-restore-2026/etcd.db", False),
        # It is on the controller.
        ("controller", "/var/lib/etcd-restore/etcd.db", False),
    ],
)
def test_a_snapshot_that_the_restore_would_remove_is_refused(source: str, snapshot: str, is_lost: bool) -> None:
    """The folder is removed after every run, even a rejected one, and this may be the only backup."""
    wish = RestoreOptions("lab", "lab", ("alpha",), source=source, snapshot=snapshot, folder="/var/lib/etcd-restore")
    assert [fault.startswith(f"etcd_restore_snapshot: {snapshot} is in") for fault in wish.faults()] == [True] * is_lost
