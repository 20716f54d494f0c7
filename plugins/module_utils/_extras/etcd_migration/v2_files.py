# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a member's v2 store from its files: snapshots (.snap) and write-ahead logs, as pure functions on bytes.

The API hides keys with a path component that starts with an underscore, and it does not tell whether a member wrote
something since it was last asked. The files contain both. Formats: etcd's raftpb, snappb and walpb messages.
"""

from __future__ import annotations

import json
import mmap
import struct
from collections.abc import Iterator
from typing import Any, NamedTuple

from ..._base.errors import EtcdError
from ..._etcd.pages import protobuf_fields, protobuf_places

# Client data is below this path; next to it, the cluster keeps its members in the same store.
KEYS_ROOT = "/1"
ENTRY_RECORD = 2
NORMAL_ENTRY = 0
FRAME = struct.Struct("<Q")
LENGTH_BITS = (1 << 56) - 1
WRITING_METHODS = frozenset({"PUT", "POST", "DELETE"})


class DamagedFile(EtcdError):
    """A member's file that does not have etcd's format."""


class Write(NamedTuple):
    """A client's request in a log: committed or not, applied or rejected because of a failed condition."""

    raft_index: int
    method: str
    path: str


def hidden(path: str) -> bool:
    """Return whether the API hides a path from its lists."""
    return "/_" in path


def hidden_roots(path: str) -> list[str]:
    """Return the hidden directories or keys on the way to a path. Each has to be read by name."""
    parts = path.split("/")
    return ["/".join(parts[: number + 1]) for number, part in enumerate(parts) if part.startswith("_")]


# --- Snapshots --------------------------------------------------------------------------------------------------------


def snapshot_store(content: bytes) -> tuple[dict[str, Any], int]:
    """Return the v2 store in a .snap file, and the raft index at which it was taken. Raises DamagedFile."""
    try:
        outer = protobuf_fields(protobuf_fields(content).get(2, b""))
        raft_index = int(protobuf_fields(outer.get(2, b"")).get(2, 0))
        store = json.loads(outer.get(1, b""))
    except (ValueError, TypeError) as error:
        raise DamagedFile(f"not a snapshot of a v2 store: {error}") from None
    if not isinstance(store, dict) or not isinstance(store.get("Root"), dict):
        raise DamagedFile("it contains no v2 store")
    return store, raft_index


def stored_paths(store: dict[str, Any]) -> Iterator[str]:
    """Yield the paths of all keys in a store, including hidden ones."""
    waiting = [store["Root"]]
    while waiting:
        node = waiting.pop()
        children = node.get("Children")
        if children:
            waiting += children.values()
        elif str(node.get("Path", "")).startswith(KEYS_ROOT + "/"):
            yield node["Path"][len(KEYS_ROOT) :]


# --- Logs -------------------------------------------------------------------------------------------------------------


def log_entries(
    content: bytes | mmap.mmap, position: int = 0, after: int = 0, having: bytes = b""
) -> Iterator[tuple[int, int, bytes]]:
    """Yield (end position, raft index, data) of each normal entry in a log file, from a position on.

    The data is empty for entries up to a raft index, and for those that lack certain bytes. Records without these bytes
    are not parsed; one result without an index represents all of them at the end of the file, with the start of the
    last one as position, since that may be half written. A log that is still in use ends with zeros or half a record.
    """
    passed = 0
    for start, size, next_record in _records(content, position):
        # Nearly all records lack the bytes, and parsing is what takes time.
        if having and content.find(having, start, start + size) < 0:
            passed = start - FRAME.size
            continue
        try:
            record = protobuf_places(content, start, start + size)
            if record.get(1) != ENTRY_RECORD or 3 not in record:
                continue
            entry = protobuf_places(content, *record[3])
        except (ValueError, TypeError):
            return
        if entry.get(1, 0) == NORMAL_ENTRY and 4 in entry:
            raft_index, (first, last) = int(entry.get(3, 0)), entry[4]
            passed = 0
            yield next_record, raft_index, content[first:last] if raft_index > after else b""
    if passed:
        yield passed, 0, b""


def last_record(content: bytes | mmap.mmap) -> int:
    """Return the position of the last record in a log file, which may be half written."""
    last = FRAME.size
    for start, _size, _next in _records(content, 0):
        last = start
    return last - FRAME.size


def _records(content: bytes | mmap.mmap, position: int) -> Iterator[tuple[int, int, int]]:
    """Yield the start, the size, and the position after each record."""
    end = len(content)
    while position + FRAME.size <= end:
        (frame,) = FRAME.unpack_from(content, position)
        if frame == 0:
            return
        size = frame & LENGTH_BITS
        start = position + FRAME.size
        if start + size > end:
            return
        position = start + size + ((frame >> 56) & 7 if frame >> 63 else 0)
        yield start, size, position


def write_of(raft_index: int, data: bytes) -> Write | None:
    """Return the write to the v2 store in a log entry, None for all other entries."""
    try:
        request = protobuf_fields(data)
        # The v2 API proposes the plain request; older servers wrapped it.
        if isinstance(request.get(2), bytes) and not isinstance(request.get(3), bytes):
            request = protobuf_fields(request[2])
        method, path = (request.get(number, b"").decode() for number in (2, 3))
    except (ValueError, AttributeError):
        return None
    if method not in WRITING_METHODS or not path.startswith(KEYS_ROOT + "/"):
        return None
    return Write(raft_index, method, path[len(KEYS_ROOT) :])


def first_index(name: str) -> int:
    """Return the first raft index in a log file, from its name. Raises DamagedFile."""
    try:
        return int(name.partition("-")[2].partition(".")[0], 16)
    except ValueError:
        raise DamagedFile(f"{name}: not the name of an etcd log file") from None


def files_after(names: list[str], raft_index: int) -> list[str]:
    """Return the log files, in order, that can contain entries after a raft index."""
    ordered = sorted(names, key=first_index)
    first = 0
    for number, name in enumerate(ordered):
        if first_index(name) <= raft_index + 1:
            first = number
    return ordered[first:]
