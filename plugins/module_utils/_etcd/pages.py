# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pages of a bbolt database, etcd's file format, and the protocol buffer messages in them.

All pages have the same size. The first two are meta pages, which name the root of a page tree with the buckets, each of
which is a tree itself. Pages are read one by one instead of mapped, since mapped pages count as the process's memory.
"""

from __future__ import annotations

import mmap
import os
import struct
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple, Optional

from .._base.errors import EtcdError

MAGIC = 0xED0CDAED
FORMAT_VERSION = 2
META_PAGE = struct.Struct("<QHHIIIIIQQQQQQ")  # page header, then the meta data
META_CHECKED = slice(16, 72)
PAGE_HEADER = struct.Struct("<QHHI")
_unpack_header = PAGE_HEADER.unpack_from
BRANCH, LEAF, META, FREELIST = 0x01, 0x02, 0x04, 0x10
TREE_FLAGS = frozenset((BRANCH, LEAF))
BRANCH_ELEMENT = struct.Struct("<IIQ")
LEAF_ELEMENT = struct.Struct("<IIII")
ELEMENT_BYTES = 16
BUCKET_FLAG = 0x01
BUCKET_HEADER = struct.Struct("<QQ")
NO_FREELIST = 0xFFFF_FFFF_FFFF_FFFF
PAGE_SIZES = tuple(1 << power for power in range(9, 17))
DEEPEST = 64  # levels of a tree; anything deeper is a loop

READ_AHEAD = 16  # pages
LONGEST_RUN = 256 << 20  # bytes of a page with its overflow pages; four of the largest values that etcd can accept


class DamagedDatabase(EtcdError):
    """A database file that differs from what etcd writes."""


class Meta(NamedTuple):
    """The content of a meta page. pages: the number of pages in use, from the start of the file."""

    page_size: int
    root: int
    freelist: int
    pages: int
    transaction: int


@dataclass(frozen=True)
class KeyValue:
    """A key at one revision."""

    key: bytes
    value: bytes
    create_revision: int
    mod_revision: int
    version: int
    lease: int


class Element(NamedTuple):
    """One entry of a leaf page."""

    flags: int
    key: bytes
    value: bytes


# A leaf page: number, content, number of elements, and the lower (inclusive) and upper (exclusive) bound of its keys.
Leaf = tuple[int, bytes, int, bytes, Optional[bytes]]


def fnv64a(content: bytes) -> int:
    """Return the checksum that bbolt writes to its meta pages."""
    digest = 0xCBF29CE484222325
    for byte in content:
        digest = (digest ^ byte) * 0x100000001B3 & 0xFFFF_FFFF_FFFF_FFFF
    return digest


def parse_meta(page: bytes, number: int) -> Meta:
    """Return the content of meta page 0 or 1. Raises DamagedDatabase."""
    if len(page) < META_PAGE.size:
        raise DamagedDatabase(f"meta page {number}: has {len(page)} bytes instead of {META_PAGE.size}")
    fields = META_PAGE.unpack_from(page)
    _id, page_flags, _count, _overflow, magic, version, page_size, _flags, root, _sequence = fields[:10]
    freelist, pages, transaction, checksum = fields[10:]
    if magic != MAGIC:
        raise DamagedDatabase(f"meta page {number}: the magic number is {magic:#x}; that of a bbolt file is {MAGIC:#x}")
    if version != FORMAT_VERSION:
        raise DamagedDatabase(
            f"meta page {number}: the format version is {version}, only {FORMAT_VERSION} is supported"
        )
    wanted = fnv64a(page[META_CHECKED])
    if checksum != wanted:
        raise DamagedDatabase(
            f"meta page {number}: the checksum is {checksum:#018x}, but that of its content is {wanted:#018x}"
        )
    if not page_flags & META or page_size not in PAGE_SIZES:
        raise DamagedDatabase(
            f"meta page {number}: invalid flags {page_flags:#x} or page size {page_size}; the flags must be "
            f"{META:#x}, the size {PAGE_SIZES[0]} to {PAGE_SIZES[-1]}"
        )
    return Meta(page_size, root, freelist, pages, transaction)


def disagreements(first: Meta, second: Meta) -> list[str]:
    """Return how the meta pages of a snapshot contradict each other. Both are written from one transaction."""
    names = [
        name for name in ("page_size", "root", "freelist", "pages") if getattr(first, name) != getattr(second, name)
    ]
    found = [f"{name} {getattr(first, name)} and {getattr(second, name)}" for name in names]
    if second.transaction != first.transaction - 1:
        found.append(
            f"transactions {first.transaction} and {second.transaction} (the second must be {first.transaction - 1})"
        )
    return [f"its two meta pages disagree: {', '.join(found)}"] if found else []


def read_metas(descriptor: int) -> tuple[list[Meta], list[str]]:
    """Return the valid meta pages of a database file, and what is wrong with the others."""
    metas, faults = [], []
    try:
        metas.append(parse_meta(os.pread(descriptor, META_PAGE.size, 0), 0))
        # The second meta page follows the first, and only the first one contains the page size.
        sizes: tuple[int, ...] = (metas[0].page_size,)
    except DamagedDatabase as error:
        faults.append(str(error))
        sizes = PAGE_SIZES
    fault = ""
    for size in sizes:
        try:
            metas.append(parse_meta(os.pread(descriptor, META_PAGE.size, size), 1))
            return metas, faults
        except DamagedDatabase as error:
            fault = fault or str(error)
    return metas, [*faults, fault if len(sizes) == 1 else "meta page 1: not found for any page size"]


class Pages:
    """The pages of one file, read on demand."""

    def __init__(self, descriptor: int, meta: Meta) -> None:
        self.descriptor = descriptor
        self._size = meta.page_size
        self._last = meta.pages
        # One bit for each page that is in use: no page may be used twice.
        self.owned = bytearray(meta.pages // 8 + 1)
        # Pages that were written together are often adjacent, so several are read at once.
        self._window = b""
        self._window_begin = self._window_end = 0

    def read(self, page: int, what: str) -> tuple[bytes, int, int, int]:
        """Return a page with its overflow pages, its flags, number of elements and number of overflow pages.

        Raises DamagedDatabase. what: name of the bucket, for messages.
        """
        size = self._size
        if not self._window_begin <= page < self._window_end:
            if not 2 <= page < self._last:
                raise DamagedDatabase(f"bucket {what}: a reference to page {page} is outside of 2 to {self._last - 1}")
            width = READ_AHEAD if page == self._window_end else 1
            self._window = os.pread(self.descriptor, width * size, page * size)
            # Anything behind the last page of a snapshot is not a page.
            self._window_begin, self._window_end = page, min(page + width, self._last)
        at = (page - self._window_begin) * size
        content = self._window[at : at + size]
        if len(content) < size:
            raise DamagedDatabase(f"page {page} of bucket {what}: has {len(content)} bytes instead of {size}")
        number, flags, count, overflow = _unpack_header(content)
        if number != page or flags not in TREE_FLAGS:
            raise DamagedDatabase(
                f"page {page} of bucket {what}: its header has number {number} and flags {flags:#x} instead of number "
                f"{page} and flags {BRANCH:#x} or {LEAF:#x}"
            )
        if overflow:
            end = min(self._last, page + LONGEST_RUN // size)
            if page + overflow >= end:
                raise DamagedDatabase(
                    f"page {page} of bucket {what}: its {overflow} overflow pages must end before page {end}"
                )
            content = os.pread(self.descriptor, size * (overflow + 1), page * size)
            if len(content) < size * (overflow + 1):
                raise DamagedDatabase(
                    f"page {page} of bucket {what}: has {len(content)} bytes instead of {size * (overflow + 1)}"
                )
        return content, flags, count, overflow

    def own(self, page: int, overflow: int, what: str) -> None:
        """Record that pages belong to a bucket. Raises DamagedDatabase if one is in use already."""
        owned = self.owned
        if not overflow and not owned[page >> 3] & 1 << (page & 7):
            owned[page >> 3] |= 1 << (page & 7)
            return
        for number in range(page, page + overflow + 1):
            bit = 1 << (number & 7)
            if owned[number >> 3] & bit:
                raise DamagedDatabase(f"page {number} of bucket {what}: it is used twice")
            owned[number >> 3] |= bit

    def branches(self, page: int, content: bytes, count: int, what: str) -> list[tuple[bytes, int]]:
        """Return the first key and the page of each child. Raises DamagedDatabase if they are out of order."""
        if PAGE_HEADER.size + count * ELEMENT_BYTES > len(content):
            raise DamagedDatabase(f"page {page} of bucket {what}: its {count} children do not fit")
        children = []
        before: bytes | None = None
        at = PAGE_HEADER.size
        for position, length, child in BRANCH_ELEMENT.iter_unpack(content[at : at + count * ELEMENT_BYTES]):
            begin = at + position
            key = content[begin : begin + length]
            if len(key) != length or not key or (before is not None and key <= before):
                raise DamagedDatabase(
                    f"page {page} of bucket {what}: the key of a child is outside of the page or out of order"
                )
            children.append((key, child))
            before = key
            at += ELEMENT_BYTES
        return children

    def elements(self, page: int, content: bytes, count: int, what: str) -> list[Element]:
        """Return the elements of a leaf page. Raises DamagedDatabase if they are out of order."""
        found: list[Element] = []
        before: bytes | None = None
        at = PAGE_HEADER.size
        for flags, position, key_length, value_length in leaf_fields(page, content, count, what):
            begin = at + position
            middle = begin + key_length
            end = middle + value_length
            key = content[begin:middle]
            if end > len(content) or flags not in (0, BUCKET_FLAG) or (before is not None and key <= before):
                raise DamagedDatabase(
                    f"page {page} of bucket {what}: element {len(found)} is outside of the page or out of order"
                )
            found.append(Element(flags, key, content[middle:end]))
            before = key
            at += ELEMENT_BYTES
        return found

    def leaves(self, root: int, what: str, own: bool = False) -> Iterator[Leaf]:
        """Yield the leaf pages of a tree in order. own: record them as in use, once for each tree.

        Raises DamagedDatabase.
        """
        # For each level, deepest last: the remaining children in reverse order, and the upper bound of their keys.
        levels: list[tuple[list[tuple[bytes, int]], bytes | None]] = [([(b"", root)], None)]
        while levels:
            children, limit = levels[-1]
            if not children:
                levels.pop()
                continue
            least, page = children.pop()
            below = children[-1][0] if children else limit
            content, flags, count, overflow = self.read(page, what)
            if own:
                self.own(page, overflow, what)
            if flags == LEAF:
                if not count and len(levels) > 1:
                    raise DamagedDatabase(f"page {page} of bucket {what}: it is empty")
                yield page, content, count, least, below
                continue
            if len(levels) > DEEPEST:
                raise DamagedDatabase(f"page {page} of bucket {what}: the tree is deeper than {DEEPEST} levels")
            found = self.branches(page, content, count, what)
            if not found or found[0][0] < least or (below is not None and found[-1][0] >= below):
                raise DamagedDatabase(f"page {page} of bucket {what}: its keys overlap with those of its neighbours")
            found.reverse()
            levels.append((found, below))


def leaf_fields(page: int, content: bytes, count: int, what: str) -> Iterator[tuple[Any, ...]]:
    """Yield flags, offset (from the element itself), key length and value length of a leaf page's elements.

    Raises DamagedDatabase if they do not fit into the page.
    """
    end = PAGE_HEADER.size + count * ELEMENT_BYTES
    if end > len(content):
        raise DamagedDatabase(f"page {page} of bucket {what}: its {count} elements do not fit")
    return LEAF_ELEMENT.iter_unpack(content[PAGE_HEADER.size : end])


def inline_count(content: bytes, what: str) -> int:
    """Return the number of elements of an inline page. Raises DamagedDatabase if it is not one."""
    if len(content) < PAGE_HEADER.size:
        raise DamagedDatabase(f"bucket {what}: {len(content)} bytes are too few for an inline page")
    _number, flags, count, _overflow = PAGE_HEADER.unpack_from(content)
    if flags != LEAF:
        raise DamagedDatabase(f"bucket {what}: its inline page has the flags {flags:#x} instead of {LEAF:#x}")
    return int(count)


# --- Protocol buffers -------------------------------------------------------------------------------------------------


def varint(content: bytes | mmap.mmap, at: int) -> tuple[int, int]:
    """Return the number at a position, and the position behind it. Raises IndexError at the end of the content."""
    value = shift = 0
    while True:
        byte = content[at]
        at += 1
        value |= (byte & 0x7F) << shift
        if byte < 0x80:
            return value, at
        shift += 7


def protobuf_fields(content: bytes) -> dict[int, Any]:
    """Return {field number: number or bytes} of a flat message. Raises ValueError if it is not one."""
    return {
        number: value if isinstance(value, int) else content[value[0] : value[1]]
        for number, value in protobuf_places(content, 0, len(content)).items()
    }


def protobuf_places(content: bytes | mmap.mmap, at: int, end: int) -> dict[int, Any]:
    """Return {field number: number, or start and end of bytes} of a flat message. Raises ValueError if it is not
    one."""
    fields: dict[int, Any] = {}
    try:
        while at < end:
            # Nearly all numbers have one byte; a function call for each would dominate the run time.
            tag = content[at]
            at += 1
            if tag > 0x7F:
                tag, at = varint(content, at - 1)
            value = content[at]
            at += 1
            if value > 0x7F:
                value, at = varint(content, at - 1)
            kind = tag & 7
            if kind == 2:
                begin = at
                at += value
                fields[tag >> 3] = begin, at
            elif kind:
                raise ValueError(f"unknown field type {kind}")
            else:
                fields[tag >> 3] = value
    except IndexError:
        raise ValueError("the message ends in the middle of a number") from None
    if at > end:
        raise ValueError("a field is longer than the message")
    return fields


def signed(value: int) -> int:
    return value - (1 << 64) if value >> 63 else value


def parse_key_value(content: bytes) -> KeyValue:
    """Return one revision of a key. Raises ValueError."""
    fields = protobuf_fields(content)
    return KeyValue(
        key=fields.get(1, b""),
        value=fields.get(5, b""),
        create_revision=fields.get(2, 0),
        mod_revision=fields.get(3, 0),
        version=fields.get(4, 0),
        lease=signed(fields.get(6, 0)),
    )


def key_of(content: bytes) -> bytes:
    """Return the key of a stored revision without reading the rest. Raises IndexError."""
    if not content:
        # A restore with a raised revision writes an entry without a key.
        return b""
    length = content[1]
    if length < 0x80:
        return content[2 : 2 + length]
    length, begin = varint(content, 1)
    return content[begin : begin + length]


def encode_varint(value: int) -> bytes:
    """Return a number in protocol buffer encoding."""
    encoded = bytearray()
    while value > 0x7F:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)
