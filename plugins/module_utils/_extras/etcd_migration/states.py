# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The states of a migration's journal, and which states follow each other."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..._base.errors import EtcdError
from ..._base.formats import MIGRATION_JOURNAL


class MigrationError(EtcdError):
    """A migration that cannot continue."""


COPYING = "copying"  # the copy is being made; the old cluster is untouched
COPIED = "copied"  # the copy is a verified snapshot
STAGED = "staged"  # all members on this host have the restored copy next to their data
FREEZING = "freezing"  # the writers may be stopped
FROZEN = "frozen"  # the last changes are saved
SWAPPING = "swapping"  # members may be stopped and directories renamed
SWAPPED = "swapped"  # all members on this host run with the new data
DONE = "done"  # everything was compared; the writers may start
UNDOING = "undoing"  # the old data is being restored
UNDONE = "undone"  # the old cluster runs as before
NEXT: dict[str, tuple[str, ...]] = {
    "": (COPYING,),
    COPYING: (COPYING, COPIED, UNDOING),
    COPIED: (COPYING, STAGED, FREEZING, UNDOING),
    STAGED: (COPYING, FREEZING, UNDOING),
    FREEZING: (FREEZING, FROZEN, UNDOING),
    FROZEN: (SWAPPING, UNDOING, SWAPPED, DONE),
    SWAPPING: (SWAPPED, UNDOING),
    SWAPPED: (SWAPPED, DONE, UNDOING),
    DONE: (COPYING,),
    UNDOING: (UNDOING, UNDONE, SWAPPED),
    UNDONE: (COPYING, UNDOING),
}
# In these states, an interrupted migration has to be finished or undone before anything else.
TO_UNDO = frozenset({FREEZING, FROZEN, SWAPPING, SWAPPED, UNDOING})


@dataclass(frozen=True)
class Entry:
    """A journal entry: the migration's ID, its state, and known facts."""

    id: str
    state: str
    facts: Mapping[str, Any] = field(default_factory=dict)

    def at(self, state: str, **facts: Any) -> Entry:
        """Return the next entry. Raises MigrationError if the state cannot follow."""
        if state not in NEXT[self.state]:
            raise MigrationError(f"the migration {self.id} cannot go from state {self.state} to {state}")
        return Entry(self.id, state, {**self.facts, **facts})


def parse_entry(parsed: Any, path: str) -> Entry:
    """Return the entry from a journal's content. Raises MigrationError."""
    if isinstance(parsed, dict) and (fault := MIGRATION_JOURNAL.fault(parsed.get("format"), path)):
        raise MigrationError(fault)
    if (
        not isinstance(parsed, dict)
        or parsed.get("state") not in NEXT
        or not isinstance(parsed.get("id"), str)
        or not isinstance(parsed.get("facts"), dict)
    ):
        raise MigrationError(f"{path} is not a migration journal: check what it is, then move it away")
    return Entry(parsed["id"], parsed["state"], parsed["facts"])
