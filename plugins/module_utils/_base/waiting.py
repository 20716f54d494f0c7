# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waiting for something, with a time limit."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Callable, TypeVar

Missing = TypeVar("Missing")
LONGEST_PAUSE = 5


def attempts(seconds: float, pause: float, longest: float = LONGEST_PAUSE) -> Iterator[bool]:
    """Yield at once and after each pause whether the time is up. The attempt for which it is up is the last one.

    In a long wait the pause grows up to longest, because the attempts take the processors from whatever is slow.
    """
    begin = time.monotonic()
    while True:
        last = time.monotonic() >= begin + seconds
        yield last
        if last:
            return
        waited = time.monotonic() - begin
        time.sleep(max(0, min(max(pause, min(waited / 20, longest)), seconds - waited)))


def wait_for(missing: Callable[[], Missing], seconds: float, pause: float, longest: float = LONGEST_PAUSE) -> Missing:
    """Ask until nothing is missing or the time is up. Return the last answer."""
    end = time.monotonic() + seconds
    for _last in attempts(seconds, pause, longest):
        if not (found := missing()) or time.monotonic() >= end:
            break
    return found
