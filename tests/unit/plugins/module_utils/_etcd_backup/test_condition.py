# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import os
import time

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import condition
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Configuration, Record

NOW, HOUR = 1_800_000_000, 3600


@pytest.mark.parametrize(
    ("record", "due", "words"),
    [
        (Record(), 0, "has not taken a backup yet"),
        (Record(NOW, NOW - 60, reason="the disk is full"), 0, "has failed: the disk is full"),
        (Record(NOW, NOW - 5 * HOUR, ok=True), NOW - HOUR, "old"),
        (Record(NOW, NOW - 5 * HOUR, ok=True), NOW + HOUR, ""),
        (Record(NOW, NOW - 2 * HOUR, ok=True), NOW - HOUR, ""),
    ],
)
def test_a_backup_that_is_missing_has_failed_or_is_old_is_a_fault(record, due, words, monkeypatch):
    monkeypatch.setattr(condition, "_due", lambda calendar, after: due)
    found = condition.fault(record, "any", 3, NOW)
    assert words in found and bool(found) == bool(words)


@pytest.mark.parametrize(
    "changed", ["config.json", "environment_file", "password_file", "sftp_key", "sftp_known_hosts"]
)
def test_a_backup_from_before_a_change_of_its_settings_is_outdated(tmp_path, monkeypatch, changed):
    names = ("environment_file", "password_file", "sftp_key", "sftp_known_hosts")
    configuration = Configuration("lab", "alpha", (), str(tmp_path), **{name: str(tmp_path / name) for name in names})
    now, path = time.time(), str(tmp_path / "config.json")
    for name in (*names, "config.json"):
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (now - 20, now - 20))
    monkeypatch.setattr(condition, "load_configuration", lambda _path: configuration)
    monkeypatch.setattr(condition, "read_record", lambda *_which: Record(now - 10, now - 10, ok=True))
    assert condition.inspect("hourly", 3, path) == {"fault": "", "is_outdated": False}
    os.utime(tmp_path / changed, (now, now))
    assert condition.inspect("hourly", 3, path) == {"fault": "", "is_outdated": True}
