# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads JSON values that follow each other, with their lines. See user_files.

The json module knows no lines and no limits, and a YAML parser refuses some JSON, such as escaped emoji.
"""

from __future__ import annotations

import json
import math
import re
from typing import Any

from .file_nodes import BadSyntaxError, Node, Reader

SPACE = re.compile(r"[ \t\n]*")
SURROGATE = re.compile("[\ud800-\udfff]")
SCALAR = re.compile(r'["0-9tfn]|-[0-9]')
DECODER = json.JSONDecoder()


class JsonReader(Reader):
    """Reads one text."""

    position = 0
    line = 1

    def documents(self) -> list[Node]:
        """Return the objects and arrays of the text. Raises FileError."""
        found = []
        while start := self._next():
            if start not in "{[":
                raise self._unexpected("{ or the end of the file")
            found.append(self._node())
        self.require_unique_keys()
        return found

    def _next(self) -> str:
        """Skip white space, and return the next character, which is empty at the end."""
        space = SPACE.match(self.text, self.position)
        if space and space.end() > self.position:
            self.line += self.text.count("\n", self.position, space.end())
            self.position = space.end()
        return self.text[self.position : self.position + 1]

    def _skip(self, character: str) -> bool:
        found = self._next() == character
        self.position += found
        return found

    def _unexpected(self, wanted: str) -> BadSyntaxError:
        return BadSyntaxError(self.source, self.fault(self.line, f"not valid JSON: expected {wanted}"))

    def _node(self) -> Node:
        start, line = self._next(), self.line
        self.count(line)
        return Node(self._object() if start == "{" else self._array() if start == "[" else self._scalar(), line)

    def _object(self) -> dict[str, Node]:
        self.position += 1
        mapping: dict[str, Node] = {}
        while not self._skip("}"):
            if mapping and not self._skip(","):
                raise self._unexpected("a comma or }")
            if self._next() != '"':
                raise self._unexpected("a key in double quotes")
            line, key = self.line, self._scalar()
            self.path.append(key)
            if not self._skip(":"):
                raise self._unexpected("a colon")
            self.put(mapping, key, Node(self._node().value, line))
            self.path.pop()
        return mapping

    def _array(self) -> list[Node]:
        self.position += 1
        items: list[Node] = []
        while not self._skip("]"):
            if items and not self._skip(","):
                raise self._unexpected("a comma or ]")
            self.path.append(len(items))
            items.append(self._node())
            self.path.pop()
        return items

    def _scalar(self) -> Any:
        if not SCALAR.match(self.text, self.position):
            raise self._unexpected("a value")
        try:
            value, self.position = DECODER.raw_decode(self.text, self.position)
        except ValueError:
            raise self._unexpected("a number, true, false, null, or text in double quotes on one line") from None
        if isinstance(value, float) and math.isinf(value):
            raise self.error(self.line, "the number is too large")
        return SURROGATE.sub("\ufffd", value) if isinstance(value, str) else value
