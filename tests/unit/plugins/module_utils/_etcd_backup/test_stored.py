# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backups of several clusters with the same name: ownership, which one is restored, and which are removed."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime, timedelta, timezone

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.retention import to_forget
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import (
    PROVEN_TAG,
    SNAPSHOT_TAG,
    BackupError,
    Cluster,
    Stored,
    candidates,
    chosen,
    fresh,
    from_the_future,
    lineages,
    new_lineage,
    of_quorum,
    own_lineage,
    snapshot_tags,
)

NOW = datetime(2026, 11, 21, 17, 0, tzinfo=timezone.utc)
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
KEEP = {"hourly": 24, "daily": 7, "weekly": 5, "monthly": 12, "yearly": 3}
# The same addresses and the same name: etcd gives the new cluster the ID of the old one.
OLD = Cluster("abc", 5_000_000, uid="11111111-aaaa-4444-8888-000000000000")
NEW = Cluster("abc", 1_000, uid="22222222-aaaa-4444-8888-000000000000")


class Repository:
    """The backups stored under one name, using the backup program's logic but not restic."""

    def __init__(self) -> None:
        self.stored: list[Stored] = []
        self.count = 0

    def back_up(self, cluster: Cluster, moment: datetime, keep: dict[str, int] | None = None) -> Stored:
        """Store a snapshot and apply the retention policy."""
        line = own_lineage(self.stored, cluster)
        name = line.name if line else new_lineage(cluster, moment)
        self.count += 1
        manifest = {"revision": cluster.revision, "key_count": 9, "size": 5, "sha256": "d", "cluster_id": cluster.id}
        item = Stored(f"{self.count:064x}"[::-1], moment, tuple(snapshot_tags(manifest, "e1", name, cluster)))
        self.stored.append(item)
        (line,) = (line for line in lineages(self.stored) if line.name == name)
        gone = {old.id for old in to_forget(line, keep or {}, moment)}
        self.stored = [item for item in self.stored if item.id not in gone]
        return item

    def run(self, cluster: Cluster, start: datetime, hours: int) -> Cluster:
        """Back up a cluster hourly, with 3600 writes per hour, and return its final state."""
        for hour in range(hours):
            cluster = replace(cluster, revision=cluster.revision + 3600)
            self.back_up(cluster, start + hour * HOUR, KEEP)
        return cluster


def before_lineages(revision: int, moment: datetime, *tags: str, cluster_id: str = "abc") -> Stored:
    """Return a snapshot as version 0.3 stored it."""
    words = (SNAPSHOT_TAG, PROVEN_TAG, f"revision={revision}", f"cluster-id={cluster_id}", *tags)
    return Stored(f"{revision:x}" * 64, moment, words)


LINE = [before_lineages(number, NOW - (4 - number) * HOUR) for number in (1, 2, 3)]
UNPROVEN = Stored("4" * 64, NOW, (SNAPSHOT_TAG, "revision=4", "cluster-id=abc"))


# After a disaster


def test_a_month_of_a_new_cluster_leaves_the_lost_one_s_backups_alone() -> None:
    repository = Repository()
    repository.run(OLD, NOW - 60 * DAY, 30 * 24)
    old = list(repository.stored)
    new = repository.run(NEW, NOW - 29 * DAY, 29 * 24)
    assert repository.stored[: len(old)] == old
    assert len(lineages(repository.stored)) == 2

    with pytest.raises(BackupError) as caught:
        chosen(repository.stored, "newest", new)
    said = str(caught.value)
    assert "snapshots of 2 clusters" in said and old[-1].short_id in said and repository.stored[-1].short_id in said
    assert chosen(repository.stored, old[-1].short_id, new) == old[-1]


def test_a_new_cluster_that_has_overtaken_the_lost_one_is_still_another() -> None:
    """A new cluster is lost early, and its replacement reaches a higher revision."""
    repository = Repository()
    young = replace(OLD, revision=10)
    repository.run(young, NOW - 60 * DAY, 5)
    old = list(repository.stored)
    new = repository.run(replace(NEW, revision=1_000_000), NOW - 29 * DAY, 29 * 24)
    assert repository.stored[:5] == old
    with pytest.raises(BackupError, match="of 2 clusters"):
        chosen(repository.stored, "newest", new)


def test_what_was_restored_goes_on_where_the_lost_cluster_ended() -> None:
    """A restore brings the namespace back, raises the revision, and gives the cluster another ID."""
    repository = Repository()
    last = repository.run(OLD, NOW - 60 * DAY, 48)
    repository.run(NEW, NOW - 29 * DAY, 48)
    restored = replace(OLD, id="def", revision=last.revision + 1_000_000_000)
    newest = repository.back_up(restored, NOW, KEEP)
    assert chosen(repository.stored, "newest", restored) == newest
    # The operator may still need the last backup from before the restore.
    assert [item for item in repository.stored if item.revision == last.revision]


def test_before_its_first_backup_a_new_cluster_is_asked_whose_backup_is_meant() -> None:
    repository = Repository()
    last = repository.back_up(OLD, NOW - DAY)
    with pytest.raises(BackupError, match="no snapshot of the running cluster") as caught:
        chosen(repository.stored, "newest", NEW)
    assert last.short_id in str(caught.value)
    # With no cluster running, there is only one candidate.
    assert chosen(repository.stored, "newest") == last
    assert chosen(repository.stored, "newest", replace(NEW, id="def"), cluster_id="0x0ABC") == last


def test_backups_without_a_lineage_are_the_lost_cluster_s_where_the_revision_fell() -> None:
    old = [before_lineages(5_000_000 + number, NOW - 60 * DAY + number * HOUR) for number in range(3)]
    assert own_lineage(old, replace(OLD, revision=5_000_002)) == lineages(old)[0]
    assert own_lineage(old, NEW) is None
    repository = Repository()
    repository.stored = list(old)
    new = repository.run(NEW, NOW - 29 * DAY, 29 * 24)
    assert repository.stored[:3] == old
    with pytest.raises(BackupError, match="of 2 clusters"):
        chosen(repository.stored, "newest", new)


def test_a_cluster_that_is_there_goes_on_with_its_backups_from_before_there_were_lineages() -> None:
    repository = Repository()
    repository.stored = [before_lineages(number, NOW - DAY + number * HOUR) for number in range(1, 5)]
    newest = repository.back_up(replace(OLD, revision=7), NOW, {"last": 2})
    assert [item.revision for item in repository.stored] == [1, 4, 7]
    assert chosen(repository.stored, "newest", OLD) == newest


# Two clusters with one name


def test_two_clusters_with_one_name_never_see_each_other() -> None:
    repository = Repository()
    east, west = replace(OLD, revision=100), replace(NEW, revision=5_000)
    for hour in range(48):
        moment = NOW - 2 * DAY + hour * HOUR
        east, west = replace(east, revision=east.revision + 9), replace(west, revision=west.revision + 9)
        repository.back_up(east, moment, {"last": 3})
        repository.back_up(west, moment + HOUR / 2, {"last": 3})
    for cluster in (east, west):
        assert chosen(repository.stored, "newest", cluster).revision == cluster.revision
        (line,) = candidates(repository.stored, cluster)
        assert [item.revision for item in line.snapshots[-3:]] == [cluster.revision - step for step in (18, 9, 0)]


# A partitioned member


def test_what_a_member_that_is_cut_off_has_is_not_the_newest() -> None:
    repository = Repository()
    repository.back_up(replace(OLD, revision=100), NOW - 3 * HOUR)
    newest = repository.back_up(replace(OLD, revision=200), NOW - 2 * HOUR)
    stale = repository.back_up(replace(OLD, revision=150, quorum=False), NOW - HOUR, {"last": 1})
    assert repository.stored[1:] == [newest], "the rules count by revision"
    repository.stored.append(stale)
    (line,) = lineages(repository.stored)
    assert line.newest == newest
    assert fresh(line, NOW, NOW - HOUR) is None, "it must not put off the backup that is due"
    assert chosen(repository.stored, "newest", replace(OLD, revision=210)) == newest


def test_a_backup_of_a_member_that_is_cut_off_does_not_delay_the_next() -> None:
    """The member is slightly ahead of the last backup, but the others have written much more since."""
    repository = Repository()
    whole = repository.back_up(replace(OLD, revision=100), NOW - HOUR)
    alone = replace(OLD, revision=101, quorum=False)
    cut_off = repository.back_up(alone, NOW - HOUR / 6)
    (line,) = lineages(repository.stored)
    assert of_quorum(line, OLD) == replace(line, snapshots=(whole,))
    # Another partitioned member has nothing newer either.
    assert of_quorum(line, alone) == line
    assert of_quorum(replace(line, snapshots=(cut_off,)), OLD) is None


def test_the_last_survivor_s_backup_is_the_newest_and_no_sign_of_life() -> None:
    repository = Repository()
    repository.back_up(replace(OLD, revision=100), NOW - 3 * HOUR)
    repository.back_up(NEW, NOW - 2 * HOUR)
    survivor = repository.back_up(replace(OLD, revision=120, quorum=False), NOW - HOUR)
    assert chosen(repository.stored, "newest", replace(OLD, revision=120, quorum=False)) == survivor
    with pytest.raises(BackupError, match="of 2 clusters"):
        chosen(repository.stored, "newest", NEW)


def test_a_cluster_that_was_taken_back_by_hand_begins_another_lineage() -> None:
    repository = Repository()
    repository.back_up(replace(OLD, revision=200), NOW - 3 * HOUR)
    back = replace(OLD, revision=150)
    first = repository.back_up(back, NOW - 2 * HOUR, {"last": 1})
    # The new lineage continues even after the revision passes its previous maximum.
    second = repository.back_up(replace(OLD, revision=300), NOW - HOUR)
    assert first.lineage == second.lineage
    assert [item.revision for item in repository.stored] == [200, 150, 300]


# Choosing a snapshot


@pytest.mark.parametrize(
    ("wanted", "number"),
    [
        ("newest", 3),
        ("latest", 3),
        ("22222222", 2),
        ("1" * 64, 1),
        ("2026-11-21T15:30:00Z", 2),
        ("2026-11-21T15:00:00Z", 2),
        ("2026-11-22", 3),
    ],
)
def test_a_snapshot_is_chosen_among_the_proven(wanted: str, number: int) -> None:
    assert chosen([*LINE, UNPROVEN], wanted).revision == number


@pytest.mark.parametrize(
    ("wanted", "cluster_id", "words"),
    [
        ("44444444", "", "0 verified snapshots have an ID"),
        ("2026-11-20", "", "no verified snapshot from before 2026-11-20"),
        ("newest", "def", "no verified snapshot of the cluster def"),
    ],
)
def test_what_cannot_be_chosen_is_answered_with_what_there_is(wanted: str, cluster_id: str, words: str) -> None:
    with pytest.raises(BackupError, match=re.escape(words)) as caught:
        chosen([*LINE, UNPROVEN], wanted, cluster_id=cluster_id)
    assert "33333333: 2026-11-21T16:00:00Z, revision 3" in str(caught.value)


@pytest.mark.parametrize("wanted", ["tomorrow", "111"])
def test_what_is_neither_a_time_nor_an_id_is_refused(wanted: str) -> None:
    with pytest.raises(BackupError, match=f"'{wanted}' is not a time"):
        chosen(LINE, wanted)


def test_nothing_proven_cannot_be_chosen() -> None:
    with pytest.raises(BackupError, match="no verified snapshot"):
        chosen([UNPROVEN], "newest")


def test_a_snapshot_is_fresh_until_it_is_too_old() -> None:
    (line,) = lineages([*LINE, UNPROVEN])
    assert fresh(line, NOW, NOW - timedelta(minutes=59)) is None
    assert fresh(line, NOW, NOW - HOUR) == LINE[2]


def test_a_snapshot_from_the_future_puts_nothing_off_and_pushes_nothing_out() -> None:
    ahead = before_lineages(2, NOW + 9000 * DAY)
    stored = [LINE[0], ahead, LINE[2]]
    (line,) = lineages(stored)
    assert from_the_future(stored, NOW) == [ahead]
    assert fresh(line, NOW, NOW - 2 * HOUR) == LINE[2]
    assert chosen(stored, "newest") == LINE[2]
    assert to_forget(line, {"yearly": 1}, NOW) == [ahead]
    (alone,) = lineages([ahead])
    assert fresh(alone, NOW, NOW - HOUR) is None
