# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Notes in etcd which peers this host's member does not reach, for the runs that decide whether a member can go.

etcd's own metrics miss a link between followers that silently drops packets. A peer that refuses is only restarting.
"""

from __future__ import annotations

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .._base.http_client import Tls, ask
from .._etcd.cluster import unreached_key
from .._etcd.gateway import decode, encode
from .member_condition import CERTIFICATES, HEALTH

PEER = Tls(f"{CERTIFICATES}/ca.crt", f"{CERTIFICATES}/peer.crt", f"{CERTIFICATES}/peer.key")
ANSWER_SECONDS = 3


def is_silent(url: str, tls: Tls) -> bool:
    """Return whether nothing comes back from a peer URL."""
    try:
        ask(f"{url}/version", ANSWER_SECONDS, tls)
    except ConnectionError:
        return False
    except (OSError, ValueError):
        return True
    return False


def note(endpoint: str, client: Tls = HEALTH, peer: Tls = PEER) -> bool:
    """Update the note of the member at this client URL, if that answers. Return whether a peer is silent."""

    def call(path: str, **body: Any) -> Any:
        return json.loads(ask(f"{endpoint}/v3/{path}", ANSWER_SECONDS, client, json.dumps(body))[1])

    with contextlib.suppress(OSError, ValueError, KeyError):
        listed = call("cluster/member/list")
        own = int(listed["header"]["member_id"])
        urls = {int(one["ID"]): one["peerURLs"][0] for one in listed["members"] if int(one["ID"]) != own}
        with ThreadPoolExecutor() as pool:
            answers = pool.map(lambda url: is_silent(url, peer), urls.values())
            silent = " ".join(f"{member:x}" for member, is_so in zip(urls, answers) if is_so).encode()
        key = encode(unreached_key(own))
        if silent != b"".join(
            decode(one.get("value")) for one in call("kv/range", key=key, serializable=True).get("kvs", ())
        ):
            call("kv/put", key=key, value=encode(silent))
        return bool(silent)
    return False
