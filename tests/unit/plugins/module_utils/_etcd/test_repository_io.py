# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Handling of restic failures, using a fake restic."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.backup import Configuration
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.repository_io import Restic
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.stored import BackupError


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
