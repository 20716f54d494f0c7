# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which backup a restore uses, from the answers of the hosts."""

from __future__ import annotations

import json

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import RestoreError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.source_choice import choose_backup

NONE = {"rc": 1, "stderr": "etcd-backup find: 0 verified snapshots have an ID that starts with deadbeef"}


def has(revision):
    said = {"id": str(revision) * 64, "time": "2026-11-21T17:00:00Z", "revision": revision, "key_count": 3}
    return {"rc": 0, "stdout": json.dumps({**said, "cluster_id": "ab"})}


def test_the_local_snapshot_with_the_highest_revision_is_chosen():
    choice = choose_backup({"a": has(1), "b": has(2), "c": NONE}, ["0xAB"])
    assert (choice.id, choice.holders) == ("2" * 64, ("b",))
    assert "backup 22222222 of 2026-11-21T17:00:00Z" in choice.notes[0]


@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ({"a": NONE, "b": NONE}, "starts with deadbeef"),
        ({"a": has(1), "b": {"rc": 1, "stderr": "etcd-backup find: there are snapshots of 2 clusters"}}, "2 clusters"),
        ({"a": has(1)}, "etcd_restore_cluster_id=ab"),
    ],
)
def test_a_missing_ambiguous_or_foreign_backup_is_refused(answers, words):
    with pytest.raises(RestoreError, match=words):
        choose_backup(answers, ["cd"])


def test_hosts_without_the_program_prove_nothing():
    choice = choose_backup({"a": {"skipped": True}}, [])
    assert not choice.id and "NOT checked on a" in choice.notes[0]
