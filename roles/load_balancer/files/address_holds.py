# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which namespace has had which address of the pool. Nothing here does any I/O.

Clients and DNS records still lead to an address after its Service is gone. So a ConfigMap, which tenants cannot write,
has an entry for each address: its namespace, followed by the time at which it became free, once it has.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta

# It is installed next to this file.
from service_addresses import TIME_FORMAT


def updated(entries: Mapping[str, str], in_use: Mapping[str, str], now: str, hours: int) -> dict[str, str]:
    """Return the entries as they should be now. in_use: the namespace of each address that a Service has or gets."""
    ended = (datetime.fromisoformat(now.rstrip("Z")) - timedelta(hours=hours)).strftime(TIME_FORMAT)
    free = {address: entry if " " in entry else f"{entry} {now}" for address, entry in entries.items()}
    return {**{address: entry for address, entry in free.items() if entry.partition(" ")[2] > ended}, **in_use}


def namespaces(entries: Mapping[str, str]) -> dict[str, str]:
    """Return the only namespace that may get each address."""
    return {address: entry.partition(" ")[0] for address, entry in entries.items()}
