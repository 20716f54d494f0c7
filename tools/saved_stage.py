# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab of the life test between its stages. Its saved copy has the label of the stage that has passed on it."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "extensions/lab"))
from plainkube_lab import cli, saved

INVENTORY = Path(__file__).resolve().parents[1] / "tests/faults/inventories/faults-life"


def label() -> str | None:
    """Return the label of the copy, if there is one."""
    return saved.label(cli.read_inventory(INVENTORY))


def save(text: str) -> None:
    """Replace the copy with the running lab."""
    cli.save(cli.read_inventory(INVENTORY), text)


def restore() -> None:
    """Replace the lab with the copy."""
    cli.restore(cli.read_inventory(INVENTORY))


def discard() -> None:
    """Remove the copy."""
    saved.discard(cli.read_inventory(INVENTORY))


def destroy() -> None:
    """Remove the lab, and keep the copy."""
    cli.destroy(cli.read_inventory(INVENTORY), images=False)
