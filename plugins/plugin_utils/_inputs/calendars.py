# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The syntax of systemd's OnCalendar, as in systemd.time(7). The controller may have no systemd to ask."""

from __future__ import annotations

import re
from collections.abc import Sequence

SHORTHAND = re.compile(
    r"minutely|hourly|daily|weekly|monthly|quarterly|yearly|ann?ually|(semi|bi)-?annually|@[0-9]+", re.IGNORECASE
)
DAY = r"(mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?|sun(day)?)"
WEEKDAYS = re.compile(rf"{DAY}((,|\.\.|-){DAY})*,?", re.IGNORECASE)
# Only the host knows which zones it has.
ZONE = re.compile(r"[Uu][Tt][Cc]|[A-Z][A-Za-z0-9_+/-]+")
NUMBER = r"([0-9]+)(?:\.[0-9]+)?"
PART = re.compile(rf"{NUMBER}(?:\.\.{NUMBER})?(?:/[0-9.]*[1-9][0-9.]*)?")
YEARS, MONTHS, DAYS = range(2200), range(1, 13), range(1, 32)
CLOCK = (range(24), range(60), range(60))


def is_calendar(text: str) -> bool:
    """Return whether systemd reads this as a schedule."""
    words = text.split()
    if len(words) > 1 and ZONE.fullmatch(words[-1]) and not WEEKDAYS.fullmatch(words[-1]):
        words.pop()
    if len(words) == 1 and SHORTHAND.fullmatch(words[0]):
        return True
    rest = words
    for fits in (WEEKDAYS.fullmatch, _is_date, _is_time):
        if rest and fits(rest[0]):
            rest = rest[1:]
    return bool(words) and not rest


def _is_date(word: str) -> bool:
    fields = re.split("[-~]", word)
    return len(fields) in (2, 3) and _within(fields, (YEARS, MONTHS, DAYS)[-len(fields) :])


def _is_time(word: str) -> bool:
    fields = word.split(":")
    return len(fields) in (2, 3) and _within(fields, CLOCK[: len(fields)])


def _within(fields: Sequence[str], limits: Sequence[range]) -> bool:
    """Return whether each field is * or a list of numbers, ranges and repetitions inside its limits."""
    for field, allowed in zip(fields, limits, strict=True):
        for part in field.split(",") if field != "*" else ():
            found = PART.fullmatch(part)
            if not found or any(int(number) not in allowed for number in found.groups() if number):
                return False
    return True
