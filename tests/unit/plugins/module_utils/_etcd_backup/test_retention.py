# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from datetime import datetime, timedelta, timezone

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import retention
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import Stored, lineages

NOW = datetime(2026, 11, 21, 17, 40, tzinfo=timezone.utc)
MINUTE, HOUR, DAY = timedelta(minutes=1), timedelta(hours=1), timedelta(days=1)
LOCAL = {"last": 3, "hourly": 6, "daily": 7}


def snapshot(moment, *tags, size=1, cluster="abc"):
    revision = f"revision={int(moment.timestamp())}"
    return Stored(
        moment.isoformat(), moment, ("proven", revision, f"size={size}", f"cluster-id={cluster}", "lineage=l", *tags)
    )


def cleaned(items, keep, now, limit=10**9):
    gone = retention.to_forget(lineages(items)[0], keep, now)
    gone += retention.over_size_limit([item for item in items if item not in gone], limit, now)
    return [item for item in items if item not in gone]


def test_each_period_keeps_its_newest_snapshot():
    ages = [40 * DAY, 3 * DAY, 2 * DAY, DAY, DAY - HOUR, DAY - 2 * HOUR, HOUR, HOUR / 2, 0 * HOUR]
    items = [snapshot(NOW - age) for age in ages]

    def kept(**keep):
        # Those around the age of a day stay in any case.
        return sorted({items.index(item) for item in cleaned(items, keep, NOW)} ^ {3, 4})

    assert kept(last=2) == [7, 8]
    assert kept(hourly=2) == [6, 8]
    assert kept(daily=2) == [5, 8]
    assert kept(weekly=9) == [0, 8]
    assert kept(monthly=2, last=3) == [0, 6, 7, 8]
    assert kept(yearly=1) == [8]
    assert cleaned(items, {}, NOW) == cleaned(items, {"hourly": 0}, NOW) == items


@pytest.mark.parametrize("keep", [{"last": 1}, {"hourly": 6, "daily": 7}])
def test_backups_on_demand_stay_for_a_week_and_push_nothing_out(keep):
    older = [snapshot(NOW - DAY * 2), snapshot(NOW - HOUR * 20)]
    routine = snapshot(NOW - 35 * MINUTE)
    first, second = (snapshot(NOW - age * MINUTE, "on-demand") for age in (20, 0))
    items = [*older, routine, first, second]
    assert cleaned(items, keep, NOW) == items
    assert {first, second} <= set(cleaned(items, keep, NOW, limit=1))
    assert first in cleaned([*items, snapshot(NOW + 7 * DAY)], keep, NOW + 7 * DAY, limit=1)
    assert first not in cleaned([*items, snapshot(NOW + 9 * DAY)], keep, NOW + 9 * DAY, limit=1)


@pytest.mark.parametrize("size", [20, 150, 300, 400, 700, 1100, 3000])
def test_a_recent_snapshot_that_is_older_than_a_day_stays_at_every_size(size):
    items = []
    for hour in range(10 * 24):
        now = NOW + hour * HOUR
        items = cleaned([*items, snapshot(now, size=size)], LOCAL, now, limit=2048)
        assert len(items) <= max(3, 2048 // size)
        if hour >= 24:
            assert [item for item in items if DAY <= now - item.time <= 2 * DAY + HOUR]


def test_the_size_limit_thins_out_evenly():
    items = [snapshot(NOW - age * HOUR) for age in range(16, -1, -1)]
    kept = cleaned(items, {}, NOW, limit=5)
    assert [(NOW - item.time) / HOUR for item in kept] == [16, 12, 8, 4, 0]


def test_the_state_before_a_restore_stays():
    items = [snapshot(NOW - age * HOUR, cluster=cluster) for age, cluster in zip(range(5, 0, -1), "aaabb")]
    assert cleaned(items, {"last": 1}, NOW, limit=1) == [items[0], items[2], items[4]]


def test_the_limit_follows_the_disk_and_its_free_space():
    assert retention.size_limit(disk=1000, free=900, used=50) == 200
    assert retention.size_limit(disk=1000, free=60, used=100) == 80


def test_ten_states_of_a_host_s_files_are_kept():
    states = [Stored(f"{number:064x}", NOW, ()) for number in range(12)]
    assert retention.files_to_forget(states) == states[:2]
    assert retention.files_to_forget(states[:10]) == []


def test_each_removal_is_named():
    assert retention.named([]) == ""
    assert retention.named([Stored("0a1b2c3d4e", NOW, ())]) == "; removed 0a1b2c3d of 2026-11-21T17:40:00Z"
