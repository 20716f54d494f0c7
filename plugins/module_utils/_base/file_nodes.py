# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The values of a user's file with their lines, its faults, and the limits. See user_files."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Union

from .errors import PlainkubeError

# docs/files.md states these. They lie above the saved pods of the largest cluster in docs/sizing.md.
MAX_BYTES = 512 << 20
MAX_VALUES = 12_000_000
# For all that aliases stand for, so that a small file cannot fill the memory.
MAX_ALIASED_BYTES = 32 << 20
MAX_ALIASED_VALUES = 1_000_000
MAX_DEPTH = 100

FAULTS_SHOWN = 20

Key = Union[str, int]


@dataclass(frozen=True)
class FileFault:
    """A fault in a file, as a message for its author."""

    path: str
    problem: str
    remedy: str = ""
    line: int = 0

    def __str__(self) -> str:
        parts = (f"line {self.line}" if self.line else "", self.path, self.problem)
        return f"{': '.join(part for part in parts if part)}. {self.remedy}".rstrip()


class FileError(PlainkubeError):
    """A user's file cannot be used. The message has a line for each fault."""

    def __init__(self, source: str, *faults: FileFault) -> None:
        super().__init__("\n".join(f"{source}: {fault}" for fault in faults))
        self.source, self.faults = source, faults


def joined(path: str, name: Any) -> str:
    """Return the path of a key. Names with dots or slashes are put in brackets."""
    text = str(name)
    if re.fullmatch(r"[A-Za-z0-9_-]+", text):
        return f"{path}.{text}" if path else text
    return f"{path}[{text}]"


def path_of(parts: Iterable[Any]) -> str:
    """Return the path that consists of these keys and indexes, such as spec.ports[0].name."""
    path = ""
    for part in parts:
        path = f"{path}[{part}]" if isinstance(part, int) else joined(path, part)
    return path


class Node:
    """A value and its line, which in a mapping is that of its key. Lists and mappings contain nodes."""

    __slots__ = ("line", "value")

    def __init__(self, value: Any, line: int) -> None:
        self.value, self.line = value, line

    def child(self, key: Key) -> Node | None:
        """Return the node of a key or index, None if there is none."""
        if isinstance(self.value, dict):
            return self.value.get(key)
        inside = isinstance(self.value, list) and isinstance(key, int) and 0 <= key < len(self.value)
        return self.value[key] if inside else None

    def plain(self) -> Any:
        """Return the value as new, plain data."""
        if isinstance(self.value, dict):
            return {key: node.plain() for key, node in self.value.items()}
        return [node.plain() for node in self.value] if isinstance(self.value, list) else self.value
