# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Naming the task that a silent run is waiting for."""

from __future__ import annotations

from .host_groups import host_list

SILENCE_SECONDS = 5
REPEAT_SECONDS = 60
# A younger task may be one that Ansible is about to skip.
YOUNGEST_SECONDS = 2


class Progress:
    """running: the task of each busy host, and when it began. last_output: when something was last printed."""

    def __init__(self, now: float) -> None:
        self.running: dict[str, tuple[str, float]] = {}
        self.last_output = now
        self._named, self._named_at = "", now

    def line(self, now: float) -> str:
        """Return a line about the oldest running task, if one is due."""
        # Another thread changes the original.
        running = self.running.copy()
        if not running:
            return ""
        task, began = min(running.values(), key=lambda entry: entry[1])
        named_before = task == self._named and began <= self.last_output
        # With more hosts than forks, a task goes on although none of its hosts has been named.
        goes_on = task == self._named and self._named_at == self.last_output
        silence = REPEAT_SECONDS if named_before or goes_on else SILENCE_SECONDS
        if now - self.last_output < silence or now - began < YOUNGEST_SECONDS:
            return ""
        self._named, self._named_at, self.last_output = task, now, now
        hosts = host_list([host for host, (name, _began) in running.items() if name == task])
        return f"running: [{hosts}] {task}" + (f" (for {now - began:.0f} s)" if named_before else "")
