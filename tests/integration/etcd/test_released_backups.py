# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Today's etcd-backup fetches from the repository that each release has written, before and after a restore."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import backup_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Configuration
from etcd_servers import V3_6, binaries
from stored_samples import RELEASES, Samples


@pytest.mark.parametrize("release", RELEASES)
def test_the_newest_backup_is_fetched_although_the_cluster_id_has_changed(release: str, tmp_path: Path) -> None:
    samples = Samples(release, tmp_path)
    (tmp_path / "environment").write_text(f"RESTIC_REPOSITORY={samples.unpacked('repository')}\n")
    (tmp_path / "password").write_text(samples.password)
    (tmp_path / "own").mkdir()
    # The cluster is lost: nothing listens on this socket.
    configuration = Configuration(
        "sample",
        "node1",
        (f"unix://{tmp_path}/lost",),
        *(str(tmp_path / name) for name in ("own", "environment", "password", "cache")),
        timeout=0.1,
        etcdctl=str(binaries(V3_6) / "etcdctl"),
    )

    backup_io.fetch(configuration, "newest", "", str(tmp_path / "etcd.db"))

    with open_database(str(tmp_path / "etcd.db")) as database:
        values = [key.value for key in database.keys(b"/registry/secrets/")]
    assert values == [b"written by the release", b"written after the restore"]
    assert {path.name for path in (tmp_path / "own").iterdir()} == {".fetch.lock", "repository.json"}
