# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writing text into YAML so that both Go and Python read it as text."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

import yaml

TEXT = "tag:yaml.org,2002:str"
# What has no meaning for YAML's syntax, in a block or in brackets.
PLAIN = re.compile(r"[A-Za-z0-9_/]([A-Za-z0-9_./@:-]*[A-Za-z0-9_./@-])?")
# Booleans and numbers of Go's YAML, of which PyYAML knows only some. Go ignores all underscores in a number.
OTHER_IN_GO = re.compile(
    r"[yn]|[-+]?(0x[0-9a-f]+|0o[0-7]+|0b[-+]?[01]+|(\.[0-9]+|[0-9]+(\.[0-9]*)?)(e[-+]?[0-9]+)?)", re.IGNORECASE
)
ESCAPE = re.compile(r"(\\ud[89ab]..\\ud[c-f]..)|\\.")


def scalar(text: str) -> str:
    """Return the text, in quotes only if it needs them: a file that changes restarts the service that reads it."""
    in_python = yaml.resolver.Resolver().resolve(yaml.ScalarNode, text, (True, False))
    is_plain = PLAIN.fullmatch(text) and in_python == TEXT and not _is_other_in_go(text)
    return text if is_plain else from_json(json.dumps(text))


def from_json(text: str) -> str:
    """Return JSON as YAML. They differ in characters beyond U+FFFF, such as emoji: YAML knows no pairs of escapes."""
    return ESCAPE.sub(_escape, text)


def text_values(mapping: Mapping[str, Any]) -> dict[str, Any]:
    """Return a mapping with its numbers as text."""
    return {key: str(value) if isinstance(value, (int, float)) else value for key, value in mapping.items()}


def without_empty(mapping: Mapping[str, Any]) -> dict[str, Any]:
    """Return a mapping without the entries that a user has emptied to remove a default."""
    return {key: value for key, value in mapping.items() if value is not None and value != ""}


def document(data: Any) -> str:
    """Return plain data as YAML, with the keys in their order."""
    return yaml.dump(data, Dumper=_Dumper, sort_keys=False)


def readable(json_text: str) -> str:
    """Return the result of to_json as YAML in blocks. Ansible's to_yaml would write a vault value as its ciphertext."""
    # Without folded lines, so that grep finds a whole sentence or expression.
    return yaml.dump(json.loads(json_text), Dumper=_Dumper, sort_keys=False, width=10_000)


def _escape(found: re.Match[str]) -> str:
    if not found[1]:
        return found[0]
    character = json.loads(f'"{found[1]}"')
    return f"\\U{ord(character):08x}"


def _is_other_in_go(text: str) -> bool:
    return bool(OTHER_IN_GO.fullmatch(text.replace("_", "")))


class _Dumper(yaml.SafeDumper):
    def represent_scalar(self, tag: str, value: Any, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "'" if tag == TEXT and _is_other_in_go(value) else style)


def name_text(name: Any) -> str:
    """Return a name as YAML that is read as text, even if the inventory has it as a number."""
    return scalar(str(name))
