# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a backup stores beside the snapshot. tests/integration/etcd/test_backup.py takes the snapshot from etcd."""

from __future__ import annotations

import hashlib
from contextlib import nullcontext
from datetime import datetime, timezone
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import backup_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import (
    KEYS_NAME,
    MANIFEST_NAME,
    SNAPSHOT_NAME,
    Configuration,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.local_repository import LocalRepository
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import ON_DEMAND_TAG, Cluster


def take(_configuration, _connection, directory, _quorum):
    for name in (SNAPSHOT_NAME, MANIFEST_NAME):
        Path(directory, name).write_bytes(b"{}")
    figures = dict.fromkeys(("revision", "key_count", "size"), 2)
    names = dict.fromkeys(("cluster_id", "endpoint", "member", "compared_with"), "a")
    return SimpleNamespace(manifest={**figures, **names, "sha256": hashlib.sha256(b"{}").hexdigest()}, doubt="")


def test_a_backup_on_demand_is_marked_and_has_the_newest_keys(tmp_path, monkeypatch):
    monkeypatch.setattr(backup_io, "cluster_lock", lambda *_arguments: nullcontext(""))
    monkeypatch.setattr(backup_io, "read_cluster", lambda _connection: Cluster("a", 2))
    monkeypatch.setattr(backup_io, "take", take)
    for name in ("000001-former", "000002-present"):
        (tmp_path / f"{name}.vault").write_text(name)
    configuration = Configuration("lab", "alpha", ("https://127.0.0.1:9",), str(tmp_path), sealed_folder=str(tmp_path))

    backup_io.back_up(configuration, datetime.now(timezone.utc), on_demand=True)

    repository = LocalRepository(configuration)
    [stored] = repository.snapshots()
    assert (ON_DEMAND_TAG in stored.tags, stored.tag("sealed")) == (True, "000002-present")
    assert (repository.directory_of(stored.id) / KEYS_NAME).read_text() == "000002-present"
