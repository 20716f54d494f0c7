# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removing the units and files with which an earlier release ran a component, once their successors are healthy."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from .._base.text_files import is_ours
from .._host import files_io, units_io


def retire(items: list[dict[str, Any]]) -> None:
    """Stop and remove the entries under `replaces` of a record. Raises UnitError.

    The header of `path` proves that an entry is ours, so that file goes last: the next run finishes a killed one.
    """
    for item in items:
        if not is_ours(Path(item["path"])):
            continue
        if units_io.show([item["unit"]])[item["unit"]].load != "not-found":
            units_io.systemctl("disable", [item["unit"]])
            units_io.systemctl("stop", [item["unit"]])
        for path in map(Path, [*item.get("also", ()), item["path"]]):
            if path.is_dir() or is_ours(path):
                files_io.remove(str(path))
        units_io.daemon_reload()
