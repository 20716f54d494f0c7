# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys under which modules of earlier releases returned their results. Reading a key cannot cause a warning."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

OLD_KEYS = {
    "artifacts": {"artifacts": "items"},
    "etcd_migrate": {"key_count": "keys"},
    "etcd_snapshot_info": {"entries": "keys"},
}


def with_old_keys(module: str, result: Mapping[str, Any]) -> dict[str, Any]:
    """Return a module's result, with each renamed value under both names."""
    return {**result, **{old: result[new] for new, old in OLD_KEYS[module].items() if new in result}}
