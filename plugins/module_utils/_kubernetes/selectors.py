# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Label selectors."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def selects(selector: Mapping[str, Any] | None, labels: Mapping[str, str]) -> bool:
    """Return whether a selector matches these labels, as in policy/v1: none matches nothing, an empty one
    everything."""
    if selector is None:
        return False
    if not (selector.get("matchLabels") or {}).items() <= labels.items():
        return False
    return all(_meets(entry, labels) for entry in selector.get("matchExpressions") or ())


def _meets(entry: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    value = labels.get(entry["key"])
    if entry["operator"] == "Exists":
        return value is not None
    if entry["operator"] == "DoesNotExist":
        return value is None
    return bool((value in entry["values"]) == (entry["operator"] == "In"))
