# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding numbers in an inventory's files that were meant as text: YAML reads 010 as 8, and 12:30 as 750.

Ansible passes on only the number, so its spelling has to come from the files. Those of AWX's own inventories, and
values on the command line, cannot be found.
"""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

import yaml

# What YAML reads as a number but does not print in the same way. 1_000_000 is meant as a number.
CHANGED = r"(?![1-9][0-9]{0,2}(?:_[0-9]{3})+\b)(?:0[0-7_]+|0x[0-9a-fA-F]+|0b[01]+|\+[0-9]+|[1-9][0-9]*(?:[_:][0-9]+)+)"
# It follows a key or the mark of a list, and ends the value.
VALUE = re.compile(rf"""(?:([\w-]+)["']?:\s+|^\s*-\s+|[\[,]\s*)({CHANGED})(?=\s*(?:[,\]}}]|$))""")
# A larger number that is equal to one in a file is no coincidence, even under another key.
LARGEST_FILE_MODE = 0o7777
# Keys and values that are usual for numbers: the modes of files, and sets of bits.
MEANT_AS_NUMBER = re.compile(r"(?i)\S*(mode|mask|perm)\S* 0[0-7]+|\S* (0[xb]\w{1,8}|\+[0-9]{1,4})")
SUFFIXES = ("", ".yml", ".yaml")


def variable_files(sources: Iterable[str], directories: Iterable[Path]) -> list[Path]:
    """Return the YAML files of inventory sources, and of group_vars and host_vars beside them or in directories."""
    paths = [Path(source) for source in sources]
    beside = [*directories, *(path.parent for path in paths if path.is_file())]
    paths += [directory / name for directory in beside for name in ("group_vars", "host_vars")]
    found = {file for path in paths for file in (path.rglob("*") if path.is_dir() else [path])}
    return sorted(file for file in found if file.suffix in SUFFIXES and file.is_file())


class Spellings:
    """Reads the files when it is first asked: most inventories have no number in the place of text."""

    def __init__(self, files: Callable[[], Iterable[tuple[Path, str]]]) -> None:
        """files: returns the path and text of each file."""
        self.files = files

    @functools.cached_property
    def _numbers(self) -> list[tuple[str, str, int, str]]:
        return [found for path, text in self.files() for found in _changed_numbers(path, text)]

    def place(self, path: str, number: int, may_be_number: bool) -> str | None:
        """Return the file and line that spell a number in another way. path: of its input, such as a[0].b."""
        for key, spelled, value, place in self._numbers:
            if may_be_number and MEANT_AS_NUMBER.fullmatch(f"{key} {spelled}"):
                continue
            same_key = path.rpartition(".")[2].partition("[")[0] == key if key else path.endswith("]")
            if value == number and (same_key or number > LARGEST_FILE_MODE):
                return place
        return None


def _changed_numbers(path: Path, text: str) -> Iterator[tuple[str, str, int, str]]:
    """Yield the key, the spelling, the value and the place of each such number. Items of lists have no key."""
    for number, line in enumerate(text.splitlines(), start=1):
        for key, spelled in VALUE.findall(re.sub(r"(^|\s)#.*", "", line)):
            with contextlib.suppress(ValueError):
                if isinstance(value := yaml.safe_load(spelled), int):
                    yield key, spelled, value, f"{path}, line {number}"
