# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Silences in the Alertmanager of this host. Each ends by itself, so a killed run hides nothing for long."""

from __future__ import annotations

import json
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from typing import Any

from .._base.errors import PlainkubeError, shortened
from .._base.http_client import ask

AUTHOR = "plainkube.cluster"
REQUEST_SECONDS = 10


def silence(url: str, labels: Mapping[str, str], seconds: int, reason: str = "") -> None:
    """Let our silence for these labels end after some seconds. With a reason, create it. Raises PlainkubeError."""
    now = datetime.now(timezone.utc)
    ours = [
        found
        for found in _ask(url)
        if (found["createdBy"], found["status"]["state"]) == (AUTHOR, "active")
        and {matcher["name"]: matcher["value"] for matcher in found["matchers"]} == labels
    ]
    if reason and not ours:
        matchers = [{"name": name, "value": value, "isRegex": False} for name, value in labels.items()]
        ours = [{"matchers": matchers, "createdBy": AUTHOR, "comment": reason, "startsAt": now.isoformat()}]
    for one in ours:
        _ask(url, json.dumps({**one, "endsAt": (now + timedelta(seconds=seconds)).isoformat()}))


def _ask(url: str, body: str | None = None) -> Any:
    try:
        status, answer = ask(f"{url}/api/v2/silences", REQUEST_SECONDS, body=body)
        if status == 200:
            return json.loads(answer)
    except (OSError, ValueError) as error:
        raise PlainkubeError(f"Alertmanager does not answer: {error}") from None
    raise PlainkubeError(f"Alertmanager answers {status}: {shortened(answer)}")
