# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tracks what a v2 store holds while it changes, and what a copy of it lacks.

How a migration knows that nothing is missing: each write to the v2 store raises its index by one and has an event. A
full read returns every key at or after the index at which the read began; applying the later events in order brings the
result to any later index. An index without an event means a write that events do not show (a hidden key, a refreshed
TTL, the cluster's own data), and then only another full read helps. So a full read, with every later index accounted
for until the writers are frozen, compares every key and value.
"""

from __future__ import annotations

import hashlib
import math
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timezone
from typing import Any, NamedTuple

from .v2_files import hidden, hidden_roots

REMOVALS = frozenset({"delete", "expire", "compareAndDelete"})
EXPIRATION = "expire"
DIGEST_BYTES = 32
# etcd raises shorter lease TTLs by itself.
LEASE_SECONDS_AT_LEAST = 2
# Up to this many keys with a TTL are copied while the writers are frozen, with the seconds that they have left then.
LATE_AT_MOST = 2000
EVENT_SECONDS = 3600
MASTER_LEASE_SECONDS = 15
NAMED_AT_MOST = 5


class Leaf(NamedTuple):
    """A key of the v2 store. expires: seconds since 1970, for the key or a directory above it."""

    key: str
    value: str
    modified: int
    expires: float | None = None


def parse_expiration(text: str | None) -> float | None:
    """Return when a node expires, in seconds since 1970, or None."""
    if not text:
        return None
    moment = datetime.strptime(text[:19], "%Y-%m-%dT%H:%M:%S").replace(tzinfo=timezone.utc)
    fraction = text[19:].rstrip("Z")
    return moment.timestamp() + (float(f"0{fraction}") if fraction.startswith(".") else 0.0)


def earlier(one: float | None, other: float | None) -> float | None:
    """Return the earlier of two times, either of which may be None."""
    if one is None or other is None:
        return other if one is None else one
    return min(one, other)


def leaves(
    node: Mapping[str, Any], expires: float | None = None, expiring: dict[str, float] | None = None
) -> Iterator[Leaf]:
    """Yield the keys in an answer of the v2 API. It has subdirectories only if the request was recursive.

    expires: when the parent directory expires. expiring: collects the directories that expire with their content.
    """
    waiting: list[tuple[Mapping[str, Any], float | None]] = [(node, expires)]
    while waiting:
        one, until = waiting.pop()
        if "expiration" in one:
            until = earlier(until, parse_expiration(one["expiration"]))
        if one.get("dir"):
            if until is not None and expiring is not None:
                expiring[one.get("key", "").rstrip("/") + "/"] = until
            waiting += [(child, until) for child in one.get("nodes") or ()]
        elif "key" in one:
            yield Leaf(one["key"], one.get("value", ""), one["modifiedIndex"], until)


def directories(node: Mapping[str, Any], expires: float | None = None) -> Iterator[tuple[str, float | None]]:
    """Yield path and expiry of the subdirectories in a listing."""
    if "expiration" in node:
        expires = earlier(expires, parse_expiration(node["expiration"]))
    for child in node.get("nodes") or ():
        if child.get("dir"):
            yield child["key"], earlier(expires, parse_expiration(child.get("expiration")))


def lease_seconds(profile: str, key: str, expires: float | None, now: float) -> int:
    """Return the TTL of a key's lease, 0 for none. Never less than the time that the key has left.

    plain: the time left. kubernetes: an hour for events, the renewal interval for the API servers' own addresses, and
    no expiry for anything else.
    """
    if profile == "kubernetes":
        kind = key.split("/", 3)[2:3]
        return {"events": EVENT_SECONDS, "masterleases": MASTER_LEASE_SECONDS}.get(kind[0] if kind else "", 0)
    if expires is None:
        return 0
    return bucket(expires - now)


def bucket(left: float) -> int:
    """Return the lease TTL for this many remaining seconds, rounded so that a few leases serve many keys."""
    step = 1 if left <= 60 else 5 if left <= 600 else 60
    return max(LEASE_SECONDS_AT_LEAST, math.ceil(left / step) * step)


def digest(value: str) -> bytes:
    """Return the digest that represents a value in comparisons."""
    return hashlib.sha256(value.encode("utf-8", "surrogatepass")).digest()


class Change(NamedTuple):
    """One change to the copy. value None: delete the key. lease: TTL in seconds, 0 for none."""

    key: str
    value: str | None
    lease: int = 0


class Held(NamedTuple):
    """What is known about a key: the digest that the copy must match, when it was written, and when it expires."""

    mark: bytes
    modified: int
    expires: float | None


class Mirror:
    """What the v2 store holds, and how the copy differs from it.

    keys: the store. base: the copy, including what is being written. pending: what the copy lacks, by key; None for a
    key to delete. index: the last one accounted for.
    """

    def __init__(self, profile: str = "plain", base: dict[str, bytes] | None = None) -> None:
        self.profile = profile
        self.keys: dict[str, Held] = {}
        self.base: dict[str, bytes] = {} if base is None else base
        self.pending: dict[str, str | None] = {}
        self.index = 0
        self.unseen = False
        self.hidden: set[str] = set()
        self.late = 0
        self._seen: set[str] = set()
        # Directories that expire with their content.
        self.expiring: dict[str, float] = {}
        self._began = 0

    # Full read

    def begin(self, index: int) -> None:
        """Start a full read; everything read from now on is at this index or newer."""
        self.index = self._began = index
        self.unseen = False
        self._seen = set()
        self.expiring.clear()

    def read(self, leaf: Leaf) -> None:
        """Take a key that was read."""
        self._seen.add(leaf.key)
        self.hold(leaf)

    def end(self) -> None:
        """End the full read: keys that were not in it are gone, unless they were written later."""
        gone = [key for key, held in self.keys.items() if key not in self._seen and held.modified <= self._began]
        for key in gone:
            self.drop(key)
        # A copy from an earlier run may hold keys that this run has never seen.
        for key in self.base:
            if key not in self.keys:
                self.pending[key] = None
        self._seen = set()

    # Events

    def apply(self, event: Mapping[str, Any]) -> None:
        """Apply the next event."""
        node = event["node"]
        key, index = node["key"], node["modifiedIndex"]
        if index <= self.index:
            return
        if index != self.index + 1:
            self.unseen = True
        self.index = index
        if hidden(key):
            # Events of hidden keys arrive only by chance.
            self.hidden.update(hidden_roots(key))
            self.unseen = True
        elif event["action"] in REMOVALS:
            if node.get("dir"):
                prefix = key.rstrip("/") + "/"
                for below in [name for name, held in self.keys.items() if name.startswith(prefix)]:
                    if self.keys[below].modified < index:
                        self.drop(below)
            self._drop_older(key, index)
        elif node.get("dir"):
            self._drop_older(key, index)
            if "expiration" in node or "expiration" in event.get("prevNode", {}):
                self.unseen = True
        else:
            held = self.keys.get(key)
            if held is None or held.modified < index:
                expires = parse_expiration(node.get("expiration"))
                for path, until in self.expiring.items():
                    if key.startswith(path):
                        expires = earlier(expires, until)
                self.hold(Leaf(key, node.get("value", ""), index, expires))

    def skip_to(self, index: int) -> None:
        """Account for indexes without a visible event."""
        if index > self.index:
            self.index = index
            self.unseen = True

    def _drop_older(self, key: str, index: int) -> None:
        held = self.keys.get(key)
        if held and held.modified < index:
            self.drop(key)

    # Keys

    def hold(self, leaf: Leaf) -> None:
        """Record a key, and whether the copy matches."""
        mark = digest(leaf.value)
        if leaf.expires is not None and self.profile == "plain":
            # A refreshed TTL is a change even if the value is the same.
            mark += str(math.floor(leaf.expires)).encode()
        self.keys[leaf.key] = Held(mark, leaf.modified, leaf.expires)
        if self.base.get(leaf.key) == mark:
            self.pending.pop(leaf.key, None)
        else:
            self.pending[leaf.key] = leaf.value

    def drop(self, key: str) -> None:
        """Record that a key is gone."""
        self.keys.pop(key, None)
        if key in self.base:
            self.pending[key] = None
        else:
            self.pending.pop(key, None)

    def is_late(self, key: str) -> bool:
        """Return whether a key is copied only at the end, because its lease depends on the seconds left then."""
        held = self.keys.get(key)
        return held is not None and held.expires is not None and self.profile == "plain" and self.late <= LATE_AT_MOST

    def take(self) -> dict[str, str | None]:
        """Return what can be copied now, and count it as copied."""
        self.late = sum(
            1 for key in self.pending if (held := self.keys.get(key)) is not None and held.expires is not None
        )
        taken = {key: value for key, value in self.pending.items() if not self.is_late(key)}
        for key, value in taken.items():
            if value is None:
                self.base.pop(key, None)
            else:
                self.base[key] = self.keys[key].mark
            del self.pending[key]
        return taken

    def lease(self, key: str, now: float) -> int:
        """Return the TTL of the lease that a key gets now, 0 for none."""
        held = self.keys.get(key)
        return lease_seconds(self.profile, key, held.expires if held else None, now)

    def changes(self, taken: Mapping[str, str | None], now: float) -> Iterator[Change]:
        """Yield the changes to the copy for these keys."""
        for key, value in taken.items():
            yield Change(key, value, 0 if value is None else self.lease(key, now))

    @property
    def permanent(self) -> int:
        """The number of keys that do not expire."""
        return sum(1 for key in self.keys if not self.lease(key, 0.0))


def base_of(marks: Mapping[bytes, tuple[bytes, int]], profile: str) -> dict[str, bytes]:
    """Return the base of a mirror from the value digests and leases in an existing copy."""
    # The remaining TTLs are no longer known, so keys with a lease are copied again.
    return {
        key.decode("utf-8", "surrogatepass"): mark + b"?" if lease and profile == "plain" else mark
        for key, (mark, lease) in marks.items()
    }


class Difference(NamedTuple):
    """How a copy differs from what it should hold, by key."""

    missing: list[str]
    extra: list[str]
    other: list[str]

    def __bool__(self) -> bool:
        return any(self[:3])

    def __str__(self) -> str:
        parts = []
        for names, what in zip(self, ("missing", "unexpected", "with a different value")):
            if names:
                shown = ", ".join(sorted(names)[:NAMED_AT_MOST])
                parts.append(f"{len(names)} keys {what} ({shown}{', ...' if len(names) > NAMED_AT_MOST else ''})")
        return "; ".join(parts) or "no difference"


def compare(wanted: Mapping[str, bytes], found: Mapping[str, bytes]) -> Difference:
    """Compare all keys and values by their digests, ignoring the expiry appended to them."""
    return Difference(
        [key for key in wanted if key not in found],
        [key for key in found if key not in wanted],
        [key for key, mark in wanted.items() if key in found and mark[:DIGEST_BYTES] != found[key][:DIGEST_BYTES]],
    )


def moved(events: Iterable[Mapping[str, Any]], after: int, unseen: bool) -> str:
    """Return a write that somebody made after an index, empty if keys only expired."""
    for event in events:
        node = event["node"]
        if node["modifiedIndex"] > after and event["action"] != EXPIRATION:
            return f"{event['action']} of {node['key']} at index {node['modifiedIndex']}"
    return "a write without an event" if unseen else ""
