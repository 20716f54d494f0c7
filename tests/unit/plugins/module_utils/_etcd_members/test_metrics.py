# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reports on a member's metrics. tests/integration/etcd/test_figures.py uses running members.

The metrics were recorded from etcd 3.4 after a few hundred writes: in memory, and with 30 ms added to each fdatasync.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.metrics import (
    DISK_LIMITS,
    Histogram,
    Metrics,
    read_metrics,
    summary,
    warnings_of,
)

RECORDED = Path(__file__).parents[1] / "recorded"
INFINITE = float("inf")
MINUTE, HOUR, DAY = 60, 3600, 86400
MIB = 1024 * 1024


def page(disk: str) -> str:
    return (RECORDED / f"etcd-on-a-{disk}-disk.metrics").read_text()


@pytest.fixture
def fast() -> Metrics:
    return read_metrics(page("fast"))


@pytest.fixture
def slow() -> Metrics:
    return read_metrics(page("slow"))


def after(figures: Metrics, seconds: float) -> float:
    return figures.started + seconds


def test_a_fast_disk_is_no_news(fast: Metrics) -> None:
    assert warnings_of("node-1", fast, after(fast, HOUR)) == []
    assert summary(fast).startswith("99th percentiles: fsync of its write-ahead log ")


def test_a_slow_disk_is_named_with_figure_limit_and_remedy(slow: Metrics, fast: Metrics) -> None:
    (log,) = warnings_of("node-1", slow, after(slow, 3 * HOUR))
    assert log.startswith("etcd member node-1: the fsync of its write-ahead log takes ")
    assert "ms (99th percentile of 3 h); the limit is 10 ms: give etcd a faster disk" in log
    log_name = next(iter(DISK_LIMITS))
    slow_commits = replace(slow, disk={**slow.disk, log_name: fast.disk[log_name]})
    (database,) = warnings_of("node-1", slow_commits, after(slow, 3 * HOUR))
    assert "the commit to its database takes" in database and "the limit is 25 ms" in database


def test_a_few_writes_prove_nothing(slow: Metrics) -> None:
    few = {name: Histogram(((0.064, 99.0), (INFINITE, 99.0))) for name in slow.disk}
    assert warnings_of("node-1", replace(slow, disk=few), after(slow, MINUTE)) == []


def test_a_disk_that_became_slow_today_shows_in_what_was_added(fast: Metrics) -> None:
    """A year of fast writes, followed by 15 slow ones during the measurement."""
    year = {name: Histogram(((0.001, 1e8), (0.032, 1e8), (INFINITE, 1e8))) for name in fast.disk}
    now = {name: Histogram(((0.001, 1e8), (0.032, 1e8 + 15), (INFINITE, 1e8 + 15))) for name in fast.disk}
    first, last = replace(fast, disk=year), replace(fast, disk=now)
    assert warnings_of("a", last, after(last, 365 * DAY)) == []
    (log,) = warnings_of("a", last, after(last, 365 * DAY), first, 5)
    assert "takes 26 ms or more for one write in five during the last 5 s; the limit is 10 ms" in log


def test_one_slow_write_among_few_is_chance(fast: Metrics) -> None:
    first = {name: Histogram(((0.001, 0.0), (0.512, 0.0), (INFINITE, 0.0))) for name in fast.disk}
    last = {name: Histogram(((0.001, 14.0), (0.512, 15.0), (INFINITE, 15.0))) for name in fast.disk}
    assert warnings_of("a", replace(fast, disk=last), after(fast, DAY), replace(fast, disk=first), 5) == []


@pytest.mark.parametrize(
    ("changes", "age", "said"),
    [
        (1, MINUTE, False),
        (4, 15 * MINUTE, False),
        (5, 15 * MINUTE, True),
        (30, 30 * DAY, False),
        (40, 30 * DAY, True),
    ],
)
def test_leaders_that_change_often(fast: Metrics, changes: int, age: int, said: bool) -> None:
    found = warnings_of("a", replace(fast, leader_changes=float(changes)), after(fast, age))
    assert [f"the leader changed {changes} times in " in text for text in found] == ([True] if said else [])


@pytest.mark.parametrize(
    ("size", "used", "words"),
    [
        (6.0, 5.0, ""),
        (7.0, 6.0, '"database space exceeded" in docs/etcd.md'),
        (7.0, 1.0, "plainkube.cluster.defragment_etcd frees space"),
    ],
)
def test_a_database_that_is_nearly_full(fast: Metrics, size: float, used: float, words: str) -> None:
    figures = replace(fast, size=size * 1024 * MIB, used=used * 1024 * MIB, quota=8192.0 * MIB)
    found = warnings_of("a", figures, after(fast, DAY))
    assert len(found) == bool(words)
    assert all(words in text and "7168 MiB of 8192 MiB; the limit is 80%" in text for text in found)


def test_figures_that_are_missing_are_named() -> None:
    lines = [line for line in page("fast").splitlines() if "quota" not in line and "wal_fsync" not in line]
    with pytest.raises(EtcdError) as refused:
        read_metrics("\n".join([*lines, 'etcd_disk_wal_fsync_duration_seconds_bucket{le="x"} 1', "etcd_x nothing"]))
    assert "missing: etcd_server_quota_backend_bytes, etcd_disk_wal_fsync_duration_seconds" in str(refused.value)
