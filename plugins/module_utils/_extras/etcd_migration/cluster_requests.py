# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Requests to the old and the new cluster of a migration, and waiting for them."""

from __future__ import annotations

from collections.abc import Iterable

from ..._base.errors import EtcdError
from ..._base.waiting import attempts
from ..._etcd.bbolt import open_database
from ..._etcd.client import Connection
from ..._etcd.cluster import data_agree, problems
from ..._etcd.cluster_io import survey
from ..._etcd.gateway import Gateway, KeysV2, as_int, encode
from . import transfer
from .states import MigrationError
from .store_mirror import Change
from .write_requests import OPERATIONS_AT_MOST, REQUEST_BYTES, untouched

PAUSE_SECONDS = 0.02


def v2_indexes(connection: Connection, endpoints: Iterable[str], index: int) -> dict[str, int]:
    """Return each member's v2 store index, after giving it time to reach the given one."""
    found = {}
    for endpoint in endpoints:
        keys = KeysV2(connection, endpoint)
        for _last in attempts(connection.timeout, PAUSE_SECONDS):
            found[endpoint] = keys.get(transfer.ABSENT_KEY, quorum=False)[1]
            if found[endpoint] >= index:
                break
        keys.close()
    return found


def v3_keys(connection: Connection, endpoints: Iterable[str]) -> dict[str, int]:
    """Return each member's own number of v3 keys."""
    found = {}
    for endpoint in endpoints:
        gateway = Gateway(connection, endpoint)
        # The range from the first possible key to the last.
        body = {"key": encode(b"\0"), "range_end": encode(b"\0"), "count_only": True, "serializable": True}
        found[endpoint] = as_int(gateway.call("kv/range", body).get("count"))
        gateway.close()
    return found


def wait_until_served(connection: Connection, seconds: float) -> None:
    """Return once the old cluster serves its v2 store again. Raises MigrationError."""
    asked = [KeysV2(connection, endpoint) for endpoint in connection.endpoints]
    for _last in attempts(seconds, PAUSE_SECONDS):
        for keys in asked:
            try:
                keys.get(transfer.ABSENT_KEY, quorum=True)
                return
            except EtcdError as error:
                reason = str(error)
            finally:
                keys.close()
    raise MigrationError(f"the old data is back, but the old cluster does not answer: {reason}")


def wait_until_healthy(connection: Connection, seconds: float, compare: bool) -> None:
    """Return once all members of the new cluster are healthy and hold the same data. Raises MigrationError."""
    for _last in attempts(seconds, PAUSE_SECONDS):
        try:
            view = survey(connection, hashes=compare)
            reasons = problems(view)
            all_there = len(view.answered) == len(connection.endpoints)
            if not reasons and all_there and (data_agree(view) or not compare):
                return
            reason = "; ".join(reasons) or "not all members have answered"
        except EtcdError as error:
            reason = str(error)
    raise MigrationError(f"the new cluster is still not healthy after {seconds:g} s: {reason}")


def write_last(connection: Connection, changes: list[Change], snapshot: str, bump: int) -> bool:
    """Write the last changes to the new cluster. Return whether somebody had already written to it.

    That was an interrupted run, or a client that came back after it. Keys that were written or deleted since the
    restore then stay as they are. snapshot, bump: what was restored, and by how much its revision was raised.
    """
    with open_database(snapshot, complete=False) as database:
        restored = database.revision + bump
    gateway = Gateway(connection, connection.endpoints[-1])
    written = as_int(transfer.count_all(gateway)["header"]["revision"]) > restored
    known = transfer.snapshot_marks(snapshot) if written else {}

    def condition(change: Change) -> bytes:
        existed = change.key.encode("utf-8", "surrogatepass") in known
        return untouched(change, restored, existed) if written else b""

    operations = 1 if written else OPERATIONS_AT_MOST
    writer = transfer.Writer(connection, connection.endpoints[0], operations, REQUEST_BYTES, condition)
    try:
        writer.write(changes)
        writer.flush()
        if not written:
            transfer.read_back(gateway, changes)
    finally:
        writer.end()
        gateway.close()
    return written
