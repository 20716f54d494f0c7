# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The code of earlier releases, and the environment in which it ran. This needs a full clone."""

from __future__ import annotations

import fcntl
import subprocess
from pathlib import Path

from plainkube_lab.system import cache_folder

CHECKOUT = Path(__file__).resolve().parents[2]
# Release 1.2.0, the last one that used the distribution's Python. The earlier ones also run with its packages.
ON_SYSTEM_PYTHON = "8ea95add"


def checkout_of(release: str, folder: Path) -> Path:
    """Write the files of a commit to a folder, and return the folder."""
    archive = subprocess.run(["git", "archive", release], cwd=CHECKOUT, stdout=subprocess.PIPE, check=True)
    subprocess.run(["tar", "--extract"], input=archive.stdout, cwd=folder, check=True)
    return folder


def released_program(name: str) -> Path:
    """Return a program of the virtual environment that release 1.2.0 creates for itself. It is kept in the cache."""
    folder = cache_folder() / "releases" / ON_SYSTEM_PYTHON
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        # The release copies this file last.
        if not (folder / ".venv/constraints.txt").exists():
            tool = checkout_of(ON_SYSTEM_PYTHON, folder) / "tools/cluster"
            subprocess.run(["/usr/bin/python3", tool, "environment"], check=True)
    return folder / ".venv/bin" / name
