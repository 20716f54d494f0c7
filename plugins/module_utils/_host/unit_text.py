# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading a command back from the text of a unit, as systemd does."""

from __future__ import annotations

import re
import shlex

WORD = r"""(?:"(?:\\.|[^"\\\n])*"|'[^'\n]*'|\\.|[^ \t\n"'\\])+"""
# What systemd replaces in a word: a doubled sign by one, and specifiers and variables by values that only it knows.
SPECIAL = re.compile(r"%[A-Za-z0-9%]|\$\$|^\$(?!\{)|\$\{(?!CREDENTIALS_DIRECTORY\})")
DOUBLED = re.compile(r"([%$])\1")


def command_of(unit_text: str) -> list[str]:
    """Return the words of ExecStart without those that systemd would expand. Empty if they cannot be told.

    ${CREDENTIALS_DIRECTORY} stays as it is.
    """
    found = re.findall(r"^ExecStart=(/.*)$", _settings(unit_text), re.MULTILINE)
    try:
        words = shlex.split(found[-1]) if found else []
    except ValueError:
        return []
    return [DOUBLED.sub(r"\1", word) for word in words if set(SPECIAL.findall(word)) <= {"%%", "$$"}]


def flag_value(unit_text: str, name: str) -> str:
    """Return the value of the last --name=value in a unit, or an empty string."""
    words = [word for word in re.findall(WORD, _settings(unit_text)) if word.lstrip("\"'").startswith(f"--{name}=")]
    return DOUBLED.sub(r"\1", shlex.split(words[-1])[0]).partition("=")[2] if words else ""


def _settings(unit_text: str) -> str:
    lines = [line for line in re.split(r"\r?\n", unit_text) if not line.lstrip(" \t").startswith(("#", ";"))]
    return "\n".join(lines).replace("\\\n", " ")
