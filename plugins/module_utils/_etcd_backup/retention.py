# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which backups of etcd may be removed. No rule and no size limit removes the ways back. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta

from .stored import ON_DEMAND_TAG, Lineage, Stored, lineages, moment_text

# The time format for each retention period; the newest snapshot of each period is kept.
PERIODS = {"hourly": "%Y%m%d%H", "daily": "%Y%m%d", "weekly": "%G%V", "monthly": "%Y%m", "yearly": "%Y"}
KEEP_RULES = ("last", *PERIODS)
# A host's files change when it is reinstalled, and then the versions before that are worth as much as the newest.
KEEP_FILES = 10
DAY = timedelta(days=1)
# A week, and the day for which a snapshot also answers later demands if nothing has been written.
ON_DEMAND = timedelta(days=8)


def _on_demand(line: Lineage, now: datetime) -> set[str]:
    return {item.id for item in line.snapshots if ON_DEMAND_TAG in item.tags and now - item.time < ON_DEMAND}


def protected(line: Lineage, now: datetime) -> set[str]:
    """Return the IDs of the snapshots that are never removed.

    These are the young ones that were taken on demand, the newest one that is older than a day, and the one that will
    take its place. A restore changes the cluster ID, so the newest of each ID is the state before a restore.
    """
    by_time = sorted(line.snapshots, key=lambda item: item.time)
    old = sum(now - item.time >= DAY for item in by_time)
    last_of_each_cluster = {item.tag("cluster-id"): item.id for item in line.snapshots}.values()
    return {*_on_demand(line, now), *(item.id for item in by_time[max(old - 1, 0) : old + 1]), *last_of_each_cluster}


def to_forget(line: Lineage, keep: Mapping[str, int], now: datetime) -> list[Stored]:
    """Return the snapshots of a lineage that no retention rule keeps. Without rules, all are kept."""
    rules = {name: number for name, number in keep.items() if number}
    if not rules:
        return []
    # A backup after a mistake must not take the place of the timer's one from before it.
    kept, asked_for = protected(line, now), _on_demand(line, now)
    routine = [item for item in reversed(line.snapshots) if item.id not in asked_for]
    for name, number in rules.items():
        periods: dict[str, str] = {}
        for item in routine:
            if len(periods) < number:
                periods.setdefault(item.time.strftime(PERIODS[name]) if name in PERIODS else item.id, item.id)
        kept |= set(periods.values())
    return [item for item in line.snapshots if item.id not in kept]


def over_size_limit(stored: Iterable[Stored], size: int, now: datetime) -> list[Stored]:
    """Return the snapshots that exceed a total size: always the one that leaves the smallest gap, the oldest last."""
    lines = lineages(stored)
    items = sorted((item for line in lines for item in line.snapshots), key=lambda item: item.time)
    kept = {identity for line in lines for identity in protected(line, now)}

    def gap(index: int) -> timedelta:
        return items[index + 1].time - items[index - 1].time if 0 < index < len(items) - 1 else timedelta.max

    gone = []
    while sum(item.number("size") for item in items) > size:
        removable = [index for index, item in enumerate(items) if item.id not in kept]
        if not removable:
            break
        gone.append(items.pop(min(removable, key=gap)))
    return gone


def size_limit(disk: int, free: int, used: int) -> int:
    """Return how many bytes local snapshots may take: a fifth of the disk, and half of what is open to them."""
    return min(disk // 5, (free + used) // 2)


def files_to_forget(stored: Sequence[Stored]) -> list[Stored]:
    """Return the versions of one host's files that are no longer kept. stored: all versions, oldest first."""
    return list(stored[:-KEEP_FILES])


def named(gone: Iterable[Stored]) -> str:
    """Return the end of a message that names removed backups, empty if there are none."""
    names = ", ".join(f"{item.short_id} of {moment_text(item.time)}" for item in gone)
    return names and f"; removed {names}"
