# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Disks that should be mounted and are not."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.mounts import missing_mount

FSTAB = """\
# <file system> <mount point> <type> <options> <dump> <pass>
UUID=1 / ext4 defaults 0 1
#10.0.0.9:/old /srv/backups/old nfs defaults 0 0
10.0.0.9:/backups /srv/backups nfs defaults 0 0
10.0.0.9:/more /srv/more\\040room nfs defaults 0 0
10.0.0.9:/slash /srv/slash/ nfs defaults 0 0
/swap none swap sw 0 0

"""
MOUNTS = "22 1 253:1 / / rw shared:1 - ext4 /dev/vda1 rw\n"


@pytest.mark.parametrize(
    ("path", "mounts", "wanted"),
    [
        ("/srv/backups/etcd", MOUNTS, "/srv/backups"),
        ("/srv/backups", MOUNTS, "/srv/backups"),
        ("/srv/backups/etcd", MOUNTS + "30 22 0:40 / /srv/backups rw - nfs4 10.0.0.9:/backups rw\n", ""),
        ("/srv/backups-of-etcd", MOUNTS, ""),
        ("/srv/more room/etcd", MOUNTS, "/srv/more room"),
        ("/srv/more room/etcd", MOUNTS + "31 22 0:41 / /srv/more\\040room rw - nfs4 10.0.0.9:/more rw\n", ""),
        ("/srv/slash/etcd", MOUNTS, "/srv/slash"),
        ("/srv/slash/etcd", MOUNTS + "32 22 0:42 / /srv/slash rw - nfs4 10.0.0.9:/slash rw\n", ""),
        ("/var/backups", MOUNTS, ""),
    ],
)
def test_a_disk_that_is_not_mounted_is_named(path: str, mounts: str, wanted: str) -> None:
    assert missing_mount(path, FSTAB, mounts) == wanted
