# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program volume-backup. Timers run it on each node, without Ansible."""

from __future__ import annotations

import argparse
import os
import signal
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.atomic_files import locked_within
from .._base.errors import PlainkubeError, printable
from .._etcd_backup.command import load_configuration
from .._etcd_backup.restic_repository import RESTIC_SECONDS
from .._etcd_backup.stored import BackupError
from . import node_backups
from .node_backups import CONFIGURATION, Stopped

PROGRAM = "/usr/local/lib/plainkube/volume-backup"


def parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    main = argparse.ArgumentParser(prog="volume-backup", description="Backups of this node's local volumes.")
    main.add_argument("--config", default=CONFIGURATION, metavar="FILE", help=f"default: {CONFIGURATION}")
    verbs = main.add_subparsers(dest="command", required=True)
    backup = verbs.add_parser("backup", help="back up some claims, or all")
    backup.add_argument("claims", nargs="*", metavar="NAMESPACE/NAME")
    backup.add_argument("--now", action="store_true", help="on demand: keep the backups for a week")
    backup.add_argument("--replaced", action="store_true", help="accept that the repository is missing or new")
    verbs.add_parser("check", help="check the repository and part of its data")
    verbs.add_parser("rehearse", help="restore the next claim on trial")
    verbs.add_parser("resume", help="run the commands that pods wait for after a killed backup")
    return main


def _end(_number: int, _frame: Any) -> None:
    raise Stopped("terminated by a signal before it finished")


def _run(options: argparse.Namespace) -> bool:
    """Do the work, and return whether all of it has succeeded."""
    there, ok, resumes = load_configuration(options.config), True, options.command == "resume"
    Path(there.folder).mkdir(mode=0o700, parents=True, exist_ok=True)
    with Path(there.folder, "lock").open("w") as lock:
        if not locked_within(lock, 0 if resumes else RESTIC_SECONDS):
            # That run resumes its pods itself.
            if resumes:
                return True
            raise BackupError("another run has not ended: see journalctl -u 'volume-backup@*'")
        if options.command == "backup":
            outcomes = node_backups.back_up(there, options.claims, options.now, options.replaced)
        else:
            outcomes = getattr(node_backups, "resume_pods" if resumes else options.command)(there)
        try:
            for outcome in outcomes:
                print(printable(outcome.text), file=sys.stderr if outcome.fault else sys.stdout, flush=True)
                ok = ok and not outcome.fault
        finally:
            node_backups.write_metrics(there)
    return ok


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the command line and return the exit code."""
    options = parser().parse_args(arguments)
    signal.signal(signal.SIGTERM, _end)
    os.umask(0o077)
    try:
        return 0 if _run(options) else 1
    except (PlainkubeError, OSError, Stopped) as error:
        print(f"volume-backup {options.command}: {error}", file=sys.stderr, flush=True)
        return 1


def on_demand(claims: Sequence[str], replaced: bool) -> dict[str, Any]:
    """Run a backup for a playbook. Return what was stored, and what has failed."""
    if not Path(PROGRAM).exists():
        return {"lines": [], "faults": ["backups of volumes are not set up: run site.yml"]}
    done = commands.run([PROGRAM, "backup", "--now", *(["--replaced"] if replaced else []), *claims], RESTIC_SECONDS)
    return {"lines": done.stdout.splitlines(), "faults": done.stderr.splitlines() if done.rc else []}
