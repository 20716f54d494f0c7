# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The values that the settings of rules may have. With another one, a rule would fail or silently find nothing."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

NUMBER_AS_TEXT = re.compile(r"\s*[0-9]{1,9}(\.[0-9]{1,9})?\s*")
# A century. Python's times end a few orders of magnitude later.
MOST_HOURS = 876_000


@dataclass(frozen=True)
class Setting:
    """What a setting must be, in words for a message, and the test for it."""

    wanted: str
    accepts: Callable[[Any], bool]
    is_number: bool = False

    def read(self, value: Any) -> Any:
        """Return a value as rules use it. A number may be given as text, as templates and surveys do."""
        if self.is_number and isinstance(value, str) and NUMBER_AS_TEXT.fullmatch(value):
            return float(value) if "." in value else int(value)
        return value


def _number(wanted: str, fits: Callable[[float], bool]) -> Setting:
    return Setting(wanted, lambda value: type(value) in (int, float) and fits(value), is_number=True)


def _texts(wanted: str, fits: Callable[[str], object]) -> Setting:
    return Setting(
        wanted, lambda value: isinstance(value, list) and all(isinstance(item, str) and fits(item) for item in value)
    )


def some_of(*choices: str) -> Setting:
    """Return a setting that is a list of some of these words."""
    return _texts(f"a list with some of {', '.join(choices)}", lambda item: item in choices)


HOURS = _number(f"a number of hours above 0, without a unit, up to {MOST_HOURS}", lambda value: 0 < value <= MOST_HOURS)
COUNT = _number("a number, 0 or more", lambda value: value >= 0)
AT_LEAST_ONE = _number("a number, 1 or more", lambda value: value >= 1)
WORDS = _texts("a list of texts without spaces or commas", re.compile(r"[^\s,]+").fullmatch)
PATHS = _texts("a list of absolute paths", lambda item: item.startswith("/"))
# As in the rules of a Role. The core group has the empty name.
RBAC_WORDS = _texts("a list of names in lower case, as in a Role", re.compile(r"[a-z0-9*./:_-]*").fullmatch)
TEXTS = _texts("a list of texts", lambda _item: True)
MAPPING = Setting("a mapping", lambda value: isinstance(value, dict))


def like(example: Any) -> Setting:
    """Return a setting for values of the same type as an example."""
    if type(example) in (int, float):
        return _number("a number", lambda _value: True)
    words = {bool: "true or false", str: "text", list: "a list", dict: "a mapping"}
    return Setting(words.get(type(example), "like the built-in value"), lambda value: type(value) is type(example))
