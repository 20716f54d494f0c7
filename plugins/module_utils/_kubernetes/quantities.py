# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Exact quantities of the Kubernetes API (500m, 1Gi, 1e3). Pure functions.

The grammar is that of the API: a signed number, then a binary suffix (Ki to Ei), a decimal suffix (n to E) or an
exponent. For amounts of resources, the API stores nothing finer than a thousandth and nothing beyond 64 bits. Values
here are exact, and `stored` returns what the API makes of them.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from fractions import Fraction
from typing import Any

from .._base.errors import PlainkubeError

BINARY = {"Ki": 1024, "Mi": 1024**2, "Gi": 1024**3, "Ti": 1024**4, "Pi": 1024**5, "Ei": 1024**6}
DECIMAL = {
    "n": Fraction(1, 10**9),
    "u": Fraction(1, 10**6),
    "m": Fraction(1, 10**3),
    "": Fraction(1),
    "k": Fraction(10**3),
    "M": Fraction(10**6),
    "G": Fraction(10**9),
    "T": Fraction(10**12),
    "P": Fraction(10**15),
    "E": Fraction(10**18),
}
# The digits may be missing next to a sign, a point or a suffix. The API reads that as 0, except with the largest and
# smallest suffixes, for which it uses another parser that requires digits.
NUMBER = re.compile(r"(?=.)([+-]?)([0-9]*(?:\.[0-9]*)?)(?:(Ki|Mi|Gi|Ti|Pi|Ei|[numkMGTPE])|[eE]([+-]?[0-9]+))?")
WANT_DIGITS = ("Pi", "Ei")
SMALLEST_EXPONENT_WITHOUT_DIGITS = -9
# Larger exponents are never meant, and computing their power would exhaust the memory.
LARGEST_EXPONENT = 1000
# Python refuses to convert thousands of digits.
LONGEST = 500
LARGEST = Fraction(2**63 - 1)
SMALLEST_STEP = Fraction(1, 10**3)
WANTED = (
    "a number with at most one suffix out of n u m k M G T P E Ki Mi Gi Ti Pi Ei, or with an exponent (500m, 1Gi, 1e3)"
)


class QuantityError(PlainkubeError):
    """A text is not a quantity. The message contains the text and the allowed format."""


def parse_quantity(text: Any) -> Fraction:
    """Return the exact value of a quantity, which may also be a number from YAML or JSON. Raises QuantityError."""
    if isinstance(text, bool) or not isinstance(text, (str, int, float)):
        raise QuantityError(f"{text!r} is not a quantity; use {WANTED}")
    # The API ignores spaces around a number too.
    match = NUMBER.fullmatch(text.strip() if isinstance(text, str) else repr(text))
    if match is None:
        raise QuantityError(f"{text!r} is not a quantity; use {WANTED}")
    if len(match[0]) > LONGEST:
        raise QuantityError(f"a quantity has more than {LONGEST} digits; use {WANTED}")
    sign, digits, suffix, exponent = match.groups()
    power = int(exponent or 0)
    if abs(power) > LARGEST_EXPONENT:
        raise QuantityError(f"{text!r} has too large an exponent; use at most {LARGEST_EXPONENT}")
    whole, _point, part = digits.partition(".")
    if not whole + part and (suffix in WANT_DIGITS or power < SMALLEST_EXPONENT_WITHOUT_DIGITS):
        raise QuantityError(f"{text!r} has no digits; use {WANTED}")
    value = Fraction(int((whole + part) or "0"), 10 ** len(part))
    value *= BINARY[suffix] if suffix in BINARY else DECIMAL[suffix or ""]
    value *= Fraction(10) ** power
    return -value if sign == "-" else value


def same_quantity(one: Any, other: Any) -> bool:
    """Return whether two texts are the same amount for the API server. A text that is not a quantity only equals
    itself."""
    if one == other:
        return True
    try:
        return stored(parse_quantity(one)) == stored(parse_quantity(other))
    except QuantityError:
        return False


def stored(value: Fraction) -> Fraction:
    """Return the value that the API server stores: rounded away from zero to thousandths, and limited to 64 bits."""
    steps = value / SMALLEST_STEP
    whole, rest = divmod(abs(steps.numerator), steps.denominator)
    amount = min((whole + (1 if rest else 0)) * SMALLEST_STEP, LARGEST)
    return -amount if value < 0 else amount


def format_quantity(value: Fraction | int, like: Any = "") -> str:
    """Return a value as the API writes it, with the kind of suffix that `like` has.

    Uses the largest suffix that leaves a whole number, and a decimal one if no binary suffix does.
    """
    value = stored(Fraction(value))
    sign, amount = ("-", -value) if value < 0 else ("", value)
    match = NUMBER.fullmatch(str(like))
    if match and match[3] in BINARY and amount >= 1024 and amount.denominator == 1:
        for suffix, factor in reversed(BINARY.items()):
            if amount % factor == 0:
                return f"{sign}{amount // factor}{suffix}"
    if amount == 0:
        return "0"
    for suffix, size in reversed(DECIMAL.items()):
        if (amount / size).denominator == 1:
            if match and match[4] is not None:
                power = len(str(size.numerator)) - len(str(size.denominator))
                return f"{sign}{amount / size}e{power}" if power else f"{sign}{amount / size}"
            return f"{sign}{amount / size}{suffix}"
    raise AssertionError("a stored value is a whole number of thousandths")


def add_quantities(amounts: Mapping[str, Fraction], more: Mapping[str, Fraction]) -> dict[str, Fraction]:
    """Return the sum of two mappings from resource to amount."""
    return {name: amounts.get(name, Fraction(0)) + more.get(name, Fraction(0)) for name in {**amounts, **more}}
