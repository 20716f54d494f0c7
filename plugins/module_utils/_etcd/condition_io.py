# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the role etcd has to repair on a member besides its files: expired certificates, and a full database."""

from __future__ import annotations

import contextlib
import time
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import ask
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificate_metrics import lifetime

CERTIFICATES = "/etc/etcd/pki"
# A certificate must not expire while the members take their turns.
MARGIN_SECONDS = 3600


def has_expired_certificate(folder: str = CERTIFICATES) -> bool:
    """Return whether one of the member's certificates has expired, is about to, or cannot be read."""
    try:
        ends = [lifetime(str(path))["notAfter"] for path in Path(folder).glob("*.crt") if path.name != "ca.crt"]
    except (OSError, ValueError):
        return True
    return any(end < time.time() + MARGIN_SECONDS for end in ends)


def is_full(metrics_port: int) -> bool:
    """Return whether the member on this host reports the alarm NOSPACE."""
    with contextlib.suppress(OSError, ValueError):
        return "NOSPACE" in ask(f"http://127.0.0.1:{metrics_port}/health?serializable=true", 2)[1]
    return False
