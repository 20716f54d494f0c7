# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes permissions away from files. It never adds any, and never follows a link."""

from __future__ import annotations

import contextlib
import glob
import os
import stat
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from .._base.text_files import text_of

PEOPLE = range(1000, 60000)
PERMISSIONS = 0o7777


def homes(passwd: str) -> list[str]:
    """Return the home directories of people, from the text of /etc/passwd. Those that others own may be shared."""
    found = []
    for fields in (line.split(":") for line in passwd.splitlines()):
        if len(fields) == 7 and fields[2].isdecimal() and int(fields[2]) in PEOPLE:
            with contextlib.suppress(OSError):
                if not fields[6].endswith(("/nologin", "/false")) and Path(fields[5]).stat().st_uid == int(fields[2]):
                    found.append(fields[5].rstrip("/"))
    return found


def too_open(entries: Sequence[Mapping[str, Any]], passwd: str = "/etc/passwd") -> dict[str, tuple[int, int]]:
    """Return the present and the wanted mode of each path that allows more than the entries of the controls do."""
    found: dict[str, tuple[int, int]] = {}
    people = homes(text_of(passwd))
    for entry in entries:
        for path, mode in _matches(entry, people):
            wanted = found.get(path, (mode, mode))[1] & int(entry["at_most"], 8)
            if wanted != mode:
                found[path] = (mode, wanted)
    return found


def _matches(entry: Mapping[str, Any], people: Sequence[str]) -> Iterator[tuple[str, int]]:
    for given in entry["paths"]:
        is_kind = stat.S_ISDIR if given.endswith("/") else stat.S_ISREG
        patterns = [glob.escape(home) + given[1:] for home in people] if given.startswith("~") else [given]
        for path in sorted(path for pattern in patterns for path in glob.glob(pattern.rstrip("/"))):  # noqa: PTH207
            # Logs come and go.
            with contextlib.suppress(FileNotFoundError, PermissionError):
                mode = os.lstat(path).st_mode
                if is_kind(mode) and not any(fnmatchcase(path, other) for other in entry.get("except", ())):
                    yield path, mode & PERMISSIONS


def restrict(modes: Mapping[str, Sequence[int]]) -> list[str]:
    """Apply the result of too_open(). Return a line for each path that cannot be changed."""
    failures = []
    for path, (_before, wanted) in modes.items():
        try:
            # The owner of a home directory may have put a link there in the meantime.
            descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            try:
                os.fchmod(descriptor, os.fstat(descriptor).st_mode & wanted)
            finally:
                os.close(descriptor)
        except FileNotFoundError:
            continue
        except OSError as error:
            failures.append(f"{path} keeps its mode: {error.strerror}")
    return failures
