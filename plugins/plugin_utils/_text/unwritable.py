# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the writers for all formats share: the error for text that a format cannot carry."""

from __future__ import annotations

import re
from typing import Any

# Besides control characters: what UTF-8 cannot encode, and what systemd does not accept as UTF-8.
NO_CHARACTERS = "\ud800-\udfff\ufdd0-\ufdef" + "".join(
    chr(plane * 0x10000 + last) for plane in range(17) for last in (0xFFFE, 0xFFFF)
)
NOT_IN_A_LINE = re.compile(f"[\x00-\x08\x0a-\x1f\x7f{NO_CHARACTERS}]")


class Unwritable(ValueError):
    """A value cannot be written into a file. The message never has the value, which may be a secret."""


def one_line(value: Any, what: str) -> str:
    """Return a value as the text of one line. what: its name in the error."""
    if value is not None and not isinstance(value, (str, int, float)):
        raise Unwritable(f"{what} must be text or a number. Write a list as one text, with commas.")
    text = "" if value is None else str(value)
    found = NOT_IN_A_LINE.search(text)
    if found and found.group() in "\r\n":
        raise Unwritable(f"{what} contains a line break. Remove it. In YAML, write >- instead of > or |.")
    if found:
        raise Unwritable(f"{what} contains the invisible character U+{ord(found.group()):04X}. Remove it.")
    return text


def rest_of_line(value: Any, what: str) -> str:
    """Return a value that ends its line, where a final line break does no harm."""
    return one_line(value.rstrip("\n") if isinstance(value, str) else value, what)
