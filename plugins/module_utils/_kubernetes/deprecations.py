# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the deprecated APIs that are still in use. Pure functions."""

from __future__ import annotations

import re

DEPRECATED = "apiserver_requested_deprecated_apis{"


def deprecated_requests(metrics: str) -> list[dict[str, str]]:
    """Return the deprecated APIs that clients have requested, from an API server's metrics."""
    found = []
    for line in metrics.splitlines():
        if line.startswith(DEPRECATED):
            labels = dict(re.findall(r'(\w+)="([^"]*)"', line))
            # Without a removal release, there is no hurry.
            if labels.get("removed_release"):
                found.append({key: labels[key] for key in ("group", "version", "resource", "removed_release")})
    return sorted(found, key=lambda entry: (entry["group"], entry["version"], entry["resource"]))
