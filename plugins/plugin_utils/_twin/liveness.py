# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the cluster of which a twin is a copy still runs, as far as its API and its backups show."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple

from ...module_utils._base.plain_text import duration
from ...module_utils._kubernetes.api import Object, title
from .record import Record

# Backups are taken every hour, begin up to ten minutes late, and need some time.
BACKUP_SECONDS = 90 * 60


class Finding(NamedTuple):
    """What was seen, and whether the other cluster may be running."""

    words: str
    may_run: bool


def api_among(things: Iterable[Object]) -> tuple[str, str]:
    """Return the URLs of a cluster's API servers, separated by spaces, and the certificates of their CA."""
    named = {title(thing): thing for thing in things}
    servers = named.get("EndpointSlice default/kubernetes", {})
    urls = [
        f"https://{f'[{address}]' if ':' in address else address}:{port['port']}"
        for endpoint in servers.get("endpoints") or ()
        for address in endpoint["addresses"]
        for port in servers.get("ports") or ()
    ]
    ca = named.get("ConfigMap kube-system/kube-root-ca.crt", {}).get("data", {}).get("ca.crt", "")
    return (" ".join(sorted(urls)), ca) if urls and ca else ("", "")


def of_backups(known: Record, newest: str, unreadable: str, now: datetime) -> Finding:
    """Judge a cluster whose API is silent. newest: the time of its last backup. unreadable: why none is known.

    Silence only counts if the API has answered until about the last backup. Otherwise, a firewall may be the cause.
    """
    taken = datetime.fromisoformat(newest or known.time)
    age = (now - taken).total_seconds()
    if not known.servers:
        api = f"The twin does not know where the API of {known.of} is"
    elif not known.answered:
        api = f"The API of {known.of} has never answered the twin at {known.servers}"
    else:
        api = f"The API of {known.of} no longer answers at {known.servers}"
    has_ended = (
        bool(known.answered) and (taken - datetime.fromisoformat(known.answered)).total_seconds() < BACKUP_SECONDS
    )
    if unreadable:
        return Finding(f"{api}, and its backups cannot be read: {unreadable.rstrip('.')}.", not has_ended)
    if has_ended or age > BACKUP_SECONDS:
        return Finding(f"{api}, and its last backup is {duration(max(age, 0))} old.", False)
    return Finding(f"{api}, but its backups have gone on: the last one is {duration(max(age, 0))} old.", True)
