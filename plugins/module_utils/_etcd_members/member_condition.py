# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What preflight asks about an etcd member: expired certificates, a full database, and its peers."""

from __future__ import annotations

import contextlib
import json
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from .._base import commands
from .._base.clock_skew import not_valid_yet
from .._base.http_client import Tls, ask
from .._host.lifetimes import lifetime
from .._host.listening import etcd_peers

CERTIFICATES = "/etc/etcd/pki"
HEALTH = Tls(f"{CERTIFICATES}/ca.crt", f"{CERTIFICATES}/health.crt", f"{CERTIFICATES}/health.key")
# A certificate must not expire while the members take their turns.
MARGIN_SECONDS = 3600
# In the words of OpenSSL: the issuer is not valid yet, or has expired.
INVALID_ISSUER = ("error 9 at 1 depth", "error 10 at 1 depth")


def has_expired_certificate(directory: str = CERTIFICATES) -> bool:
    """Return whether one of the member's certificates has expired, is about to, is not valid yet or cannot be read."""
    try:
        dates = [lifetime(str(path)) for path in Path(directory).glob("*.crt") if path.name != "ca.crt"]
    except (OSError, ValueError):
        return True
    now = time.time()
    return any(not_valid_yet(one["notBefore"], now) or one["notAfter"] < now + MARGIN_SECONDS for one in dates)


def has_expired_authority(directory: str = CERTIFICATES) -> bool:
    """Return whether the member's own CA has expired or is not valid yet. A rotation may have added another."""
    with contextlib.suppress(commands.CannotRun):
        checked = commands.run(["openssl", "verify", "-CAfile", f"{directory}/ca.crt", f"{directory}/peer.crt"], 60)
        return any(error in checked.text for error in INVALID_ISSUER)
    return False


def is_full(metrics_port: int) -> bool:
    """Return whether the member on this host reports the alarm NOSPACE."""
    with contextlib.suppress(OSError, ValueError):
        return "NOSPACE" in ask(f"http://127.0.0.1:{metrics_port}/health?serializable=true", 2)[1]
    return False


def listed_members(endpoint: str, tls: Tls = HEALTH) -> list[str]:
    """Return the addresses in the member list of the member with this client URL. Empty without an answer."""
    with contextlib.suppress(OSError, ValueError, KeyError):
        _status, body = ask(f"{endpoint}/v3/cluster/member/list", 2, tls, "{}")
        return [str(urlsplit(url).hostname) for member in json.loads(body)["members"] for url in member["peerURLs"]]
    return []


def status(endpoint: str, tls: Tls = HEALTH) -> dict[str, Any]:
    """Return the cluster ID, the revision and the alarm CORRUPT of the member with this client URL. Empty if silent."""
    with contextlib.suppress(OSError, ValueError, KeyError):
        answer = json.loads(ask(f"{endpoint}/v3/maintenance/status", 2, tls, "{}")[1])
        header, alarms = answer["header"], [text for text in answer.get("errors", ()) if "CORRUPT" in text]
        return {
            "cluster": int(header["cluster_id"]),
            "revision": int(header["revision"]),
            "has_alarm": bool(alarms),
            "is_damaged": any(f"memberID:{header['member_id']} " in text for text in alarms),
        }
    return {}


def connected_members(peer_port: int, endpoint: str, tls: Tls = HEALTH) -> list[str]:
    """Return the addresses of the members to which this host's member is connected. endpoint: its client URL.

    The connections to a host that has lost its power linger for a quarter of an hour, also after its removal. So those
    that the member's own list lacks are left out.
    """
    connected = etcd_peers(peer_port)
    listed = listed_members(endpoint, tls) if connected else []
    return [address for address in connected if address in listed or not listed]
