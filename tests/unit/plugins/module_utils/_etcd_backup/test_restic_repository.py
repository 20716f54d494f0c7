# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Handling of restic failures, using a fake restic."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import (
    Configuration,
    RepositoryMissing,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.restic_repository import (
    Restic,
    find_repository,
    open_repository,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import BackupError


def test_a_backup_that_lacks_a_file_does_not_stay(tmp_path: Path) -> None:
    """restic stores whatever it could read. That backup would be tagged as verified, and would be the newest."""
    said = json.dumps({"message_type": "summary", "snapshot_id": "3f1e4578"})
    program = tmp_path / "restic"
    program.write_text(
        f'#!/bin/sh\necho "$@" >> {tmp_path}/calls\n'
        f"[ $1 != backup ] || {{ echo '{said}'; echo 'error: read etcd.db: input/output error' >&2; exit 3; }}\n"
    )
    program.chmod(0o755)
    (tmp_path / "environment").write_text("RESTIC_REPOSITORY=/srv/backups\n")
    (tmp_path / "password").write_text("secret\n")
    restic = Restic(
        Configuration(
            *("lab", "alpha", (), str(tmp_path)),
            environment_file=str(tmp_path / "environment"),
            password_file=str(tmp_path / "password"),
            restic=str(program),
        )
    )
    with pytest.raises(BackupError, match="input/output error"):
        restic.store(["proven"], str(tmp_path), ["etcd.db"])
    assert (tmp_path / "calls").read_text().splitlines()[1:] == ["forget 3f1e4578"]


def after_a_backup(folder: Path, restic: str) -> Configuration:
    """Return the configuration of a host that has recorded a backup. restic: what that program does."""
    (folder / "restic").write_text(f"#!/bin/sh\n{restic}\n")
    (folder / "restic").chmod(0o755)
    (folder / "environment").write_text("RESTIC_REPOSITORY=rest:https://backups.example.org/\n")
    (folder / "password").write_text("secret\n")
    (folder / "backup.json").write_text('{"last_success": 1}')
    files = {"environment_file": "environment", "password_file": "password", "restic": "restic"}
    return Configuration("lab", "alpha", (), str(folder), **{key: str(folder / name) for key, name in files.items()})


def test_local_snapshots_are_not_taken_for_a_repository_that_vanished(tmp_path: Path) -> None:
    there = after_a_backup(tmp_path, "exit 10")
    with pytest.raises(RepositoryMissing, match="it no longer exists"):
        find_repository(there, Restic(there))
    (tmp_path / "snapshots").mkdir()
    assert find_repository(there, Restic(there)).id == ""

    after_a_backup(tmp_path, """echo '{"id": "3f1e4578"}'""")
    assert find_repository(there, Restic(there)).id == "3f1e4578"
    after_a_backup(tmp_path, "exit 10")
    with pytest.raises(RepositoryMissing, match="it no longer exists"):
        find_repository(there, Restic(there))


def test_a_repository_can_be_read_without_writing_anything(tmp_path: Path) -> None:
    there = after_a_backup(tmp_path, """[ "$1 $2" = "--no-lock --no-cache" ] && echo '{"id": "3f1e4578"}'""")
    open_repository(there, read_only=True)
    assert not (tmp_path / "repository.json").exists()
