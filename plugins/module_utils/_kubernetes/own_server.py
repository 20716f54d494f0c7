# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading from the API server of this host, as its admin."""

from __future__ import annotations

import json
import re
from typing import Any

from .._base.errors import PlainkubeError, shortened
from .._base.http_client import Tls, ask
from .._base.text_files import text_of


def ask_api(path: str, directory: str = "/etc/kubernetes") -> tuple[int, str]:
    """Return the status and the body with which this host's API server answers. Raises OSError."""
    server = re.search(r"server: (https://\S+)", text_of(f"{directory}/admin.conf"))
    if not server:
        raise FileNotFoundError(f"{directory}/admin.conf")
    tls = Tls(f"{directory}/pki/ca.crt", f"{directory}/pki/admin.crt", f"{directory}/pki/admin.key")
    # Any recent answer will do, so the server need not ask etcd.
    return ask(f"{server[1]}{path}?resourceVersion=0", 5, tls)


def from_api(path: str) -> dict[str, Any]:
    """Return an answer of this host's API server, empty if there is no such thing."""
    status, body = ask_api(path)
    if status not in (200, 404):
        raise PlainkubeError(f"the API server answers {status}: {shortened(body)}")
    return dict(json.loads(body)) if status == 200 else {}
