# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the optional components that a host has, and removing those that were turned off."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._artifacts.artifacts import ROOT
from .._base import commands
from .._base.errors import PlainkubeError
from .._base.text_files import is_ours
from .._host import files_io, run_lock, undo, units_io
from .._host.units import OWN_FILES, UnitError
from .messages import Removal, Traces
from .replaced_units import retire

NFT_SECONDS = 30


def find(components: Mapping[str, Traces]) -> dict[str, dict[str, Any]]:
    """Return a states.Presence for each component of which this host has a file with our header. Read-only."""
    found = {}
    for name, traces in components.items():
        if files := [path for path in traces["files"] if is_ours(Path(path))]:
            found[name] = {"files": files, "runs": _runs(traces["units"])}
    return found


def _runs(units: list[str]) -> bool:
    # Nearly always true, and cheaper than asking systemd.
    if any(link for unit in units for link in Path(OWN_FILES).glob(f"*.wants/{unit}")):
        return True
    return any(unit.active not in ("inactive", "failed") for unit in units_io.show(units).values())


def existing(removal: Removal) -> Removal:
    """Return the part of a removal that this host has, without what belongs to somebody else. Read-only."""
    links = map(Path, removal["links"])
    return {
        "components": removal["components"],
        "units": [unit for unit in removal["units"] if is_ours(Path(OWN_FILES, unit))],
        "replaces": [item for item in removal["replaces"] if is_ours(Path(item["path"]))],
        "tables": [name for _family, name in _tables(removal["tables"])],
        "links": [str(link) for link in links if link.is_symlink() and Path(ROOT) in link.readlink().parents],
        "paths": [path for path in removal["paths"] if os.path.lexists(path)],
    }


def remove(removal: Removal, run: str) -> None:
    """Stop and remove what existing() has returned. Raises PlainkubeError.

    Unit files go last: they tell the next run that a killed one has left something.
    """
    with run_lock.holding(run):
        # Otherwise the next boot would bring back the files of an interrupted change.
        for change in undo.unfinished():
            if set(change.split(" and ")) & set(removal["components"]):
                undo.forget(change)
        _stop(removal["units"])
        retire(removal["replaces"])
        for table in _tables(removal["tables"]):
            commands.output(["nft", "delete", "table", *table], PlainkubeError, NFT_SECONDS)
        for path in paths_of(removal):
            _delete(path)
        if removal["units"]:
            units_io.daemon_reload()


def paths_of(removal: Removal) -> list[str]:
    """Return the paths of a removal in the order in which they go."""
    return [*removal["links"], *removal["paths"], *(OWN_FILES + unit for unit in removal["units"])]


def _stop(units: list[str]) -> None:
    for unit in units:
        units_io.systemctl("disable", [unit])
        units_io.systemctl("stop", [unit])
        # systemd lists a failed unit even without its file. It has already forgotten any other.
        with contextlib.suppress(UnitError):
            units_io.systemctl("reset-failed", [unit])


def _delete(path: str) -> None:
    try:
        if os.path.lexists(path):
            files_io.remove(path)
    except OSError as error:
        raise PlainkubeError(f"Cannot remove {path}: {error.strerror}. Remove it, and run this again.") from error


def _tables(names: list[str]) -> list[tuple[str, str]]:
    """Return the family and name of those of these nftables tables that exist."""
    rows = map(str.split, commands.printed_by(["nft", "list", "tables"]).splitlines() if names else ())
    return [(row[1], row[2]) for row in rows if len(row) == 3 and row[2] in names]
