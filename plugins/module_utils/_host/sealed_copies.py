# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Encrypted copies of the controller's state directory on a host."""

from __future__ import annotations

import fcntl
import os
import shutil
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError

SUFFIX = ".vault"


def copies(directory: Path) -> list[Path]:
    """Return all copies, newest first."""
    return sorted(directory.glob(f"[0-9]*{SUFFIX}"), reverse=True)


def keep(directory: Path, name: str, text: str, former: int) -> None:
    """Add a copy, and keep this number of former ones. Raises PlainkubeError if another copy is as new or newer."""
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        others = [path for path in copies(directory) if path.stem != name]
        if others and others[0].stem.partition("-")[0] >= name.partition("-")[0]:
            raise PlainkubeError(
                f"{others[0]} is newer than the state of this run: another run has changed the state of the cluster. "
                "Wait until it has ended, then run again."
            )
        write_atomically(str(directory / (name + SUFFIX)), text.encode(), 0o600)
        for path in others[former:]:
            path.unlink()
    finally:
        os.close(descriptor)


def set_aside(directory: Path) -> None:
    """Rename all copies, whose passphrase is lost, so that they no longer count."""
    for path in copies(directory):
        path.rename(path.with_name(f"former-{path.name}"))


def newest(folder: str) -> dict[str, Any]:
    """Return the name and the text of the newest copy. Without one, the name is empty."""
    found = copies(Path(folder))
    return {"name": found[0].stem, "text": found[0].read_text("utf-8", "replace")} if found else {"name": ""}


def store(folder: str, name: str, text: str, former: int, replace: bool, check_mode: bool) -> bool:
    """Add a copy unless it is there, and return whether it was missing. replace: set the others aside."""
    is_missing = not Path(folder, name + SUFFIX).exists()
    if is_missing and not check_mode:
        if replace:
            set_aside(Path(folder))
        keep(Path(folder), name, text, former)
    return is_missing


def remove(folder: str, check_mode: bool) -> bool:
    """Remove all copies, and return whether their directory was there."""
    exists = Path(folder).exists()
    if exists and not check_mode:
        shutil.rmtree(folder)
    return exists
