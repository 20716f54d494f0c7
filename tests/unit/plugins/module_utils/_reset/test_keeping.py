# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._reset import keeping

FILES = [
    "lib/etcd-backup/snapshots/hourly/etcd.db",
    "lib/etcd.before-restore-1/member/db",
    "lib/etcd-snapshots/upgrade.db",
    "lib/etcd/member/db",
    "log/kube-apiserver/audit.log",
]
WAYS_BACK = {"audit.log", "hourly", "etcd.before-restore-1", "upgrade.db"}


@pytest.mark.parametrize(
    ("is_backed_up", "has_successor", "names"),
    [
        (True, False, WAYS_BACK),
        (True, True, {"audit.log"}),
        (False, False, {*WAYS_BACK, "member"}),
        (False, True, {*WAYS_BACK, "member"}),
    ],
)
def test_a_reset_keeps_what_no_newer_backup_replaces(is_backed_up, has_successor, names, tmp_path, monkeypatch):
    stopped = []
    monkeypatch.setattr(keeping.commands, "run", lambda words, seconds: stopped.append(words[-1]))
    for name in FILES:
        (tmp_path / "var" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "var" / name).touch()
    kept = keeping.keep("lab", is_backed_up, has_successor, str(tmp_path))
    assert {path.name for folder in kept for path in Path(folder).iterdir()} == names
    assert {Path(folder).stat().st_mode & 0o777 for folder in kept} == {0o700}
    assert stopped == ([] if is_backed_up else ["etcd.service"])
