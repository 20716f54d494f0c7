# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Results that all workers of a run need, and only one of them computes."""

from __future__ import annotations

import fcntl
from collections.abc import Callable
from pathlib import Path


def made_once(path: Path, make: Callable[[], bytes]) -> bytes:
    """Return the content of a file that the first process makes, while the others wait for it.

    The file is complete as soon as it exists. Until then, it has the suffix .new.
    """
    if not path.exists():
        temporary = path.with_suffix(".new")
        with temporary.open("ab") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not path.exists():
                temporary.write_bytes(make())
                temporary.replace(path)
    return path.read_bytes()
