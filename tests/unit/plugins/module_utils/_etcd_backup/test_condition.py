# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import condition
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Record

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
