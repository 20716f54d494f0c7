# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the readers of YAML and JSON share: values with their lines, faults, and limits. See user_files."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Union

from .errors import PlainkubeError, shortened

# docs/files.md states these. They count an alias as what it stands for.
MAX_BYTES = 32 << 20
MAX_VALUES = 1_000_000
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


class BadSyntaxError(FileError):
    """A file is not in the language of this reader."""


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


class Reader:
    """Where a reader is in a text, and how much it has read."""

    def __init__(self, text: str, source: str, names: bool) -> None:
        self.text, self.source, self.names = text, source, names
        self.path: list[Key] = []
        self.values = 0
        self.duplicates: list[FileFault] = []

    def fault(self, line: int, problem: str, remedy: str = "") -> FileFault:
        """Return a fault at the present path."""
        return FileFault(shortened(path_of(self.path), 200), problem, remedy, line)

    def error(self, line: int, problem: str, remedy: str = "") -> FileError:
        """Return the error for a fault at the present path."""
        return FileError(self.source, self.fault(line, problem, remedy))

    def count(self, line: int, values: int = 1, depth: int = 0) -> None:
        """Count values that reach this far below the present path. Raises FileError beyond the limits."""
        self.values += values
        if self.values > MAX_VALUES:
            problem = f"the file has more than {MAX_VALUES:,} values, with its aliases expanded"
            raise self.error(line, problem, "Split it, or use fewer aliases.")
        if len(self.path) + depth > MAX_DEPTH:
            del self.path[5:]
            raise self.error(line, f"nested more than {MAX_DEPTH} levels deep", "Check that it is the right file.")

    def put(self, mapping: dict[str, Node], key: str, node: Node) -> None:
        """Add the key at the present path to a mapping, and note it if it is a duplicate."""
        first = mapping.setdefault(key, node)
        if first is node or len(self.duplicates) >= FAULTS_SHOWN:
            return
        # Helm charts often repeat a label with the same value, which loses nothing.
        if not self.names and isinstance(node.value, str) and node.value == first.value:
            return
        remedy = "Merge the two, or rename one: one of them would be ignored."
        if len(self.path) == 1 and key in ("apiVersion", "kind", "metadata"):
            remedy = "If another object begins here, put a line with --- before it."
        self.duplicates.append(self.fault(node.line, f"duplicate key (first in line {first.line})", remedy))

    def require_unique_keys(self) -> None:
        """Raise FileError if there were duplicate keys."""
        if self.duplicates:
            raise FileError(self.source, *sorted(self.duplicates, key=lambda fault: fault.line))
