# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads YAML documents from the events of PyYAML's parser, with their lines. See user_files.

PyYAML's own loaders have no limits, ignore duplicate keys, and read 12:30 and dates differently from kubectl.
"""

from __future__ import annotations

import base64
import contextlib
import json
import math
import re
from typing import Any, NamedTuple

from .errors import shortened
from .file_nodes import MAX_BYTES, BadSyntaxError, FileError, FileFault, Node, Reader

try:
    import yaml

    HAS_YAML = True
except ImportError:
    HAS_YAML = False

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
UNPRINTABLE = re.compile("[\0-\x08\x0b-\x1f\x7f-\x84\x86-\x9f\ufffe\uffff]")
TEMPLATE = "If this is a template, render it first. If it is text, put it in quotes."
HINTS = (
    (r"\{[{%]", TEMPLATE),
    (r"^ *\t", "Indent with spaces, not with tabs."),
    ("\xa0", "Replace the no-break spaces (U+00A0) with spaces."),
    (r"^ *```", "Remove the lines with ```."),
    (r"^ *//", "Remove the comment: JSON has none, and those of YAML begin with #."),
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


class Anchor(NamedTuple):
    """A value that aliases repeat, and what each repetition counts against the limits."""

    value: Any
    values: int
    characters: int
    depth: int


class YamlReader(Reader):
    """Reads one text."""

    def __init__(self, text: str, source: str, names: bool) -> None:
        super().__init__(text, source, names)
        if not HAS_YAML:
            raise BadSyntaxError(source, FileFault("", "reading YAML needs the Python package PyYAML", "Install it."))
        if odd := UNPRINTABLE.search(text):
            line = text.count("\n", 0, odd.start()) + 1
            raise self.error(line, f"not valid YAML: control character U+{ord(odd[0]):04X}", "Remove it.")
        self.parser: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)(text)
        self.anchors: dict[str, Anchor] = {}
        self.characters = 0
        self.deepest = 0

    def documents(self) -> list[Node]:
        """Return the documents of the text. Raises FileError."""
        found = []
        try:
            while (event := self.parser.get_event()) is not None:
                if isinstance(event, yaml.DocumentStartEvent):
                    self.anchors.clear()
                    found.append(self._node(self.parser.get_event()))
        except (yaml.YAMLError, ValueError, OverflowError) as error:
            raise self._syntax_error(error) from None
        self.require_unique_keys()
        return found

    def _syntax_error(self, error: Exception) -> FileError:
        """Return the parser's error without the text around it, which may be a secret."""
        marks = (getattr(error, name, None) for name in ("problem_mark", "context_mark"))
        numbers = [mark.line + 1 for mark in marks if mark] or [0]
        problem = f"not valid YAML: {getattr(error, 'problem', None) or 'invalid escape sequence'}"
        if numbers[-1] != numbers[0]:
            problem += f" {getattr(error, 'context', '')} that begins in line {numbers[-1]}"
        # The parser often notices a mistake one line late.
        near = self.text.split("\n", numbers[0])[max(numbers[0] - 2, 0) : numbers[0]]
        remedy = next((hint for line in reversed(near) for sign, hint in HINTS if re.search(sign, line)), "")
        return BadSyntaxError(self.source, self.fault(numbers[0], problem, remedy))

    def _node(self, event: Any) -> Node:
        line, depth = event.start_mark.line + 1, len(self.path)
        if isinstance(event, yaml.AliasEvent):
            return Node(self._repeated(str(event.anchor), line), line)
        values, characters, deepest = self.values, self.characters, self.deepest
        self.count(line)
        self.deepest = depth
        if isinstance(event, yaml.ScalarEvent):
            self.characters += len(event.value)
            value = self._scalar(event, line)
        elif event.tag not in (None, "!", STANDARD + "map", STANDARD + "seq"):
            raise self._tag_error(event.tag, line)
        else:
            value = self._mapping() if isinstance(event, yaml.MappingStartEvent) else self._list()
        if event.anchor:
            size = (self.values - values, self.characters - characters, self.deepest - depth)
            self.anchors[event.anchor] = Anchor(value, *size)
        self.deepest = max(self.deepest, deepest)
        return Node(value, line)

    def _repeated(self, name: str, line: int) -> Any:
        anchor = self.anchors.get(name)
        if anchor is None:
            remedy = "Define the anchor above, in the same document. If this is text, put it in quotes."
            raise self.error(line, "an alias (*) without an anchor (&)", remedy)
        self.count(line, anchor.values, anchor.depth)
        self.deepest = max(self.deepest, len(self.path) + anchor.depth)
        self.characters += anchor.characters
        if self.characters > MAX_BYTES:
            problem = f"the file is larger than {MAX_BYTES >> 20} MiB, with its aliases expanded"
            raise self.error(line, problem, "Split it, or use fewer aliases.")
        return anchor.value

    def _list(self) -> list[Node]:
        items: list[Node] = []
        while not isinstance(event := self.parser.get_event(), yaml.SequenceEndEvent):
            self.path.append(len(items))
            items.append(self._node(event))
            self.path.pop()
        return items

    def _mapping(self) -> dict[str, Node]:
        mapping: dict[str, Node] = {}
        merged: dict[str, Node] = {}
        while not isinstance(event := self.parser.get_event(), yaml.MappingEndEvent):
            line = event.start_mark.line + 1
            key = self._key(event, line)
            self.path.append(key)
            node = self._node(self.parser.get_event())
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
            self.characters += len(event.value)
            key = self._scalar(event, line)
        else:
            key = [] if isinstance(event, yaml.CollectionStartEvent) else self._node(event).value
        if self.names and isinstance(event, yaml.ScalarEvent):
            return str(event.value)
        if key is None or isinstance(key, (list, dict)):
            raise self.error(line, "a key is empty, null, a list or a mapping", "If it is text, put it in quotes.")
        return key if isinstance(key, str) else json.dumps(key)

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
