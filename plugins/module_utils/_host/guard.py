# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lock-out guard: a host rolls a change back by itself, unless the controller confirms it over a new connection.

Hosts run this as a program, in a transient unit that outlives the connection. If a host reboots before the change is
confirmed, the rollback at boot restores the same files.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base import commands, processes
from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from . import undo

PROGRAM = "/usr/local/lib/plainkube/lockout-guard"
LOCK = "/run/plainkube-guard.lock"
# Next to the component's undo data, so that it ends with them.
NOTE = "guard.json"
PAUSE_SECONDS = 1
COMMAND_SECONDS = 60
# The answers to a confirmation.
CONFIRMED, ROLLED_BACK, OLD_CONNECTION, OTHER_RUN = "confirmed", "rolled back", "old connection", "other run"


class GuardError(PlainkubeError):
    """The guard cannot be started, or cannot roll back."""


@contextlib.contextmanager
def armed(component: str, run: str, seconds: int, units: Mapping[str, Sequence[str]]) -> Iterator[None]:
    """Guard the change that is made in this context. The time runs from its end. Raises GuardError.

    units: running (they read the previous files again), stopped (they are stopped again), and new (also disabled).
    """
    with _locked():
        # If an earlier change is still unconfirmed, the way back leads to the state before that one.
        earlier = _read(component).get("units", {})
        known = {name for names in earlier.values() for name in names}
        units = {kind: [*earlier.get(kind, ()), *sorted(set(names) - known)] for kind, names in units.items()}
        note = {"units": units, "run": run, "connection": connection()}
        _write(component, {**note, "until": time.monotonic() + seconds})
        try:
            unit = f"--unit=plainkube-lockout-guard-{os.getpid()}"
            about = f"--description=Roll back the change of {component} unless it is confirmed"
            _run("systemd-run", "--quiet", "--collect", "--service-type=exec", unit, about, PROGRAM, component)
            yield
        finally:
            if _read(component):
                _write(component, {**note, "until": time.monotonic() + seconds})


def confirm(component: str, run: str) -> str:
    """Keep a run's change for good if this call has come over another connection than the change. Return the answer."""
    with _locked():
        note = _read(component)
        if not note:
            return ROLLED_BACK
        if note["run"] != run:
            return OTHER_RUN
        if note["connection"] and note["connection"] == connection():
            return OLD_CONNECTION
        undo.forget(component, undo.FOLDER)
        return CONFIRMED


def ssh_process(proc: str = "/proc") -> processes.Stat | None:
    """Return the sshd process that serves this connection, or None if this is not SSH."""
    process = processes.stat_of(os.getpid(), proc)
    while process and not process.name.startswith("sshd"):
        process = processes.stat_of(process.parent, proc)
    return process


def connection() -> str:
    """Return what tells this SSH connection from all others, or an empty string if this is not SSH."""
    process = ssh_process()
    return f"{process.pid} {process.started}" if process else ""


def roll_back(component: str, units: Mapping[str, Sequence[str]]) -> None:
    """Restore the previous files, and let the units use them. Raises GuardError and OSError."""
    for verb, names in (("stop", [*units["stopped"], *units["new"]]), ("disable", units["new"])):
        for name in names:
            # The change may have been cut off before it wrote the unit.
            with contextlib.suppress(GuardError):
                _run("systemctl", verb, "--", name)
    undo.restore(component, undo.FOLDER)
    _run("systemctl", "daemon-reload")
    if units["running"]:
        try:
            _run("systemctl", "reload-or-restart", "--", *units["running"])
        except GuardError:
            # An sshd that got its port from a socket dies at a reload.
            _run("systemctl", "restart", "--", *units["running"])
    undo.forget(component, undo.FOLDER)


def watch(component: str) -> int:
    """Wait until the change is confirmed, or roll it back when its time is up. Return the exit code."""
    while True:
        with _locked():
            note = _read(component)
            if not note:
                return 0
            if time.monotonic() >= note["until"]:
                try:
                    roll_back(component, note["units"])
                except (GuardError, OSError) as error:
                    print(f"{component}: the change was not confirmed, and cannot be rolled back: {error}")
                    return 1
                print(f"{component}: the change was not confirmed over a new connection, and has been rolled back.")
                return 0
        time.sleep(PAUSE_SECONDS)


def main() -> int:
    """Watch the change of the component that the command line names."""
    return watch(sys.argv[1])


def _run(*argv: str) -> None:
    commands.output(argv, GuardError, COMMAND_SECONDS)


def _read(component: str) -> dict[str, Any]:
    note: dict[str, Any] = json.loads(text_of(f"{undo.FOLDER}/{component}/{NOTE}") or "{}")
    return note


def _write(component: str, note: Mapping[str, Any]) -> None:
    own = Path(undo.FOLDER, component)
    own.mkdir(mode=0o700, parents=True, exist_ok=True)
    write_atomically(str(own / NOTE), json.dumps(note).encode(), 0o600)


@contextlib.contextmanager
def _locked() -> Iterator[None]:
    # Only root can open it, so nobody else can hold the guard up.
    with os.fdopen(os.open(LOCK, os.O_WRONLY | os.O_CREAT, 0o600), "w") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        yield
