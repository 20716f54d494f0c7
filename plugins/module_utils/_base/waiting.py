# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waiting for something, with a time limit."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Callable, TypeVar

Missing = TypeVar("Missing")


def attempts(seconds: float, pause: float) -> Iterator[bool]:
    """Yield at once and after each pause whether the time is up. The attempt for which it is up is the last one."""
    end = time.monotonic() + seconds
    while True:
        last = time.monotonic() >= end
        yield last
        if last:
            return
        time.sleep(max(0, min(pause, end - time.monotonic())))


def wait_for(missing: Callable[[], Missing], seconds: float, pause: float) -> Missing:
    """Ask until nothing is missing or the time is up. Return the last answer."""
    end = time.monotonic() + seconds
    while (found := missing()) and time.monotonic() < end:
        time.sleep(max(0, min(pause, end - time.monotonic())))
    return found
