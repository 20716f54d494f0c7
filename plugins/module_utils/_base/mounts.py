# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding mount points, and disks that should be mounted and are not."""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

from .text_files import text_of

MOUNTINFO = "/proc/self/mountinfo"


class Mount(NamedTuple):
    """A mount. root: the directory of the file system that it shows. options: those of the file system."""

    device: str
    root: str
    point: str
    kind: str
    options: list[str]


def mounts_in(mountinfo: str) -> list[Mount]:
    """Return the mounts in the content of /proc/self/mountinfo."""
    rows = [line.split(" ") for line in mountinfo.split("\n") if line]
    return [Mount(row[2], _plain(row[3]), _plain(row[4]), row[-3], row[-1].split(",")) for row in rows]


def mount_of(path: str, mounts: list[Mount]) -> Mount:
    """Return the mount that a path is on."""
    resolved = Path(path).resolve()
    return max((one for one in reversed(mounts) if resolved.is_relative_to(one.point)), key=lambda one: len(one.point))


def _plain(field: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), field)


def is_mount_point(path: Path) -> bool:
    """Return whether a resolved path is a mount point. Path.is_mount() misses bind mounts within a file system."""
    rows = map(str.split, text_of("/proc/self/mountinfo").splitlines())
    return path.is_mount() or any(len(fields) > 4 and _plain(fields[4]) == str(path) for fields in rows)


def missing_mount(path: str, fstab: str, mounts: str) -> str:
    """Return the mount point that a path needs and that is not mounted, empty if there is none.

    fstab, mounts: contents of /etc/fstab and /proc/self/mountinfo.
    """
    mounted = {fields[4] for fields in map(str.split, mounts.splitlines()) if len(fields) > 4}
    rows = [fields for fields in map(str.split, fstab.splitlines()) if len(fields) > 1 and fields[0][:1] != "#"]
    wanted = [fields[1].rstrip("/") or "/" for fields in rows]
    for target in sorted(wanted, key=len):
        plain = _plain(target)
        if target not in mounted and f"{path}/".startswith(plain.rstrip("/") + "/") and plain.startswith("/"):
            return plain
    return ""
