# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Encrypted copies of the controller's state directory on a host."""

from __future__ import annotations

import fcntl
import os
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError

# Arguments of the action plugin and its module.
ARGUMENTS: dict[str, dict[str, Any]] = {
    "state": {"type": "str", "choices": ["opened", "sealed", "absent"], "required": True},
    "state_dir": {"type": "str"},
    "cluster_name": {"type": "str"},
    "folder": {"type": "path", "required": True},
    "known": {"type": "str", "default": ""},
    "replace": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 9},
}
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
