# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the playbooks that users run."""

from __future__ import annotations

from pathlib import Path


def playbooks(collection: Path) -> list[Path]:
    """Return a collection's playbooks."""
    return sorted(collection.glob("playbooks/*.yml"))


def reading_playbooks(collection: Path) -> list[Path]:
    """Return those whose leading comment says that they change nothing."""
    return [path for path in playbooks(collection) if "\n# Changes: nothing" in path.read_text(encoding="utf-8")]
