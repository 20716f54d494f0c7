# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads etcd's database file without etcd: checks that it is complete, and returns its content.

The bucket "key" holds every revision of every key; the others are small. Memory use does not depend on the size of the
file.
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from .pages import (
    BUCKET_FLAG,
    BUCKET_HEADER,
    ELEMENT_BYTES,
    FREELIST,
    LEAF,
    LEAF_ELEMENT,
    NO_FREELIST,
    PAGE_HEADER,
    DamagedDatabase,
    Element,
    KeyValue,
    Leaf,
    Meta,
    Pages,
    encode_varint,
    inline_count,
    key_of,
    parse_key_value,
    protobuf_fields,
    read_metas,
    signed,
    varint,
)

# A revision's name: eight bytes, "_", eight bytes for the position in its transaction, and "t" if the key was deleted.
TOMBSTONE_BYTES = 18
# The number of names and revisions in memory at a time when keys are counted the slow way.
NAMES_AT_ONCE = 100_000


@dataclass(frozen=True)
class Lease:
    """A lease and its TTL in seconds."""

    id: int
    ttl: int


class Checked(NamedTuple):
    """The content of leaf pages of the bucket key: number of existing keys, number of entries, and the last entry's
    key."""

    alive: int
    entries: int
    last: bytes


class Database:
    """An open database file with checked pages. Use it as a context manager, or close it."""

    def __init__(self, path: str, descriptor: int, meta: Meta, complete: bool = True) -> None:
        """Take over an open file and check it.

        complete: read every page now. Otherwise only requested pages are read, and nothing is counted.
        """
        self.path = path
        self.meta = meta
        self.pages = meta.pages
        self._descriptor = descriptor
        self._pages = Pages(descriptor, meta)
        self._buckets: dict[str, tuple[int, bytes]] = {}  # name -> root page, or 0 and the inline page
        self.entries = 0
        self._last_revision = 0
        self._alive: int | None = None
        try:
            self._find_buckets()
            if complete:
                self._check()
            else:
                *_others, (_page, elements) = self._recent(b"\xff" * 8)
                self._last_revision = int.from_bytes(elements[-1].key[:8], "big") if elements else 0
        except DamagedDatabase as error:
            self.close()
            raise DamagedDatabase(f"{path}: {error}") from None
        except BaseException:
            self.close()
            raise

    def __enter__(self) -> Database:
        return self

    def __exit__(self, *_reason: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the file."""
        if self._descriptor >= 0:
            os.close(self._descriptor)
            self._descriptor = self._pages.descriptor = -1

    # What etcd stores besides the keys

    def buckets(self) -> list[str]:
        """Return the names of the buckets."""
        return sorted(self._buckets)

    def entry(self, bucket: str, key: bytes) -> bytes | None:
        """Return one value from a small bucket."""
        return next((value for name, value in self.items(bucket) if name == key), None)

    def items(self, bucket: str) -> Iterator[tuple[bytes, bytes]]:
        """Yield keys and values of a bucket in their stored order, nothing if the bucket does not exist."""
        for _page, elements in self._leaf_elements(bucket):
            for element in elements:
                yield element.key, element.value

    @property
    def revision(self) -> int:
        """The revision of the store, which a member that starts from this file reports."""
        return max(1, self._last_revision, self.compact_revision, self._revision_entry(b"scheduledCompactRev"))

    @property
    def compact_revision(self) -> int:
        """The revision up to which the history was compacted."""
        return self._revision_entry(b"finishedCompactRev")

    @property
    def consistent_index(self) -> int:
        """The raft index of the last entry that was applied to this file."""
        return int.from_bytes(self.entry("meta", b"consistent_index") or b"", "big")

    @property
    def term(self) -> int:
        """The raft term of that entry, 0 if etcd did not write it (3.4 and older)."""
        return int.from_bytes(self.entry("meta", b"term") or b"", "big")

    @property
    def storage_version(self) -> str:
        """The version of the file's schema, empty if etcd did not write it (3.5 and older)."""
        return (self.entry("meta", b"storageVersion") or b"").decode("utf-8", "replace")

    @property
    def cluster_version(self) -> str:
        """The version of the cluster, such as 3.5.0, empty if no server ever used this database."""
        return (self.entry("cluster", b"clusterVersion") or b"").decode("utf-8", "replace")

    @property
    def members(self) -> list[dict[str, Any]]:
        """The members: id, name, peer_urls, client_urls, learner; sorted by id."""
        found = []
        for key, value in self.items("members"):
            try:
                member = json.loads(value)
                found.append(
                    {
                        "id": f"{int(key, 16):x}",
                        "name": member.get("name", ""),
                        "peer_urls": member.get("peerURLs") or [],
                        "client_urls": member.get("clientURLs") or [],
                        "learner": bool(member.get("isLearner")),
                    }
                )
            except (ValueError, AttributeError):
                raise DamagedDatabase(
                    f"{self.path}: bucket members: entry {key!r} does not describe a member"
                ) from None
        return found

    @property
    def alarms(self) -> list[dict[str, str]]:
        """The active alarms: member_id and alarm (NOSPACE, CORRUPT)."""
        names = {1: "NOSPACE", 2: "CORRUPT"}
        found = []
        for key, _value in self.items("alarm"):
            fields = self._fields("alarm", key)
            kind = fields.get(2, 0)
            found.append({"member_id": f"{fields.get(1, 0):x}", "alarm": names.get(kind, str(kind))})
        return found

    @property
    def leases(self) -> list[Lease]:
        """The leases."""
        found = []
        for _key, value in self.items("lease"):
            fields = self._fields("lease", value)
            found.append(Lease(signed(fields.get(1, 0)), fields.get(2, 0)))
        return found

    @property
    def lease_count(self) -> int:
        """The number of leases."""
        return sum(len(elements) for _page, elements in self._leaf_elements("lease"))

    @property
    def auth_enabled(self) -> bool:
        """Whether clients have to authenticate."""
        return self.entry("auth", b"authEnabled") == b"\x01"

    # Keys

    def keys(self, prefix: bytes = b"") -> Iterator[KeyValue]:
        """Yield the keys with this prefix at the last revision, sorted by name."""
        return self.select(lambda key: key.startswith(prefix))

    def select(self, wanted: Callable[[bytes], bool]) -> Iterator[KeyValue]:
        """Yield the keys whose names match at the last revision, sorted by name.

        Keeps the names of these keys in memory, but not their values.
        """
        places: dict[bytes, tuple[int, int]] = {}
        for page, elements in self._leaf_elements("key"):
            for index, element in enumerate(elements):
                key = self._key_of(page, element)
                if not wanted(key):
                    continue
                if len(element.key) == TOMBSTONE_BYTES:
                    places.pop(key, None)
                elif key:
                    places[key] = page, index
        inline = self._buckets["key"][1]
        for key in sorted(places):
            page, index = places[key]
            if page:
                content, _flags, count, _overflow = self._pages.read(page, "key")
            else:
                content, count = inline, inline_count(inline, "key")
            yield self._key_value(page, self._pages.elements(page, content, count, "key")[index])

    def written_after(self, revision: int) -> Iterator[bytes]:
        """Yield the names of keys that were written after a revision, without deletions."""
        least = (revision + 1).to_bytes(8, "big")
        for page, elements in self._recent(least):
            for element in elements:
                if element.key >= least and len(element.key) < TOMBSTONE_BYTES:
                    yield self._key_of(page, element)

    @property
    def key_count(self) -> int:
        """The number of keys that exist at the last revision."""
        if self._alive is None:
            self._alive = self._count_by_name()
        return self._alive

    # Inside

    def _find_buckets(self) -> None:
        """Find the buckets. Raises DamagedDatabase."""
        for page, content, count, _least, _below in self._pages.leaves(self.meta.root, "(root)", own=True):
            for element in self._pages.elements(page, content, count, "(root)"):
                name = element.key.decode("utf-8", "replace")
                if element.flags != BUCKET_FLAG or len(element.value) < BUCKET_HEADER.size:
                    raise DamagedDatabase(f"page {page} of bucket (root): entry {name!r} is not a bucket")
                root = BUCKET_HEADER.unpack_from(element.value)[0]
                self._buckets[name] = root, b"" if root else element.value[BUCKET_HEADER.size :]
        if "key" not in self._buckets or "meta" not in self._buckets:
            raise DamagedDatabase(
                f"the buckets are {', '.join(self.buckets()) or 'missing'}, but etcd's database has key and meta: "
                "this is not an etcd database"
            )

    def _check(self) -> None:
        """Read every page in use. Raises DamagedDatabase."""
        self._check_freelist()
        for name in self._buckets:
            if name != "key":
                for _page, _elements in self._leaf_elements(name, own=True):
                    pass
        self._check_revisions()

    def _check_freelist(self) -> None:
        """Record the pages of the freelist as used, if it is stored. Raises DamagedDatabase."""
        page, size = self.meta.freelist, self.meta.page_size
        if page == NO_FREELIST:
            return
        content = os.pread(self._descriptor, size, page * size) if 2 <= page < self.meta.pages else b""
        if len(content) < size:
            raise DamagedDatabase(f"page {page}, the freelist, is outside of the {self.meta.pages} pages")
        number, flags, _count, overflow = PAGE_HEADER.unpack_from(content)
        if number != page or flags != FREELIST or page + overflow >= self.meta.pages:
            raise DamagedDatabase(
                f"page {page}: its header has number {number} and flags {flags:#x} instead of number {page} and flags "
                f"{FREELIST:#x} for the freelist"
            )
        self._pages.own(page, overflow, "freelist")

    def _leaf_elements(self, bucket: str, own: bool = False) -> Iterator[tuple[int, list[Element]]]:
        """Yield the leaf pages of a bucket with their elements. Raises DamagedDatabase."""
        if bucket not in self._buckets:
            return
        root, inline = self._buckets[bucket]
        if not root:
            yield 0, self._pages.elements(0, inline, inline_count(inline, bucket), bucket)
            return
        for page, content, count, least, below in self._pages.leaves(root, bucket, own):
            elements = self._pages.elements(page, content, count, bucket)
            if elements and (elements[0].key < least or (below is not None and elements[-1].key >= below)):
                raise DamagedDatabase(f"page {page} of bucket {bucket}: its keys overlap with those of its neighbours")
            yield page, elements

    def _recent(self, least: bytes) -> Iterator[tuple[int, list[Element]]]:
        """Yield the leaf pages of the bucket key that can hold entries from `least` on, and always the last one."""
        root, inline = self._buckets["key"]
        if not root:
            yield 0, self._pages.elements(0, inline, inline_count(inline, "key"), "key")
            return
        waiting = [root]
        while waiting:
            page = waiting.pop()
            content, flags, count, _overflow = self._pages.read(page, "key")
            if flags == LEAF:
                yield page, self._pages.elements(page, content, count, "key")
                continue
            children = self._pages.branches(page, content, count, "key")
            first = max((at for at, (key, _child) in enumerate(children) if key <= least), default=0)
            waiting += [child for _key, child in reversed(children[first:])]

    def _check_revisions(self) -> None:
        """Check every entry of the bucket key, and count the existing keys."""
        root, inline = self._buckets["key"]
        if root:
            leaves = self._pages.leaves(root, "key", own=True)
        else:
            leaves = iter([(0, inline, inline_count(inline, "key"), b"", None)])
        found = check_leaves(leaves, self.compact_revision)
        self.entries = found.entries
        self._last_revision = int.from_bytes(found.last[:8], "big")
        settled = self._revision_entry(b"scheduledCompactRev") <= self.compact_revision
        self._alive = found.alive if settled else None

    def _count_by_name(self) -> int:
        """Count the existing keys by name, in several passes with a part of the names each, to limit memory."""
        parts = 1 + self.entries // NAMES_AT_ONCE
        total = 0
        for part in range(parts):
            alive: set[int] = set()
            for page, elements in self._leaf_elements("key"):
                for element in elements:
                    key = self._key_of(page, element)
                    # Two keys in one file with the same 64-bit hash: happens once in a billion files of this size.
                    name = hash(key)
                    if key and name % parts == part:
                        if len(element.key) == TOMBSTONE_BYTES:
                            alive.discard(name)
                        else:
                            alive.add(name)
            total += len(alive)
        return total

    def _key_of(self, page: int, element: Element) -> bytes:
        try:
            return key_of(element.value)
        except IndexError:
            raise DamagedDatabase(f"{self.path}: page {page} of bucket key: an entry has no key") from None

    def _key_value(self, page: int, element: Element) -> KeyValue:
        try:
            return parse_key_value(element.value)
        except ValueError as error:
            raise DamagedDatabase(f"{self.path}: page {page} of bucket key: an entry is damaged: {error}") from None

    def _fields(self, bucket: str, content: bytes) -> dict[int, Any]:
        try:
            return protobuf_fields(content)
        except ValueError as error:
            raise DamagedDatabase(f"{self.path}: bucket {bucket}: an entry is damaged: {error}") from None

    def _revision_entry(self, name: bytes) -> int:
        return int.from_bytes((self.entry("meta", name) or b"")[:8], "big")


def check_leaves(leaves: Iterator[Leaf], compacted: int) -> Checked:
    """Check every entry in leaf pages of the bucket key, and count the keys that exist according to them."""
    try:
        return _check_entries(leaves, compacted)
    except IndexError:
        raise DamagedDatabase("bucket key: an entry ends in the middle of a number") from None


def _check_entries(leaves: Iterator[Leaf], compact_revision: int) -> Checked:
    """Check every entry in leaf pages of the bucket key, and count the keys that exist according to them.

    Up to the last compaction, one entry is left for each key, so each entry counts. After it, keys appear with an entry
    that records their creation, and disappear with a tombstone. Only during a compaction, names have to be compared.
    The loop sees millions of entries, so it compares slices of the page and avoids creating objects.
    """
    compacted = compact_revision.to_bytes(8, "big") + b"~"  # after all entries of that revision, before the next
    # length: the number of bytes of a revision as a varint. longer: the first revision that needs more.
    alive = entries = length = 0
    before = last = longer = b""
    header, step, iter_unpack = PAGE_HEADER.size, ELEMENT_BYTES, LEAF_ELEMENT.iter_unpack
    for page, content, count, least, below in leaves:
        size, at, end = len(content), header, header + count * step
        if end > size:
            raise DamagedDatabase(f"page {page} of bucket key: its {count} elements do not fit")
        first = b""
        for flags, position, key_length, value_length in iter_unpack(content[at:end]):
            begin = at + position
            middle = begin + key_length
            at += step
            last = content[begin:middle]
            # A revision's name has 17 bytes, and 18 for a tombstone.
            if flags or last <= before or middle + value_length > size or not 16 < key_length < 19 or last[8] != 0x5F:
                raise DamagedDatabase(
                    f"page {page} of bucket key: an entry is outside of the page, out of order, or not a revision"
                )
            first = first or last
            before = last
            if not value_length:
                # A restore with a raised revision writes a revision without a key.
                continue
            if content[middle] != 0x0A:
                raise DamagedDatabase(f"page {page} of bucket key: an entry has no key")
            if key_length == 18:
                if last[17] != 0x74:
                    raise DamagedDatabase(f"page {page} of bucket key: an entry is not a revision")
                if last > compacted:
                    alive -= 1
            elif last < compacted:
                alive += 1
            else:
                if last >= longer:
                    length = len(encode_varint(int.from_bytes(last[:8], "big")))
                    longer = (1 << 7 * length).to_bytes(9, "big")[1:]
                name_length = content[middle + 1]
                if name_length < 0x80:
                    begin = middle + 3 + name_length
                else:
                    name_length, begin = varint(content, middle + 1)
                    begin += name_length + 1
                # If create_revision and mod_revision (after its tag byte) are equal, the key was created here. If the
                # first one were shorter, its slice would end with the tag, where the second one has another byte.
                middle = begin + length
                if content[begin:middle] == content[middle + 1 : middle + 1 + length]:
                    alive += 1
        entries += count
        if count and (first < least or (below is not None and last >= below)):
            raise DamagedDatabase(f"page {page} of bucket key: its keys overlap with those of its neighbours")
    return Checked(alive, entries, last)


def open_database(path: str, complete: bool = True) -> Database:
    """Return a database file, which is a snapshot or a member's db, after reading every page in use.

    complete: if false, only requested pages are read, which is fast for files of any size. One valid meta page is
    enough, as for etcd itself. No member may be using the file. Raises DamagedDatabase, OSError.
    """
    descriptor = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        metas, faults = read_metas(descriptor)
        if not metas:
            found = os.fstat(descriptor).st_size
            raise DamagedDatabase(
                f"{path}: " + (f"{'; '.join(faults)}: this is not an etcd database" if found else "the file is empty")
            )
    except BaseException:
        os.close(descriptor)
        raise
    return Database(path, descriptor, max(metas, key=lambda meta: meta.transaction), complete=complete)
