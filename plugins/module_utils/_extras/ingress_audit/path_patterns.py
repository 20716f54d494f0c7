# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Regular expressions in Ingress paths: what they match, whether Traefik accepts them, and whether they are safe to
run.

Tenants write them, so none that could run forever is executed.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import lru_cache
from typing import Generic, TypeVar

# Features of NGINX' regular expressions that Go's, which Traefik uses, lack.
NOT_IN_GO = (
    (re.compile(r"\(\?<?[=!]"), "a lookahead or lookbehind"),
    (re.compile(r"(?<!\\)(?:\\\\)*\\[1-9k]"), "a backreference"),
    (re.compile(r"\(\?>"), "an atomic group"),
    (re.compile(r"[*+?}]\+"), "a possessive quantifier"),
)
# In how many ways an expression may be laid over a path that it is tried on. To fail, it tries all of them.
MOST_WAYS = 1_000_000
LONGEST = 500
DEEPEST = 20
QUANTIFIER = re.compile(r"(?:[*+?]|\{\d+(?:,\d*)?\})[?+]?")
# Something that matches one character: an escape, a class, or a plain character.
ATOM = re.compile(r"\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|[^()|*+?{[]|\{(?!\d)", flags=re.DOTALL)
GROUP = re.compile(r"\((?:\?(?::|P?<\w+>|[a-z]*:))?")
# The example for each character class.
CLASSES = {"d": "1", "w": "a", "s": " ", "S": "a", "D": "a", "W": "-", "b": "", "B": "", "A": "", "z": "", "Z": ""}
# Plain characters at the beginning of an expression, except for one that a quantifier makes optional.
PLAIN_START = re.compile(r"(?:[A-Za-z0-9/_-](?![*?{]))*")

Item = TypeVar("Item")


class TooCostlyError(ValueError):
    """An expression that is too expensive to try."""


def not_in_go(pattern: str) -> str:
    """Return what Go cannot compile in an expression, as text, empty if it can compile all of it."""
    return next((words for found, words in NOT_IN_GO if found.search(pattern)), "")


@lru_cache(maxsize=4096)
def _compiled(pattern: str) -> tuple[re.Pattern[str], _Part]:
    """Return an expression as both controllers apply it to a path. Raises TooCostlyError."""
    try:
        if len(pattern) > LONGEST:
            raise TooCostlyError(pattern)
        return re.compile(f"^{pattern}", flags=re.IGNORECASE | re.ASCII), _read(pattern)
    except (re.error, OverflowError, RecursionError):
        raise TooCostlyError(pattern) from None


def compiled(pattern: str, path: str) -> re.Pattern[str]:
    """Return an expression to search in a path. Raises TooCostlyError if it is too expensive to try."""
    expression, part = _compiled(pattern)
    # Only the first of several alternatives is bound to the beginning of the path.
    places = len(path) + 1 if "|" in pattern else 1
    if places * part.choices * math.comb(len(path) + part.repeats, part.repeats) > MOST_WAYS:
        raise TooCostlyError(pattern)
    return expression


def start_of(pattern: str) -> str:
    """Return a text with which every path begins that an expression matches."""
    depth = 0
    for sign in re.findall(f"{ATOM.pattern}|[()|]", pattern, flags=re.DOTALL):
        depth += {"(": 1, ")": -1}.get(sign, 0)
        if sign == "|" and depth <= 0:
            return ""
    start = PLAIN_START.match(pattern)
    return start[0] if start else ""


class ByStart(Generic[Item]):
    """Paths or expressions by their plain beginning, so that a request is not tried on all those of a host."""

    def __init__(self, items: Iterable[tuple[str, Item]]) -> None:
        self._items: dict[str, list[tuple[int, Item]]] = {}
        for number, (start, item) in enumerate(items):
            self._items.setdefault(start.lower(), []).append((number, item))
        self._lengths = set(map(len, self._items))

    def __bool__(self) -> bool:
        return bool(self._items)

    def candidates(self, path: str) -> list[Item]:
        """Return the items with whose beginning a path begins, in any case, in their order."""
        starts = {path.lower()[:length] for length in self._lengths}
        return [item for _number, item in sorted(entry for start in starts for entry in self._items.get(start, ()))]


def examples(pattern: str) -> Iterator[str]:
    """Yield paths that an expression matches, and similar ones that it may match."""
    try:
        found = _read(pattern)
    except TooCostlyError:
        return
    for path in dict.fromkeys((found.shortest, found.longer)):
        whole = path if path.startswith("/") else f"/{path}"
        yield from (whole, whole.rstrip("/") or "/", f"{whole.rstrip('/')}/", f"{whole}x", f"{whole.rstrip('/')}/x")


class _Reader:
    """A position in an expression."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.position = 0

    def take(self, wanted: re.Pattern[str]) -> str:
        """Return the text at the position if it matches, and move behind it."""
        match = wanted.match(self.text, self.position)
        if not match:
            return ""
        self.position = match.end()
        return match[0]

    def sees(self, character: str) -> bool:
        return self.text.startswith(character, self.position)


@dataclass
class _Part:
    """Examples for a part of an expression: the shortest, and one with all optional elements."""

    shortest: str = ""
    longer: str = ""
    # How many unlimited repetitions it has, and between how many texts it can choose besides them.
    repeats: int = 0
    choices: int = 1

    def add(self, other: _Part) -> None:
        self.shortest += other.shortest
        self.longer += other.longer
        self.repeats += other.repeats
        self.choices *= other.choices


def _read(pattern: str) -> _Part:
    """Return the examples for an expression. Raises TooCostlyError if it is invalid or too expensive to try."""
    reader = _Reader(pattern)
    found = _alternatives(reader, 0)
    if reader.position < len(pattern):
        raise TooCostlyError(pattern)
    return found


def _alternatives(reader: _Reader, depth: int) -> _Part:
    """Return the part from the position to the end of the group."""
    branches = [_Part()]
    while reader.position < len(reader.text) and not reader.sees(")"):
        if reader.sees("|"):
            reader.position += 1
            branches.append(_Part())
        else:
            branches[-1].add(_quantified(reader, depth))
    shortest = min((branch.shortest for branch in branches), key=len)
    longer = next((branch.longer for branch in branches if branch.longer), "")
    return _Part(
        shortest, longer, sum(branch.repeats for branch in branches), sum(branch.choices for branch in branches)
    )


def _quantified(reader: _Reader, depth: int) -> _Part:
    """Return a group or character with its quantifier.

    Raises TooCostlyError for a repeated group that matches more than one text: (a+)+ takes forever to fail.
    """
    if reader.sees("("):
        if not reader.take(GROUP) or depth > DEEPEST:
            raise TooCostlyError(reader.text)
        part = _alternatives(reader, depth + 1)
        if not reader.sees(")"):
            raise TooCostlyError(reader.text)
        reader.position += 1
    else:
        example = _example_of(reader.take(ATOM), reader.text)
        part = _Part(example, example)
    quantifier = reader.take(QUANTIFIER)
    if not quantifier:
        return part
    if quantifier[0] == "?":
        return _Part("", part.longer, part.repeats, part.choices + 1)
    if part.repeats or part.choices > 1:
        raise TooCostlyError(reader.text)
    least = {"*": 0, "+": 1}.get(quantifier[0])
    if least is None:
        least = int(quantifier[1:].split(",")[0].rstrip("}?+"))
    if least > LONGEST:
        raise TooCostlyError(reader.text)
    return _Part(part.shortest * least, part.longer * max(least, 1), 1)


def _example_of(atom: str, pattern: str) -> str:
    """Return a character that an escape, a class or a plain character matches."""
    if not atom:
        raise TooCostlyError(pattern)
    if atom.startswith("\\"):
        return CLASSES.get(atom[1], atom[1])
    if atom.startswith("[^"):
        return next((character for character in "xa1-" if character not in atom), "")
    if atom.startswith("["):
        return _example_of(atom[1:3] if atom[1] == "\\" else atom[1], pattern)
    return {".": "x", "^": "", "$": ""}.get(atom, atom)
