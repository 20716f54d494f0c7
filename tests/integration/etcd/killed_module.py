# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs the real etcd_migrate module and kills it right after a journal records a given state.

Arguments: the journal (`migration` or `restore`) and the state.
"""

from __future__ import annotations

import os
import signal
import sys
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import restore_io as etcd_restore_io
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.etcd_migration.transfer import Workspace
from ansible_collections.plainkube.cluster.plugins.modules import etcd_migrate


def main() -> None:
    journal, state = sys.argv[1:]
    # Without command-line arguments, a module reads its parameters from stdin.
    del sys.argv[1:]
    note_migration, note_restore = Workspace.note, etcd_restore_io.note

    def end_at(found: str) -> None:
        if found == state:
            os.kill(os.getpid(), signal.SIGKILL)

    def migration(workspace: Workspace, entry: Any) -> Any:
        noted = note_migration(workspace, entry)
        end_at(entry.state)
        return noted

    def restore(places: Any, entry: Any) -> None:
        note_restore(places, entry)
        end_at(entry.phase)

    if journal == "migration":
        Workspace.note = migration  # type: ignore[method-assign]
    else:
        etcd_restore_io.note = restore
    etcd_migrate.main()


if __name__ == "__main__":
    main()
