# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writing text into the configuration of other programs than systemd, with quotes only where they are needed.

Each function takes the value, and its name for the error Unwritable.
"""

from __future__ import annotations

import re
import shlex
from typing import Any

from .unwritable import Unwritable, one_line


def shell(value: Any, what: str) -> str:
    """Return the value of an assignment, NAME=value, in a file that a shell reads."""
    text = one_line(value, what)
    return shlex.quote(text) if re.search(r"""[ \t"'\\`$&|;<>()]|(^|:)~""", text) else text


def haproxy(value: Any, what: str) -> str:
    """Return a word of HAProxy's configuration."""
    text = one_line(value, what)
    return "'" + text.replace("'", r"'\''") + "'" if re.search(r"""[ \t"'\\#]""", text) else text


def keepalived(value: Any, what: str) -> str:
    """Return a word of keepalived's configuration. Even in quotes, it obeys braces and replaces names such as $_PWD."""
    text = one_line(value, what)
    if re.search(r'[ \t"{}]|\$_[A-Z]', text):
        raise Unwritable(f'{what} contains a space, ", a brace or $_, which keepalived would misread. Remove it.')
    has_comment = re.search("[#!]", text)
    # A backslash as a word continues the line. In quotes, it can hide the closing one.
    if text == "\\" or (has_comment and "\\" in text):
        raise Unwritable(f"{what} contains a backslash that keepalived would misread. Remove it.")
    return f'"{text}"' if has_comment else text


def coredns(value: Any, what: str) -> str:
    """Return names or addresses, one or a list, as words of a Corefile. None that CoreDNS can use needs quotes."""
    text = " ".join(one_line(item, what) for item in (value if isinstance(value, list) else [value]))
    if re.search(r'["#\\{}]', text) or not text.isprintable():
        raise Unwritable(f"{what} has {text!r}, which CoreDNS would misread. Write only names or addresses.")
    return text


def in_quotes(value: Any, what: str) -> str:
    """Return a name for a place between double quotes, in rules of nftables or Prometheus."""
    text = one_line(value, what)
    if re.search(r'["\\]', text):
        raise Unwritable(f"{what} contains a double quote or a backslash. Remove it.")
    return text
