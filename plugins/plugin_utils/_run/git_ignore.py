# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeping the keys that a run writes on the controller out of Git. Call these before the key is written."""

from __future__ import annotations

import os
import re
from pathlib import Path

from ...module_utils._base import commands
from ...module_utils._base.atomic_files import TEMPORARY_SUFFIX
from ...module_utils._base.errors import PlainkubeError

NAME = ".gitignore"
EVERYTHING = "*"
NOTE = "# Added by plainkube.cluster: this is secret."


def is_ignored(folder: Path, pattern: str = EVERYTHING) -> bool:
    """Return whether a folder's own .gitignore has the pattern. Exceptions that follow it are the user's choice."""
    return not {os.fsencode(pattern), EVERYTHING.encode()}.isdisjoint(_content(folder).splitlines())


def ignore(folder: Path, pattern: str = EVERYTHING) -> None:
    """Add a pattern to a folder's .gitignore, even if it is in no work tree yet. Raises PlainkubeError."""
    # No key can be added to a folder that is read-only.
    if is_ignored(folder, pattern) or not os.access(folder, os.W_OK):
        return
    gap = "\n" if _content(folder)[-1:] not in (b"", b"\n") else ""
    try:
        # Git does not follow a link either.
        with open(folder / NAME, "ab", opener=lambda path, flags: os.open(path, flags | os.O_NOFOLLOW, 0o600)) as file:
            file.write(os.fsencode(f"{gap}{NOTE}\n{pattern}\n"))
    except OSError as error:
        raise PlainkubeError(
            f"Cannot add {pattern} to {folder / NAME} on the controller, so Git could commit a secret: "
            f"{error.strerror}. Make it a regular file that you can write, or choose another folder."
        ) from None


def ignore_file(path: Path) -> None:
    """Make Git ignore a file in a folder of the user's, if that is in a work tree. Raises PlainkubeError."""
    if _is_in_work_tree(path.parent):
        name = re.sub(r"[\\*?\[ ]", r"\\\g<0>", path.name).replace("\n", "?")
        ignore(path.parent, f"/{name}")
        # A killed run leaves this one.
        ignore(path.parent, f"*{TEMPORARY_SUFFIX}")


def tracked(folder: Path, *names: str) -> list[str]:
    """Return the files below these names that Git already has. No .gitignore applies to them."""
    try:
        if _is_in_work_tree(folder):
            return commands.run(["git", "-C", str(folder), "ls-files", "--", *names], 60).stdout.splitlines()
    except commands.CannotRun:
        pass
    return []


def _is_in_work_tree(folder: Path) -> bool:
    return any(os.path.lexists(place / ".git") for place in (folder.resolve(), *folder.resolve().parents))


def _content(folder: Path) -> bytes:
    try:
        return b"" if (folder / NAME).is_symlink() else (folder / NAME).read_bytes()
    except OSError:
        return b""
