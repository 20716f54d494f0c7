# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Alertmanager's configuration, and the heartbeat by which an outside service notices that monitoring is dead."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .alerts import inhibitions

# The name of the alert, of its group and of its receiver.
HEARTBEAT = "PlainkubeHeartbeat"
# It fires for as long as Prometheus stores samples and evaluates rules.
HEARTBEAT_GROUP = {"name": HEARTBEAT, "rules": [{"alert": HEARTBEAT, "expr": "group by (cluster) (up)"}]}
# It also exists without a URL, so that nobody gets the last beats after the URL was removed.
HEARTBEAT_ROUTE = {
    "receiver": HEARTBEAT,
    "matchers": [f'alertname="{HEARTBEAT}"'],
    "group_wait": "0s",
    "group_interval": "1m",
    "repeat_interval": "50s",
}


def settings(receivers: Sequence[Mapping[str, Any]], routes: Sequence[Any], url: str, proxy: str) -> dict[str, Any]:
    """Return the configuration. url: of the heartbeat. proxy: for this URL. Both may be empty."""
    receivers = receivers or [{"name": "nobody"}]
    webhook = {"url": url, "send_resolved": False, "http_config": {"proxy_url": proxy} if proxy else {}}
    return {
        "route": {
            "receiver": receivers[0]["name"],
            "group_by": ["cluster", "alertname"],
            "group_wait": "30s",
            "group_interval": "2m",
            "repeat_interval": "4h",
            "routes": [
                HEARTBEAT_ROUTE,
                *(routes or ({"receiver": one["name"], "continue": True} for one in receivers)),
            ],
        },
        "receivers": [*receivers, {"name": HEARTBEAT, "webhook_configs": [webhook] if url else []}],
        "inhibit_rules": inhibitions(),
    }
