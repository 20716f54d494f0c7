# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The requests that write changes to the copy of a v2 store."""

from __future__ import annotations

import binascii
from collections.abc import Iterable, Iterator, Mapping

from .store_mirror import Change

# etcd's default limit of operations in one transaction.
OPERATIONS_AT_MOST = 128
REQUEST_BYTES = 1_572_864
# The overhead of a request beyond its keys and values.
ROOM_BYTES = 64


def batches(
    wanted: Iterable[Change], operations: int = OPERATIONS_AT_MOST, size: int = REQUEST_BYTES
) -> Iterator[list[Change]]:
    """Yield the changes in batches for one transaction each; no key is in a batch twice."""
    batch: list[Change] = []
    used = 0
    for change in wanted:
        own = size_of(change.key) + size_of(change.value or "") + ROOM_BYTES
        if batch and (len(batch) >= operations or used + own > size):
            yield batch
            batch, used = [], 0
        batch.append(change)
        used += own
    if batch:
        yield batch


def size_of(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode("utf-8", "surrogatepass"))


def encoded(text: str) -> bytes:
    return binascii.b2a_base64(text.encode("utf-8", "surrogatepass"), newline=False)


def untouched(change: Change, revision: int, existed: bool) -> bytes:
    """Return the condition that nobody has written or deleted a key since a revision. existed: whether it was there."""
    key = encoded(change.key)
    condition = b'{"key":"%b","target":"MOD","result":"LESS","mod_revision":"%d"}' % (key, revision + 1)
    if existed:
        condition += b',{"key":"%b","target":"VERSION","result":"GREATER","version":"0"}' % key
    return condition


def transaction(batch: Iterable[Change], leases: Mapping[int, str], conditions: bytes = b"") -> bytes:
    """Return a transaction as JSON. leases: ID of the lease for each TTL.

    The JSON is put together by hand, since nothing in it needs escaping and encoding would take most of a copy's time.
    """
    operations = []
    for change in batch:
        key = encoded(change.key)
        if change.value is None:
            operations.append(b'{"requestDeleteRange":{"key":"%b"}}' % key)
        else:
            lease = b',"lease":"%b"' % leases[change.lease].encode() if change.lease else b""
            operations.append(b'{"requestPut":{"key":"%b","value":"%b"%b}}' % (key, encoded(change.value), lease))
    return b'{"compare":[%b],"success":[%b]}' % (conditions, b",".join(operations))
