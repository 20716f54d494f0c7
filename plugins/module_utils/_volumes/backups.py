# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stored backups of volumes: where they are, which of them count, and which stay. Pure functions.

restic also stores a snapshot if files were unreadable or its input broke off. So a backup is two snapshots: the data,
and a seal that is only stored after everything has succeeded. All that is known about a backup is in the seal's tags.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta, timezone

from .._base.formats import BACKUP
from .._base.plain_text import duration
from .._etcd_backup.retention import to_forget
from .._etcd_backup.stored import PROVEN_TAG, Lineage, Stored, moment_text

TAG = "plainkube-volume"
SEAL_TAGS = (TAG, PROVEN_TAG, f"format={BACKUP.version}")
# The only file in a volume that was restored from a dump.
DUMP = "plainkube-dump"
COPIES = {
    "stopped": "files that no pod was using",
    "commands": "files between its pod's commands",
    "dump": "a dump",
    "live": "a copy of live files, which may not fit together",
}
# Of a claim that has left a node, the last backup stays for ever, and the others for so long.
DEPARTED = timedelta(days=30)


def repository_of(base: str, cluster: str, node: str) -> str:
    """Return the address of a node's repository: a folder in that of etcd."""
    separator = ":" if re.fullmatch(r"b2:[^:]+", base) else "" if base.endswith((":", "/")) else "/"
    return f"{base}{separator}volumes-{cluster}-{node}"


def password_of(password: str, cluster: str, node: str) -> str:
    """Return the password of a node's repository. Nobody can derive another one from it."""
    return hashlib.pbkdf2_hmac("sha256", str(password).encode(), f"{cluster}/{node}".encode(), 100_000).hex()


def sealed(stored: Sequence[Stored]) -> list[Stored]:
    """Return the seals of the complete backups, each with the time at which it began, oldest first."""
    present = {item.short_id for item in stored}
    seals = [item for item in stored if item.proven and not item.unreadable and item.tag("data")[:8] in present]
    dated = [replace(item, time=datetime.fromtimestamp(float(item.tag("began")), timezone.utc)) for item in seals]
    return sorted(dated, key=lambda item: item.time)


def by_claim(seals: Iterable[Stored]) -> dict[str, list[Stored]]:
    """Return backups by the UID of their claim. Those of a new, empty claim never take the place of its namesake's."""
    found: dict[str, list[Stored]] = {}
    for seal in seals:
        found.setdefault(seal.tag("uid"), []).append(seal)
    return found


def expired(stored: Sequence[Stored], here: Collection[str], keep: Mapping[str, int], now: datetime) -> list[Stored]:
    """Return the snapshots to remove, with what failed backups have left. here: the UIDs of the node's claims."""
    if not any(keep.values()):
        return []
    staying = {item for item in stored if item.unreadable}
    for uid, seals in by_claim(sealed(stored)).items():
        is_over = uid not in here and now - seals[-1].time > DEPARTED
        staying |= set(seals) - set(to_forget(Lineage(uid, tuple(seals)), {"last": 1} if is_over else keep, now))
    names = {name for seal in staying for name in (seal.short_id, seal.tag("data")[:8])}
    return [item for item in stored if item.short_id not in names]


def words(seal: Stored, now: datetime) -> str:
    """Return a backup for messages."""
    age, size = duration(max(0, (now - seal.time).total_seconds())), seal.number("size") / (1 << 20)
    return f"{seal.short_id} of {moment_text(seal.time)} ({age} old, {size:.1f} MiB, {COPIES[seal.tag('copy')]})"
