# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an etcd restore leaves on a host: directories next to the data, and a journal with its progress.

Everything that needs to know whether a restore has finished reads this; it does not depend on other etcd code.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, fields, replace

from .._base.errors import EtcdError
from .._base.formats import RESTORE_JOURNAL

# The phases of a restore on this host.
STAGED = "staged"  # the copy next to the live data is complete and checked
SWAPPING = "swapping"  # the renames have started
SWAPPED = "swapped"  # the restored data is live
FINISHED = "finished"  # the cluster is healthy with the restored data
ROLLING_BACK = "rolling-back"  # the renames back have started
ROLLED_BACK = "rolled-back"  # the old data is live again
PHASES = (STAGED, SWAPPING, SWAPPED, FINISHED, ROLLING_BACK, ROLLED_BACK)
# The live data has been touched, and the restore has not finished.
OPEN = (SWAPPING, SWAPPED, ROLLING_BACK)
# Prefixes of the tokens of undos and migrations.
UNDO, MIGRATION = "undo-", "migration-"


class RestoreError(EtcdError):
    """A restore that cannot continue."""


# --- Directories
# ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Layout:
    """The paths of a restore. Directories that it creates contain its token, so that no two restores share one."""

    token: str
    data_dir: str
    live: str
    staging: str
    staged: str
    kept: str
    undone: str
    journal: str
    # Names the run that controls this host.
    claim: str

    @property
    def live_member(self) -> str:
        """Return the member directory of the live data."""
        return f"{self.data_dir}/member"

    @property
    def kept_member(self) -> str:
        """Return the member directory of the old data."""
        return self._member(self.kept)

    @property
    def undone_member(self) -> str:
        """Return the member directory of restored data that was live until the old data came back."""
        return self._member(self.undone)

    def _member(self, directory: str) -> str:
        return f"{directory}/member" if self.live == self.data_dir else directory


def layout(data_dir: str, is_mount: bool, token: str) -> Layout:
    """Return the paths of a restore. A mount point cannot be renamed, so there the swap happens one level below it."""
    beside, inside = (f"{data_dir}/", "/member") if is_mount else (f"{data_dir}.", "")
    return Layout(
        token=token,
        data_dir=data_dir,
        live=f"{data_dir}{inside}",
        staging=f"{beside}restore-{token}",
        staged=f"{beside}restore-{token}/data{inside}",
        kept=f"{beside}before-{token}",
        undone=f"{beside}undone-{token}",
        journal=f"{beside}restore.json",
        claim=f"{beside}restore.run",
    )


@dataclass(frozen=True)
class Existing:
    """Which of a layout's directories exist."""

    live: bool
    staged: bool
    kept: bool
    undone: bool

    def __str__(self) -> str:
        names = {"live": self.live, "restored": self.staged, "old": self.kept, "undone": self.undone}
        return ", ".join(name for name, exists in names.items() if exists) or "none"


# --- The journal ------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Journal:
    """The progress of one restore. fingerprint: of the request. revision and key_count: of the restored data.

    source: what is restored, as text that is equal for equal requests. former, former_source, former_sha256: of the
    previous finished restore, or empty. cancelled: an undo asked for the rollback of this unfinished restore.
    """

    token: str
    phase: str
    fingerprint: str
    sha256: str
    revision: int
    key_count: int
    # Whether there was data before. If not, there is nothing to keep and nothing to roll back to.
    had_data: bool = True
    former: str = ""
    source: str = ""
    former_source: str = ""
    former_sha256: str = ""
    cancelled: bool = False

    @property
    def latest_finished(self) -> str:
        """Return the token of the latest restore after which clients came back, empty if there is none."""
        return self.token if self.phase == FINISHED else self.former

    @property
    def finished_source(self) -> str:
        return self.source if self.phase == FINISHED else self.former_source

    @property
    def finished_sha256(self) -> str:
        return self.sha256 if self.phase == FINISHED else self.former_sha256

    def at(self, phase: str) -> Journal:
        return replace(self, phase=phase)

    def text(self) -> str:
        return json.dumps({"format": RESTORE_JOURNAL.version, **asdict(self)}, indent=2, sort_keys=True) + "\n"


def parse_journal(text: str, path: str) -> Journal:
    """Return the journal from its content. Raises RestoreError."""
    try:
        found = json.loads(text)
        if isinstance(found, dict) and (fault := RESTORE_JOURNAL.fault(found.get("format"), path)):
            raise RestoreError(fault)
        # Another release may have written more fields.
        journal = Journal(**{one.name: found[one.name] for one in fields(Journal) if one.name in found})
    except (TypeError, ValueError) as error:
        raise RestoreError(
            f"{path} is not a valid restore journal: {error}. Find out which data is live, then remove the file"
        ) from None
    if journal.phase not in PHASES:
        raise RestoreError(f"{path}: unknown phase {journal.phase!r}; the phases are {', '.join(PHASES)}")
    return journal


def what_next(journal: Journal | None) -> str:
    """Return what to do about an unfinished restore, empty if there is none."""
    if journal is None or journal.phase not in OPEN:
        return ""
    migrates = journal.token.startswith(MIGRATION)
    playbook = "plainkube.cluster.migrate_etcd" if migrates else "plainkube.cluster.restore_etcd"
    undo = "" if migrates else """, or with -e '{"etcd_restore_undo": true}' to undo it"""
    return (
        f"The restore {journal.token} has not finished ({journal.phase}). Run {playbook} again as before to finish "
        f"it{undo}."
    )
