# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writing text into systemd's units. Quotes appear only where they are needed: a unit that changes restarts."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Mapping
from typing import Any

from .unwritable import Unwritable, one_line, rest_of_line

NEXT_WORD = " \\\n  "
EXTRA_ARGUMENTS = "EXTRA_ARGUMENTS"
FLAG_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*")
# systemd leaves every other percent sign and dollar sign alone.
SPECIFIER = re.compile(r"%(?=[A-Za-z0-9%])")
VARIABLE = re.compile(r"(?!\$\{CREDENTIALS_DIRECTORY\})(^\$|\$(?=[${]))")
NEEDS_QUOTES = re.compile(r"""[ \t"'\\]|^[#;]|^$""")


def setting(value: Any, what: str) -> str:
    """Return the value of a setting that takes the rest of its line, such as OnCalendar. These know no quotes."""
    text = rest_of_line(value, what)
    if text.rstrip(" \t").endswith("\\"):
        raise Unwritable(f"{what} ends with a backslash, which would continue its line in the unit. Remove it.")
    return SPECIFIER.sub("%%", text)


def variable(value: Any, what: str) -> str:
    """Return the value of NAME=value in an EnvironmentFile."""
    text = one_line(value, what)
    return shlex.quote(text) if re.search(r"""\\|^[ \t"']|[ \t]$""", text) else text


def word(value: Any, what: str) -> str:
    """Return one word of a list, such as a path of ReadWritePaths or an assignment of Environment."""
    text = SPECIFIER.sub("%%", one_line(value, what))
    if not NEEDS_QUOTES.search(text):
        return text
    return '"' + re.sub(r'(["\\])', r"\\\1", text) + '"'


def argument(value: Any, what: str) -> str:
    """Return one word of a command. systemd still replaces ${CREDENTIALS_DIRECTORY} in it."""
    return word(VARIABLE.sub("$$", one_line(value, what)), what)


def command(lines: str, extra: Mapping[str, Any] | None = None, adding: Collection[str] = ()) -> str:
    """Return ExecStart with a user's arguments in place of the word EXTRA_ARGUMENTS, and every word quoted as needed.

    lines: the setting with one word on each line. adding: the flags of ours that stay beside a user's of the same name.
    """
    start, *ours = lines.removesuffix("\n").split(NEXT_WORD)
    at = ours.index(EXTRA_ARGUMENTS) if extra or EXTRA_ARGUMENTS in ours else len(ours)
    extra = extra or {}
    if not isinstance(extra, Mapping):
        raise Unwritable("Extra arguments must be a mapping of names to values, such as {v: 2}.")
    theirs = [_flag(name, extra[name]) for name in sorted(extra, key=lambda name: str(name).lower())]
    replaced = {_name(flag) for flag in theirs} - set(adding)
    before, after = ([flag for flag in part if _name(flag) not in replaced] for part in (ours[:at], ours[at + 1 :]))
    words = [argument(flag, f"The argument {_name(flag)}") for flag in (*before, *theirs, *after)]
    return NEXT_WORD.join([start, *words]) + "\n"


def _flag(name: Any, value: Any) -> str:
    if not FLAG_NAME.fullmatch(str(name)):
        shown = str(name).partition("=")[0]
        raise Unwritable(f"{shown!r} is not the name of an argument. Write the name alone, without leading dashes.")
    return f"--{name}={one_line(value, f'The argument {name}')}"


def _name(flag: str) -> str:
    # The programs of Kubernetes take an underscore for a dash.
    return flag.partition("=")[0].removeprefix("--").replace("_", "-")
