# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A change that could lock the controller out. It stays unfinished until the controller has confirmed it."""

from __future__ import annotations

from contextlib import AbstractContextManager
from typing import Any

from .._host import guard, units_io
from .._host.units import Plan
from .messages import ChangeSet
from .transaction import Switch, host_lock


def guarded_switch(request: ChangeSet, seconds: int) -> list[dict[str, Any]]:
    """Like switch(), but the host rolls back by itself unless guard.confirm() follows within these seconds."""
    with host_lock():
        return [plan.result() for plan in GuardedSwitch(request, seconds).run()]


class GuardedSwitch(Switch):
    """A change of one component under the lock-out guard."""

    def __init__(self, request: ChangeSet, seconds: int) -> None:
        """Take the changes, and the time for their confirmation."""
        super().__init__(request)
        self.seconds = seconds

    def guarded(self) -> AbstractContextManager[None]:
        """Return a context in which the guard is armed."""
        units: dict[str, list[str]] = {"running": [], "stopped": [], "new": []}
        for name, unit in units_io.show([want.name for want in self.wanted]).items():
            units["running" if unit.running else "new" if unit.load == "not-found" else "stopped"].append(name)
        return guard.armed(self.name, self.request["run"], self.seconds, units)

    def _can_roll_back(self, before: list[Plan]) -> bool:
        return True

    def finish(self) -> None:
        """Keep the undo data: the confirmation removes it."""
