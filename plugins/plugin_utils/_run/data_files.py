# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the collection's data files on the controller. Modules cannot read them on hosts."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ...module_utils._base.own_yaml import load_yaml

DATA = Path(__file__).resolve().parents[2] / "data"


def document(name: str) -> dict[str, Any]:
    """Return the content of a data file."""
    content: dict[str, Any] = load_yaml((DATA / name).read_bytes())
    return content
