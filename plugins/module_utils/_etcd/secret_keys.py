# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Counts the Secrets in etcd or a snapshot by the key that has encrypted them. It never returns a readable value."""

from __future__ import annotations

import base64
import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from .bbolt import open_database
from .client import connection_from
from .gateway import Gateway, decode, encode

SECRETS, AFTER_SECRETS = b"/registry/secrets/", b"/registry/secrets0"
PREFIX = re.compile(rb"k8s:enc:secretbox:v1:([^:]{1,100}):")
# Stands for Secrets that are not encrypted, or by another provider.
OTHER = "other"
# A Secret can have a megabyte.
PAGE = 30


def counted(values: Iterable[bytes]) -> dict[str, int]:
    """Return the number of values by the name of their key."""
    found = (PREFIX.match(value) for value in values)
    return dict(Counter(match[1].decode(errors="replace") if match else OTHER for match in found))


def in_snapshot(path: str) -> dict[str, int]:
    """Return the counts for a file that has been verified. Raises DamagedDatabase, OSError."""
    with open_database(path, complete=False) as database:
        return counted(key.value for key in database.keys(SECRETS))


def samples(path: str) -> dict[str, str]:
    """Return the shortest encrypted Secret of each key in a snapshot, in base64. Raises DamagedDatabase, OSError."""
    found: dict[str, bytes] = {}
    with open_database(path, complete=False) as database:
        for match, value in ((PREFIX.match(key.value), key.value) for key in database.keys(SECRETS)):
            if match:
                name, box = match[1].decode(errors="replace"), bytes(value[match.end() :])
                found[name] = min(found.get(name, box), box, key=len)
    return {name: base64.b64encode(box).decode() for name, box in found.items()}


def unknown_in(path: str, known: Collection[str]) -> list[str]:
    """Return a fault if a snapshot has Secrets under keys with other names than these. Without names, nothing."""
    missing = sorted(set(in_snapshot(path)) - {OTHER, *known}) if known else []
    if not missing:
        return []
    return [
        f"its Secrets are encrypted with {', '.join(missing)}, but the state directory only has {', '.join(known)}, so "
        "no API server would start. Choose a newer backup, or use a copy of the state directory that has the key"
    ]


def in_cluster(parameters: Mapping[str, Any]) -> dict[str, int]:
    """Return the counts for a running cluster. parameters: those of a connection. Raises EtcdError."""
    connection = connection_from(parameters)
    gateway = Gateway(connection, connection.endpoints[0])
    try:
        return counted(_values(gateway))
    finally:
        gateway.close()


def _values(gateway: Gateway) -> Iterator[bytes]:
    start = SECRETS
    while True:
        page = gateway.call("kv/range", {"key": encode(start), "range_end": encode(AFTER_SECRETS), "limit": PAGE})
        yield from (decode(item.get("value")) for item in page.get("kvs", ()))
        if not page.get("more"):
            return
        start = decode(page["kvs"][-1]["key"]) + b"\0"
