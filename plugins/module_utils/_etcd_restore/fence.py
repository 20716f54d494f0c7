# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ends this host's etcd member if the cluster has been restored without this host.

Hosts that were lost together may still have a quorum of their own when they return, and would serve a second cluster.
So a restore notes them in etcd, and each host asks its peers about itself: before etcd starts, and then regularly.
"""

from __future__ import annotations

import base64
import contextlib
import json
import time
from collections.abc import Sequence

from .._base import commands
from .._base.atomic_files import write_atomically
from .._base.errors import EtcdError
from .._base.http_client import Tls, ask
from .._base.text_files import text_of
from .._etcd_members.member_condition import HEALTH, listed_members

# A later restore replaces the keys in etcd, so the members also keep the addresses in a file.
LOST = "/var/lib/plainkube/lost-hosts"
ANSWER_SECONDS = 2


def _key(address: str) -> str:
    return base64.b64encode(f"plainkube/lost-hosts/{address}".encode()).decode()


def declare(addresses: Sequence[str], endpoint: str, tls: Tls = HEALTH, path: str = LOST) -> bool:
    """Note lost hosts in etcd, and those of earlier restores. Return whether one is new. Raises EtcdError, OSError."""
    known = set(text_of(path).split())
    every = sorted({*known, *addresses})
    if is_new := len(every) > len(known):
        write_atomically(path, "".join(f"{address}\n" for address in every).encode(), 0o600)
    for address in every:
        status, body = ask(f"{endpoint}/v3/kv/put", 30, tls, json.dumps({"key": _key(address)}))
        if status != 200:
            raise EtcdError(f"etcd has not noted the lost host {address}: {body}")
    return is_new


def has_given_up(peer: str, address: str, tls: Tls = HEALTH) -> bool:
    """Return whether a peer's cluster has a quorum, has noted this address as lost, and has not added it again."""
    with contextlib.suppress(OSError, ValueError):
        if json.loads(ask(f"{peer}/v3/kv/range", ANSWER_SECONDS, tls, json.dumps({"key": _key(address)}))[1]).get(
            "kvs"
        ):
            members = listed_members(peer, tls)
            return bool(members) and address not in members
    return False


def fence(data_dir: str) -> str:
    """Stop the member and set its data aside, without which it does not start. Return where the data is."""
    from . import restore_io

    commands.output(["systemctl", "stop", "etcd.service"], EtcdError, 300)
    places = restore_io.find_layout(data_dir, time.strftime("lost-%Y%m%dT%H%M%SZ", time.gmtime()))
    restore_io.set_aside(places)
    return places.kept
