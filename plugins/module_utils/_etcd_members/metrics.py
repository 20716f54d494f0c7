# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warnings from an etcd member's own metrics. Pure functions.

etcd counts since its process started, so one slow day does not show after a year of fast writes. Two readings a few
seconds apart show the present but contain too few writes for a 99th percentile, so they are judged by their slowest
fifth.
"""

from __future__ import annotations

import math
import re
from dataclasses import dataclass

from .._base.errors import EtcdError
from .._base.plain_text import duration, number_of

# The limits from etcd's documentation, https://etcd.io/docs/latest/faq/: 99th percentile in milliseconds.
DISK_LIMITS = {
    "etcd_disk_wal_fsync_duration_seconds": ("fsync of its write-ahead log", 10),
    "etcd_disk_backend_commit_duration_seconds": ("commit to its database", 25),
}
LEADER_CHANGES = "etcd_server_leader_changes_seen_total"
SIZE = "etcd_mvcc_db_total_size_in_bytes"
USED = "etcd_mvcc_db_total_size_in_use_in_bytes"
QUOTA = "etcd_server_quota_backend_bytes"
STARTED = "process_start_time_seconds"

ENOUGH_WRITES = 100
ENOUGH_WRITES_NOW = 10
# etcd's own alert allows this many in 15 minutes; one more per day is added.
USUAL_LEADER_CHANGES = 4
FULL_SHARE = 0.8
# If less than this share of the file is in use, defragmentation is enough.
HOLLOW_SHARE = 0.5
DAY = 86400.0

SLOW_DISK = 'give etcd a faster disk, or a disk of its own: "Requests are slow, leaders change" in docs/etcd.md'

SAMPLE = re.compile(r'^([a-z_]+)(?:\{le="([^"]+)"\})? (\S+)$')


@dataclass(frozen=True)
class Histogram:
    """How many writes took at most so many seconds. buckets: upper bound and count, sorted, the last bound is
    infinite."""

    buckets: tuple[tuple[float, float], ...]

    @property
    def count(self) -> float:
        return self.buckets[-1][1]

    def since(self, earlier: Histogram) -> Histogram:
        """Return the writes since an earlier reading."""
        before = dict(earlier.buckets)
        return Histogram(tuple((bound, count - before.get(bound, 0)) for bound, count in self.buckets))

    def quantile(self, share: float) -> float:
        """Return the seconds within which this share of the writes ended, estimated as Prometheus does."""
        wanted = share * self.count
        lower, below = 0.0, 0.0
        for bound, count in self.buckets:
            if count >= wanted and count > below:
                return lower if math.isinf(bound) else lower + (bound - lower) * (wanted - below) / (count - below)
            lower, below = bound, count
        return 0.0


@dataclass(frozen=True)
class Metrics:
    """One reading of a member's metrics."""

    disk: dict[str, Histogram]
    leader_changes: float
    size: float
    used: float
    quota: float
    started: float


def read_metrics(page: str) -> Metrics:
    """Return the figures from a metrics page. Raises EtcdError that names the missing ones."""
    values: dict[str, float] = {}
    buckets: dict[str, list[tuple[float, float]]] = {}
    for line in page.splitlines():
        sample = SAMPLE.match(line)
        if not sample:
            continue
        name, bound, value = sample.groups()
        try:
            if bound:
                buckets.setdefault(name.removesuffix("_bucket"), []).append((float(bound), float(value)))
            else:
                values[name] = float(value)
        except ValueError:
            continue
    missing = [name for name in (LEADER_CHANGES, SIZE, USED, QUOTA, STARTED) if name not in values]
    missing += [name for name in DISK_LIMITS if not buckets.get(name)]
    if missing:
        raise EtcdError(f"metrics missing: {', '.join(missing)}")
    disk = {name: Histogram(tuple(sorted(buckets[name]))) for name in DISK_LIMITS}
    return Metrics(disk, values[LEADER_CHANGES], values[SIZE], values[USED], values[QUOTA], values[STARTED])


def warnings_of(member: str, last: Metrics, now: float, first: Metrics | None = None, seconds: float = 0) -> list[str]:
    """Return a warning for each problem: member, figure, limit and what to do.

    now: seconds since 1970. first: an earlier reading of the same process, taken `seconds` before the last one.
    """
    age = max(now - last.started, 0.0)
    found = []
    for name, (what, limit) in DISK_LIMITS.items():
        seen = _slow(last.disk[name], limit, age) or (
            _slow_now(last.disk[name].since(first.disk[name]), limit, seconds) if first else ""
        )
        if seen:
            found.append(f"the {what} takes {seen}; the limit is {limit} ms: {SLOW_DISK}")
            # Both figures are about the same disk.
            break
    if last.leader_changes > USUAL_LEADER_CHANGES + age / DAY:
        found.append(
            f"the leader changed {last.leader_changes:.0f} times in {duration(age)}; the limit is "
            f"{USUAL_LEADER_CHANGES + age / DAY:.0f}: check for a slow disk, high CPU load or packet loss"
        )
    if last.quota and last.size > FULL_SHARE * last.quota:
        remedy = (
            "plainkube.cluster.defragment_etcd frees space"
            if last.used < HOLLOW_SHARE * last.size
            else 'see "database space exceeded" in docs/etcd.md'
        )
        found.append(
            f"the database uses {_mebibytes(last.size)} of {_mebibytes(last.quota)}; the limit is {FULL_SHARE:.0%}, "
            f"since a full database refuses all writes: {remedy}"
        )
    return [f"etcd member {member}: {text}" for text in found]


def summary(metrics: Metrics) -> str:
    """Return the figures as one line."""
    disk = ", ".join(
        f"{what} {metrics.disk[name].quantile(0.99) * 1000:.1f} ms" for name, (what, _limit) in DISK_LIMITS.items()
    )
    return (
        f"99th percentiles: {disk}; {number_of(round(metrics.leader_changes), 'leader change')}; "
        f"{_mebibytes(metrics.size)} of {_mebibytes(metrics.quota)}"
    )


def _slow(writes: Histogram, limit: float, age: float) -> str:
    """Return how slow writes have been since the member started, empty if they were fast or few."""
    milliseconds = writes.quantile(0.99) * 1000
    if writes.count < ENOUGH_WRITES or milliseconds <= limit:
        return ""
    return f"{milliseconds:.0f} ms (99th percentile of {duration(age)})"


def _slow_now(writes: Histogram, limit: float, seconds: float) -> str:
    milliseconds = writes.quantile(0.8) * 1000
    if writes.count < ENOUGH_WRITES_NOW or milliseconds <= limit:
        return ""
    return f"{milliseconds:.0f} ms or more for one write in five during the last {seconds:g} s"


def _mebibytes(size: float) -> str:
    return f"{size / 1024 / 1024:.0f} MiB"
