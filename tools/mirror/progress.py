# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One line for each step, with the time since the start and the number of finished artifacts, on terminals and in
logs."""

from __future__ import annotations

import sys
import threading
import time


class Progress:
    """A thread-safe progress counter that prints one line per step."""

    def __init__(self, total: int) -> None:
        """Start the clock. total: the number of artifacts."""
        self.total = total
        self.done = 0
        self.started = time.monotonic()
        self._lock = threading.Lock()

    def say(self, text: str, finished: int = 0) -> None:
        """Write a line. finished: how many artifacts it completes."""
        with self._lock:
            self.done += finished
            minutes, seconds = divmod(int(time.monotonic() - self.started), 60)
            width = len(str(self.total))
            print(
                f"[{self.done:>{width}}/{self.total}] {minutes:02d}:{seconds:02d}  {text}", file=sys.stdout, flush=True
            )


def size(number: int) -> str:
    """Return a number of bytes as text."""
    return f"{number / 1e6:.1f} MB" if number >= 100_000 else f"{number} bytes"
