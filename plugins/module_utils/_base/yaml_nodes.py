# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads YAML and JSON from the events of PyYAML's parser, with their lines. See user_files.

PyYAML's own loaders have no limits, ignore duplicate keys, and read 12:30 and dates differently from kubectl.
"""

from __future__ import annotations

import base64
import contextlib
import json
import math
import re
import sys
from typing import Any

from .errors import shortened
from .file_nodes import (
    FAULTS_SHOWN,
    MAX_ALIASED_BYTES,
    MAX_ALIASED_VALUES,
    MAX_DEPTH,
    MAX_VALUES,
    FileError,
    FileFault,
    Key,
    Node,
    path_of,
)
from .own_yaml import LOADER

with contextlib.suppress(ImportError):
    import yaml

STANDARD = "tag:yaml.org,2002:"
WORDS: dict[str, bool | None] = {
    spelling: value
    for value, words in ((True, "y yes true on"), (False, "n no false off"), (None, "~ null "))
    for word in words.split(" ")
    for spelling in (word, word.title(), word.upper())
}
INTEGER = re.compile(r"[-+]?(0[xX][0-9a-fA-F]+|0[oO][0-7]+|0[bB][01]+|(?P<octal>0[0-7]+)|0|[1-9][0-9]*)")
FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?")
NOT_FINITE = re.compile(r"[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)")
LIKE_A_NAME = re.compile(r"[yYnN]|[-+]?0+([89]|[1-9][0-9_]+)|0[oOXB]\w+|[0-9.]+[eE][0-9]+|[0-9]+[eE][-+][0-9]+")
LONGEST_NUMBER = 400
TAGGED_TYPES = {"int": (int,), "float": (int, float), "bool": (bool,), "null": (type(None),)}
# JSON may write an emoji as two escapes, which YAML lacks.
PAIR = re.compile(r"\\\\|(\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2})")
TEMPLATE = "If this is a template, render it first. If it is text, put it in quotes."
HINTS = (
    (r"\{[{%]", TEMPLATE),
    (r"^ *\t", "Indent with spaces, not with tabs."),
    ("\xa0", "Replace the no-break spaces (U+00A0) with spaces."),
    (r"^ *```", "Remove the lines with ```."),
    (r"^ *//", "Remove the comment: JSON has none, and those of YAML begin with #."),
    ("<document start>", "If another object begins here, put a line with --- before it."),
)


def unquoted(text: str, names: bool) -> Any:
    """Return what a value without quotes means to kubectl. With names, what looks like a name stays text."""
    if names and LIKE_A_NAME.fullmatch(text):
        return text
    if text in WORDS:
        return WORDS[text]
    if text[0] not in "+-.0123456789" or len(text) > LONGEST_NUMBER:
        return text
    digits = text.replace("_", "") if text[0] != "." else re.sub(r"(?<=[0-9])_(?=[0-9])", "", text)
    if whole := INTEGER.fullmatch(digits):
        integer = int(digits, 8 if whole["octal"] else 0)
        if -(2**63) <= integer < 2**64:
            return integer
    if FLOAT.fullmatch(digits) and math.isfinite(number := float(digits)):
        return int(number) if number.is_integer() and abs(number) < 2**63 else number
    return text


class YamlReader:
    """Reads one text."""

    def __init__(self, text: str, source: str, names: bool) -> None:
        if re.match(r"\s*[{\[]", text):
            text = PAIR.sub(lambda found: json.loads(f'"{found[1]}"') if found[1] else found[0], text)
        self.text, self.source, self.names = text, source, names
        self.events: Any = yaml.parse(text, LOADER)
        self.path: list[Key] = []
        self.anchors: dict[str, Node] = {}
        self.duplicates: list[FileFault] = []
        self.values = self.aliased = self.characters = 0

    def documents(self) -> list[Node]:
        """Return the documents of the text. Raises FileError."""
        if mark := re.search("[\r\n]\ufeff", self.text):
            # The parser would take it for indentation.
            line = len(self.text[: mark.end()].splitlines())
            raise self.error(line, "a byte order mark (U+FEFF) is inside the file, as if two were joined", "Remove it.")
        found = []
        try:
            for event in self.events:
                if isinstance(event, yaml.DocumentStartEvent):
                    self.anchors.clear()
                    found.append(self._node(next(self.events)))
        except (yaml.YAMLError, ValueError, OverflowError) as error:
            raise self._syntax_error(error) from None
        if self.duplicates:
            raise FileError(self.source, *sorted(self.duplicates, key=lambda fault: fault.line))
        return found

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
        self.duplicates += self.error(node.line, f"duplicate key (first in line {first.line})", remedy).faults

    def error(self, line: int, problem: str, remedy: str = "") -> FileError:
        """Return the error for a fault at the present path."""
        return FileError(self.source, FileFault(shortened(path_of(self.path), 200), problem, remedy, line))

    def _syntax_error(self, error: Exception) -> FileError:
        """Return the parser's error without the text around it, which may be a secret."""
        marks = (getattr(error, name, None) for name in ("problem_mark", "context_mark"))
        numbers = [mark.line + 1 for mark in marks if mark] or [0]
        problem = f"not valid YAML: {getattr(error, 'problem', None) or 'invalid escape sequence'}"
        if numbers[-1] != numbers[0]:
            problem += f" {getattr(error, 'context', '')} that begins in line {numbers[-1]}"
        # The parser often notices a mistake a line or two late.
        near = [problem, *self.text.splitlines()[max(numbers[0] - 3, 0) : numbers[0]]]
        remedy = next((hint for line in reversed(near) for sign, hint in HINTS if re.search(sign, line)), "")
        return self.error(numbers[0], problem, remedy)

    def _count(self, line: int) -> None:
        """Count a value at the present path. Raises FileError beyond the limits."""
        self.values += 1
        if self.values > MAX_VALUES:
            raise self.error(line, f"the file has more than {MAX_VALUES:,} values", "Split it.")
        if len(self.path) > MAX_DEPTH:
            del self.path[5:]
            raise self.error(line, f"nested more than {MAX_DEPTH} levels deep", "Check that it is the right file.")

    def _count_aliased(self, line: int, value: Any) -> None:
        """Count what an alias stands for, with all that it contains. Raises FileError beyond the limits."""
        self._count(line)
        self.aliased += 1
        self.characters += len(value) if isinstance(value, str) else 0
        if self.aliased > MAX_ALIASED_VALUES or self.characters > MAX_ALIASED_BYTES:
            size = (
                f"{MAX_ALIASED_VALUES:,} values"
                if self.aliased > MAX_ALIASED_VALUES
                else f"{MAX_ALIASED_BYTES >> 20} MiB"
            )
            raise self.error(line, f"the aliases of the file stand for more than {size}", "Use fewer aliases.")
        if isinstance(value, (dict, list)):
            for key, node in value.items() if isinstance(value, dict) else enumerate(value):
                self.path.append(key)
                self.characters += len(key) if isinstance(key, str) else 0
                self._count_aliased(line, node.value)
                self.path.pop()

    def _node(self, event: Any) -> Node:
        line = event.start_mark.line + 1
        if isinstance(event, yaml.AliasEvent):
            if event.anchor not in self.anchors:
                remedy = "Define the anchor above, in the same document. If this is text, put it in quotes."
                raise self.error(line, "an alias (*) without an anchor (&)", remedy)
            value = self.anchors[event.anchor].value
            self._count_aliased(line, value)
            return Node(value, line)
        self._count(line)
        if isinstance(event, yaml.ScalarEvent):
            node = Node(self._scalar(event, line), line)
        elif event.tag not in (None, "!", STANDARD + "map", STANDARD + "seq"):
            raise self._tag_error(event.tag, line)
        else:
            node = Node(self._mapping() if isinstance(event, yaml.MappingStartEvent) else self._list(), line)
        if event.anchor:
            self.anchors[event.anchor] = node
        return node

    def _list(self) -> list[Node]:
        items: list[Node] = []
        while not isinstance(event := next(self.events), yaml.SequenceEndEvent):
            self.path.append(len(items))
            items.append(self._node(event))
            self.path.pop()
        return items

    def _mapping(self) -> dict[str, Node]:
        mapping: dict[str, Node] = {}
        merged: dict[str, Node] = {}
        while not isinstance(event := next(self.events), yaml.MappingEndEvent):
            line = event.start_mark.line + 1
            key = self._key(event, line)
            self.path.append(key)
            node = self._node(next(self.events))
            node.line = line
            if key == "<<" and isinstance(event, yaml.ScalarEvent) and not event.style:
                for other in reversed(node.value) if isinstance(node.value, list) else [node]:
                    if not isinstance(other.value, dict):
                        raise self.error(line, "must be a mapping or a list of mappings, such as *defaults")
                    merged.update(other.value)
            else:
                self.put(mapping, key, node)
            self.path.pop()
        return {**merged, **mapping} if merged else mapping

    def _key(self, event: Any, line: int) -> str:
        if isinstance(event, yaml.MappingStartEvent) and event.flow_style:
            raise self.error(line, "{{ ... }} is not a value in YAML", TEMPLATE)
        if isinstance(event, yaml.ScalarEvent) and not event.anchor:
            key = self._scalar(event, line)
        else:
            key = [] if isinstance(event, yaml.CollectionStartEvent) else self._node(event).value
        if self.names and isinstance(event, yaml.ScalarEvent):
            return str(event.value)
        if key is None or isinstance(key, (list, dict)):
            raise self.error(line, "a key is empty, null, a list or a mapping", "If it is text, put it in quotes.")
        # A saved list has the same few keys millions of times.
        return sys.intern(key) if isinstance(key, str) else json.dumps(key)

    def _scalar(self, event: Any, line: int) -> Any:
        text, tag = event.value, event.tag
        if tag is None:
            if event.style:
                return text
            if text[:2].lstrip("+-")[:1] == "." and NOT_FINITE.fullmatch(text):
                raise self.error(line, f"{text} is not a number that JSON has", "If it is text, put it in quotes.")
            return unquoted(text, self.names)
        name = tag[len(STANDARD) :] if tag.startswith(STANDARD) else ""
        if tag == "!" or name in ("str", "timestamp", "merge", "value"):
            return text
        if name == "binary":
            with contextlib.suppress(ValueError):
                return base64.b64decode("".join(text.split()), validate=True).decode()
        elif name not in TAGGED_TYPES:
            raise self._tag_error(tag, line)
        elif type(value := unquoted(text, names=False)) in TAGGED_TYPES[name]:
            return value
        raise self.error(line, f"the value does not fit its tag !!{name}", "Remove the tag.")

    def _tag_error(self, tag: str, line: int) -> FileError:
        remedy = "Ansible does not read this file: write" if tag in ("!vault", "!unsafe") else "Write"
        shown = shortened(tag.replace(STANDARD, "!!"), 40)
        return self.error(line, f"the tag {shown} is not supported", f"{remedy} the value itself.")
