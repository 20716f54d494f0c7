# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ConfigMap of F5's NGINX Ingress Controller. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

# A line that sets one thing. NGINX refuses a second one, or sends the header twice.
SETTING = re.compile(r"(proxy_set_header \S+|\w+) [^{};]+;")


def config(own: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, str]:
    """Return the role's entries with those of the user, whose snippets are added to the role's."""
    merged = {key: str(value) for key, value in {**own, **given}.items()}
    for key in own.keys() & given.keys():
        if key.endswith("-snippets"):
            added = str(given[key] or "")
            merged[key] = "\n".join([*(line for line in own[key].splitlines() if not _is_set(line, added)), added])
    return merged


def _is_set(line: str, snippet: str) -> bool:
    """Return whether a snippet sets the same thing as this line."""
    setting = SETTING.fullmatch(line)
    name = r"\s+".join(setting[1].split()) if setting else ""
    return bool(name and re.search(rf"(?im)^([^#\n]*;)?\s*{name}\s", snippet))
