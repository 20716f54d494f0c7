# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the kernel says about the processes of a host."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from .text_files import text_of


class Stat(NamedTuple):
    """A process. state: a letter as in ps. started: clock ticks since the boot."""

    pid: int
    name: str
    state: str
    parent: int
    group: int
    started: int


def stat_of(pid: int, proc: str = "/proc") -> Stat | None:
    """Return a process, or None if it does not exist."""
    # The name stands in parentheses, and may contain them too.
    head, _, rest = text_of(f"{proc}/{pid}/stat").rpartition(")")
    if not (fields := rest.split()):
        return None
    return Stat(pid, head.partition("(")[2], fields[0], int(fields[1]), int(fields[2]), int(fields[19]))


def living() -> list[Stat]:
    """Return all processes except for zombies, which have ended and hold no files."""
    found = (stat_of(int(folder.name)) for folder in Path("/proc").glob("[0-9]*"))
    return [one for one in found if one and one.state != "Z"]
