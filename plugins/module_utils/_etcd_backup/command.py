# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program etcd-backup: its command line, and the record of each run for metrics. Timers run it, without Ansible."""

from __future__ import annotations

import argparse
import json
import os
import signal
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.errors import EtcdError
from . import backup as plan
from . import stored as etcd_stored
from .backup import Configuration, Record, RepositoryMissing
from .backup_io import (
    Outcome,
    UnverifiedSnapshot,
    back_up,
    check,
    fetch,
    find,
    initialize,
    known,
    repository,
    try_restore,
)
from .restic_repository import note_of, open_repository, read, read_record, say
from .stored import BackupError

# Commands whose output is also read by programs.
PRINTING = ("list", "find", "repository")
CONFIGURATION = "/etc/plainkube/etcd-backup/config.json"


def failure_recorded(configuration: Configuration, work: Callable[[], Outcome]) -> Outcome:
    """Prepare the repository. If that fails, the metrics report failed backups. Raises what the work raises."""
    try:
        return work()
    except BackupError as error:
        before = read_record(configuration, "backup")
        _write(configuration, "backup", failed(before, time.time(), error))
        raise


def failed(before: Record, started: float, error: BaseException) -> Record:
    """Return the record of a run that failed."""
    end = time.time()
    return replace(
        before,
        last_run=end,
        ok=False,
        proven=before.proven and not isinstance(error, UnverifiedSnapshot),
        repository_ok=not isinstance(error, RepositoryMissing),
        seconds=end - started,
        reason=str(error),
    )


def recorded(configuration: Configuration, run: str, work: Callable[[], Outcome]) -> Outcome:
    """Do the work, record the result, and write the metrics. Raises what the work raises."""
    before = read_record(configuration, run)
    started = time.time()
    record = before
    try:
        outcome = work()
        end = time.time()
        record = Record(
            last_run=end,
            last_success=outcome.as_of or end,
            ok=not outcome.fault,
            proven=True,
            seconds=end - started,
            reason=outcome.fault or outcome.text,
            snapshot=outcome.stored.described() if outcome.stored else {},
        )
        return outcome
    except BaseException as error:
        record = failed(before, started, error)
        raise
    finally:
        _write(configuration, run, record)


def _write(configuration: Configuration, run: str, record: Record) -> None:
    """Record a run. A failure to write must not hide the result of the run."""
    note = note_of(configuration, run)
    try:
        note.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(str(note), (json.dumps(asdict(record), sort_keys=True) + "\n").encode(), 0o600)
        if configuration.metrics_folder:
            path = Path(configuration.metrics_folder, f"plainkube-etcd-{run}.prom")
            write_atomically(str(path), plan.metrics_text(run, configuration.cluster, record).encode(), 0o644)
    except OSError as error:
        say(f"cannot write the record and metrics of this run: {error}")


def load_configuration(path: str) -> Configuration:
    """Return the configuration from a file. Raises BackupError."""
    try:
        values = json.loads(read(path))
    except ValueError as error:
        raise BackupError(f"{path}: not valid JSON: {error}") from None
    return plan.configuration_from(values, path)


def listing(configuration: Configuration) -> Outcome:
    """Return the snapshots of this cluster, and of those that it may have replaced, as JSON lines, oldest first.

    Raises BackupError.
    """
    stored = open_repository(configuration).snapshots(etcd_stored.SNAPSHOT_TAG)
    names = {line.name for line in etcd_stored.candidates(stored, known(configuration))}
    shown = [item for item in stored if item.lineage in names or not item.proven or item.unreadable]
    return Outcome("\n".join(json.dumps(item.described(), sort_keys=True) for item in shown), changed=False)


def found(configuration: Configuration, wanted: str, cluster_id: str) -> Outcome:
    """Return the matching stored snapshot as a line of JSON. Raises BackupError."""
    stored = find(configuration, open_repository(configuration, read_only=True), wanted, cluster_id)
    return Outcome(json.dumps(stored.described(), sort_keys=True), stored, changed=False)


def parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    main = argparse.ArgumentParser(prog="etcd-backup", description="Verified backups of etcd in a restic repository.")
    main.add_argument("--config", default=CONFIGURATION, metavar="FILE", help=f"default: {CONFIGURATION}")
    commands = main.add_subparsers(dest="command", required=True)
    backup = commands.add_parser("backup", help="store a verified snapshot, unless a recent one has the same data")
    when = backup.add_mutually_exclusive_group()
    when.add_argument(
        "--now", action="store_true", help="on demand: even if the newest one is recent, and keep it for a week"
    )
    when.add_argument("--since", metavar="TIME", help="the same, unless one was taken on demand after this time")
    commands.add_parser("check", help="check the repository and part of its data")
    commands.add_parser("rehearse", help="restore the newest snapshot into a scratch server and compare the data")
    commands.add_parser("list", help="list the stored snapshots, one JSON line each")
    init = commands.add_parser("init", help="create the repository, unless it exists or has existed before")
    there = commands.add_parser("repository", help="print the ID of the repository, or nothing if there is none")
    there.add_argument("--required", action="store_true", help="fail if there is none")
    for one in (init, there):
        one.add_argument(
            "--replaced", action="store_true", help="accept that the repository is missing or has a new ID"
        )
    out = commands.add_parser("fetch", help="write a stored snapshot to a file")
    out.add_argument("--to", required=True, metavar="FILE")
    which = commands.add_parser("find", help="print as JSON which snapshot `fetch` would write")
    for one in (out, which):
        one.add_argument(
            "--snapshot",
            default="newest",
            help="newest, the beginning of an ID, or a time: the last snapshot taken until then",
        )
        one.add_argument("--cluster-id", default="", help="etcd's ID of the cluster, if it is not this one")
    return main


def _since(configuration: Configuration, options: argparse.Namespace) -> datetime:
    """Return the time after which an existing snapshot makes a new one unnecessary. Raises BackupError."""
    now = datetime.now(timezone.utc)
    if options.now:
        return now
    if not options.since:
        return now - timedelta(minutes=configuration.fresh_minutes)
    try:
        return etcd_stored.parse_moment(options.since)
    except ValueError as error:
        raise BackupError(f"--since: {error}") from None


def _end(_number: int, _frame: Any) -> None:
    raise BackupError("terminated by a signal before it finished")


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the command line and return the exit code."""
    options = parser().parse_args(arguments)
    signal.signal(signal.SIGTERM, _end)
    os.umask(0o077)
    try:
        there = load_configuration(options.config)
        on_demand = options.command == "backup" and bool(options.now or options.since)
        work: dict[str, Callable[[], Outcome]] = {
            "backup": lambda: recorded(there, "backup", lambda: back_up(there, _since(there, options), on_demand)),
            "check": lambda: recorded(there, "check", lambda: check(there)),
            "rehearse": lambda: recorded(there, "rehearsal", lambda: try_restore(there)),
            "list": lambda: listing(there),
            "init": lambda: failure_recorded(there, lambda: initialize(there, options.replaced)),
            "repository": lambda: failure_recorded(
                there, lambda: repository(there, options.replaced, options.required)
            ),
            "fetch": lambda: fetch(there, options.snapshot, options.cluster_id, options.to),
            "find": lambda: found(there, options.snapshot, options.cluster_id),
        }
        outcome = work[options.command]()
    except (EtcdError, OSError) as error:
        print(f"etcd-backup {options.command}: {error}", file=sys.stderr, flush=True)
        return 1
    if outcome.text:
        say(outcome.text if outcome.changed or options.command in PRINTING else f"unchanged: {outcome.text}")
    if outcome.fault:
        print(f"etcd-backup {options.command}: {outcome.fault}", file=sys.stderr, flush=True)
        return 1
    return 0
