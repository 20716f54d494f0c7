# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds what prevents a migration from the v2 store to v3: in the store, in its cluster and on the disks."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..._etcd.cluster import View, problems
from ..._etcd_restore.restore import LOG_BYTES, megabytes
from .store_mirror import NAMED_AT_MOST, Leaf
from .write_requests import REQUEST_BYTES, ROOM_BYTES

REPLACEMENT = "\ufffd"
# The database is larger than its keys and values: it also has metadata for each key, and free pages.
KEY_OVERHEAD = 150
OVERHEAD = 1.3
COPIES_ON_DISK = 3


@dataclass
class Found:
    """Findings of one kind: how many, and the first few by name."""

    count: int = 0
    names: list[str] = field(default_factory=list)

    def add(self, name: str) -> None:
        self.count += 1
        if len(self.names) < NAMED_AT_MOST:
            self.names.append(name)

    def __str__(self) -> str:
        more = self.count - len(self.names)
        return ", ".join(self.names) + (f" and {more} more" if more else "")


@dataclass(frozen=True)
class Rules:
    """What may be migrated and how."""

    profile: str = "plain"
    hidden_keys: str = "copy"
    allow_replacement_characters: bool = False
    max_request_bytes: int = REQUEST_BYTES
    quota_bytes: int = 0


@dataclass
class Census:
    """What the v2 store contains, counted while it is read."""

    keys: int = 0
    bytes: int = 0
    largest_key: str = ""
    largest_bytes: int = 0
    expiring: int = 0
    replaced: Found = field(default_factory=Found)
    too_large: Found = field(default_factory=Found)
    # None: no member's files could be read.
    hidden: list[str] | None = None

    def add(self, leaf: Leaf, size: int, rules: Rules) -> None:
        self.keys += 1
        self.bytes += size
        if size > self.largest_bytes:
            self.largest_key, self.largest_bytes = leaf.key, size
        if leaf.expires is not None:
            self.expiring += 1
        if size + ROOM_BYTES > rules.max_request_bytes:
            self.too_large.add(leaf.key)
        if REPLACEMENT in leaf.value or REPLACEMENT in leaf.key:
            self.replaced.add(leaf.key)

    @property
    def database_bytes(self) -> int:
        """The estimated size of the new database, rather too high than too low."""
        return math.ceil((self.bytes + self.keys * KEY_OVERHEAD) * OVERHEAD)

    def facts(self) -> dict[str, Any]:
        """Return the counts in the form of the module's result."""
        return {
            "keys": self.keys,
            "bytes": self.bytes,
            "largest_key": self.largest_key,
            "largest_bytes": self.largest_bytes,
            "expiring_keys": self.expiring,
            "hidden_keys": self.hidden,
            "replaced_values": self.replaced.count,
            "too_large_keys": self.too_large.count,
        }


def census_faults(census: Census, rules: Rules) -> list[str]:
    """Return what in the store itself prevents a migration."""
    faults = []
    if census.replaced.count and not rules.allow_replacement_characters:
        faults.append(
            f"{census.replaced.count} keys or values contain U+FFFD, which the v2 API returns for bytes that are not "
            f"UTF-8, so the original bytes cannot be read: {census.replaced}. Write these keys again, or set "
            "allow_replacement_characters if U+FFFD is their real content"
        )
    if census.too_large.count:
        faults.append(
            f"{census.too_large.count} keys do not fit into a request of {rules.max_request_bytes} bytes: "
            f"{census.too_large}. Remove them, or run the new servers with a larger --max-request-bytes and set "
            "max_request_bytes to the same value"
        )
    if census.hidden is None and rules.hidden_keys != "leave":
        faults.append(
            "hidden keys (with a path component that starts with an underscore) are not listed by the API and can "
            "only be found in a member's data folder: give one in members, or set hidden_keys to leave"
        )
    if census.hidden and rules.hidden_keys == "refuse":
        faults.append(
            f"the store has hidden keys: {', '.join(census.hidden[:NAMED_AT_MOST])}. Remove them, or set hidden_keys "
            "to copy or leave"
        )
    if rules.quota_bytes and census.database_bytes > rules.quota_bytes:
        faults.append(
            f"{census.keys} keys with {census.bytes} bytes do not fit into a database of {rules.quota_bytes} bytes: "
            f"set quota_bytes, and the quota of the new servers, to at least {census.database_bytes}"
        )
    return faults


def source_faults(
    view: View, endpoints: Iterable[str], indexes: Mapping[str, int], index: int, v3_keys: Mapping[str, int]
) -> list[str]:
    """Return what prevents a migration from this cluster.

    indexes: index of the v2 store by endpoint, after waiting for `index`. v3_keys: number of v3 keys by endpoint.
    """
    endpoints = list(endpoints)
    faults = problems(view)
    if len(view.members) != len(endpoints):
        names = ", ".join(seen.title for seen in view.members)
        faults.append(
            f"the cluster has {len(view.members)} members ({names}), but {len(endpoints)} endpoints are given: give "
            "one endpoint for each member, and remove lost members"
        )
    faults += [f"{seen.title} is a learner: promote or remove it first" for seen in view.learners]
    faults += [
        f"{endpoint} lags behind: its v2 store is at index {found} of {index}; wait until it has caught up, or repair "
        "it"
        for endpoint, found in sorted(indexes.items())
        if found < index
    ]
    found = ", ".join(f"{endpoint} has {count}" for endpoint, count in sorted(v3_keys.items()))
    if len(set(v3_keys.values())) > 1:
        faults.append(
            f"the members have different v3 data ({found} keys), probably since `etcdctl migrate` ran on them at "
            "different times: rebuild the wrong members, or restore the data from before"
        )
    elif any(v3_keys.values()):
        faults.append(
            f"the v3 store is not empty ({found} keys), and its content would be lost: save what you need, then "
            "delete the v3 keys"
        )
    return faults


def room_faults(directory: str, free: int, database_bytes: int, copies: int) -> list[str]:
    """Return a fault if a directory's file system is too small for the copies that a migration makes there."""
    wanted = copies * (database_bytes + LOG_BYTES)
    if free >= wanted:
        return []
    return [f"{directory}: needs {megabytes(wanted)}, but only {megabytes(free)} are free"]
