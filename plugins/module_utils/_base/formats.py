# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The versions of everything that is stored. docs/releases.md lists them. CONTRIBUTING.md says when to raise one."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Format:
    """A stored format. version: the one that this release writes. It also reads all earlier ones."""

    name: str
    version: int

    def fault(self, found: Any, where: str) -> str:
        """Return why this release cannot read a version, empty if it can.

        found: a number, or its digits; None if the data is from before it had a version.
        """
        text = "1" if found is None else str(found)
        if not (text.isascii() and text.isdigit() and len(text) < 100 and int(text)):
            return (
                f"{where} has the invalid {self.name} format {found!r}. The format is a number, at most {self.version} "
                "for this release of plainkube.cluster"
            )
        if int(text) > self.version:
            return (
                f"{where} has {self.name} format {text}, but this release of plainkube.cluster only knows formats up "
                f"to {self.version}. Upgrade the collection"
            )
        return ""


STATE_DIRECTORY = Format("state directory", 3)
SEALED_STATE = Format("sealed state", 1)
BACKUP = Format("backup", 2)
SNAPSHOT_MANIFEST = Format("manifest", 1)
RESTORE_JOURNAL = Format("restore journal", 1)
MIGRATION_JOURNAL = Format("migration journal", 1)
HOST_FILES = Format("host files", 2)
CLUSTER_RECORD = Format("cluster record", 1)
TENANTS = Format("tenants document", 1)
BASELINE = Format("baseline", 1)


def version_in(text: str) -> str | None:
    """Return the version in a file that has nothing else but comments, None if the file is empty."""
    return " ".join(line.strip() for line in text.splitlines() if line.strip()[:1] not in ("", "#")) or None
