# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the validation says about local volumes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any


def one_copy(shared: Mapping[str, Any]) -> Iterator[str]:
    """Yield that nothing backs up the volumes."""
    if shared.get("plainkube_storage") is True and not shared.get("plainkube_backup_repository"):
        yield "Local volumes have one copy, and are lost with their node. Set plainkube_backup_repository."
