# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collecting the parts of the evidence within limits of time and size. A part that fails does not stop the others."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Mapping
from typing import Any

from .._base.errors import PlainkubeError

AT_ONCE = 4
FILE_BYTES = 2 << 20
CUT = "[the beginning is cut off]\n"


class LeftOut(PlainkubeError):
    """A part is missing for a reason that is not a fault."""


class Collector:
    """Runs jobs. log: a line for each part that has failed or was left out."""

    def __init__(self) -> None:
        self.log: list[tuple[str, str, str]] = []

    def gather(self, jobs: Mapping[str, Callable[[], Any]], seconds: float) -> dict[str, Any]:
        """Return the answers of the jobs that succeed within this time, by name.

        Nothing waits for the others: a process that hangs on a dead disk cannot even be killed.
        """
        waiting = list(reversed(list(jobs)))
        outcomes: dict[str, Any] = {}
        end = time.monotonic() + seconds

        def work() -> None:
            while time.monotonic() < end:
                try:
                    name = waiting.pop()
                except IndexError:
                    return
                try:
                    outcomes[name] = jobs[name]()
                except Exception as error:
                    outcomes[name] = error

        threads = [threading.Thread(target=work, daemon=True) for _number in range(AT_ONCE)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(max(0, end - time.monotonic()))
        answers = {}
        for name in jobs:
            outcome = outcomes.get(name, TimeoutError(f"not finished within {seconds:g} s"))
            if isinstance(outcome, Exception):
                self.log.append(("left out" if isinstance(outcome, LeftOut) else "failed", name, str(outcome)))
            else:
                answers[name] = outcome
        return answers

    def fitted(self, files: Mapping[str, str], size: int) -> dict[str, str]:
        """Return files of at most this size in all. The largest ones lose their first lines, which are the oldest."""
        contents = {name: text.encode(errors="replace") for name, text in files.items()}
        kept = {}
        for number, name in enumerate(sorted(contents, key=lambda name: len(contents[name]))):
            content, room = contents[name], min(FILE_BYTES, size // (len(contents) - number))
            if len(content) > room:
                self.log.append(("cut", name, f"it is larger than {room} bytes"))
                content = (CUT.encode() + content[len(content) - room + len(CUT) :].partition(b"\n")[2])[:room]
            kept[name] = content.decode()
            size -= len(content)
        return kept
