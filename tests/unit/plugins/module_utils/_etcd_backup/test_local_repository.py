# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backups in a local folder, which may share disk space with etcd."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Configuration
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.local_repository import LocalRepository


def test_a_removal_that_was_interrupted_leaves_nothing_for_good(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "etcd.db").write_text("data")
    folder = LocalRepository(Configuration("lab", "alpha", (), str(tmp_path)))
    old = folder.store(["old"], str(tmp_path), ["etcd.db"])
    with monkeypatch.context() as killed:
        killed.setattr(shutil, "rmtree", lambda *_arguments, **_options: None)
        folder.forget([old])
    assert folder.snapshots() == []
    new = folder.store(["new"], str(tmp_path), ["etcd.db"])
    assert [path.name.endswith(new.short_id) for path in (tmp_path / "snapshots").iterdir()] == [True]
