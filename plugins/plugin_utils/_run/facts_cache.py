# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cache for the facts about a host, shared by all workers of a run. Changes invalidate it."""

from __future__ import annotations

import contextlib
import hashlib
import json
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible import constants as C

from . import shared_files

# Other tasks may change the host, so the cache is only valid for a short time: enough for a play with several roles.
SECONDS = 300


def place_of(name: str) -> Path:
    """Return a file in the directory that belongs to this run, and is removed at its end."""
    return Path(C.DEFAULT_LOCAL_TMP, "facts-" + hashlib.sha256(name.encode()).hexdigest()[:16])


def recall(host: str) -> dict[str, Any] | None:
    """Return the cached facts, or None if there are none or they are too old."""
    with contextlib.suppress(OSError, ValueError):
        place = place_of(host)
        if time.time() - place.stat().st_mtime < SECONDS:
            facts: dict[str, Any] = json.loads(place.read_bytes())
            return facts
    return None


def keep(host: str, facts: dict[str, Any]) -> None:
    """Cache facts."""
    place = place_of(host)
    temporary = place.with_suffix(".new")
    temporary.write_text(json.dumps(facts))
    temporary.replace(place)


def made_once(name: str, make: Callable[[], Any]) -> Any:
    """Return plain data that the first worker of this run makes, while the others wait for it."""
    return json.loads(shared_files.made_once(place_of(f"made once: {name}"), lambda: json.dumps(make()).encode()))


def forget(host: str) -> None:
    """Invalidate the cache of a host."""
    place_of(host).unlink(missing_ok=True)


def forget_if_changed(result: Mapping[str, Any], task_vars: Mapping[str, Any]) -> None:
    """Invalidate the cache if a task has changed the host, or may have done so before it failed."""
    if result.get("changed") or result.get("failed"):
        forget(str(task_vars.get("inventory_hostname", "")))
