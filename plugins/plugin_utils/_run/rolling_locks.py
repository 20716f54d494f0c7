# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rolling locks: running hosts one after the other, across the workers of a run."""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ...module_utils._base.errors import PlainkubeError

# Seconds between two checks whether it is a host's turn.
PAUSE = 0.25


class RollingLockError(PlainkubeError):
    """A host must not take its turn because another host has failed."""


def refusal(host: str, fault: str) -> str:
    """Return the message of hosts that do not get their turn."""
    fault = fault.rstrip(".")
    return f"Nothing was restarted here, because it failed on {host}: {fault}. Fix that first, then run this again."


@contextmanager
def rolling_lock(directory: str, lock: str, roll: str, host: str) -> Iterator[None]:
    """Hold the lock inside this context. If it fails or dies, later hosts of the same roll get RollingLockError.

    directory: a directory that only this run uses, the same for all its workers. lock: turns with the same lock never
    run at the same time. roll: identifies a task of the run. Failures do not affect later tasks with the same lock:
    these may repair the host.
    """
    place = Path(directory, "turns-" + _digest(lock))
    note = Path(f"{place}-{_digest(roll)}")
    with place.open("a") as stream:
        # The kernel releases the lock when this process ends, for whatever reason.
        fcntl.flock(stream, fcntl.LOCK_EX)
        if note.exists():
            taken = json.loads(note.read_text())
            # The same host may try again (until, retries).
            if taken["host"] != host:
                fault = taken["fault"] or "it was interrupted"
                raise RollingLockError(refusal(taken["host"], fault))
        # Written before the turn, so that it also exists if this process is killed during the turn.
        note.write_text(json.dumps({"host": host, "fault": ""}))
        try:
            yield
        except BaseException as error:
            fault = (str(error).strip() or type(error).__name__).splitlines()[0]
            note.write_text(json.dumps({"host": host, "fault": fault}))
            raise
        note.unlink()


@contextmanager
def parallel_rolling_lock(directory: str, lock: str, roll: str, host: str, most: int) -> Iterator[None]:
    """Run one host first, and then as many in parallel as have succeeded, up to most.

    If a host fails or its process dies, no other host starts: RollingLockError. The arguments are those of
    rolling_lock().
    """
    place = Path(directory, f"growing-{_digest(lock + roll)}")
    while not _begin(place, host, most):
        time.sleep(PAUSE)
    try:
        yield
    except BaseException as error:
        with _roll(place) as state:
            fault = (str(error).strip() or type(error).__name__).splitlines()[0]
            state["fault"] = state["fault"] or [host, fault]
            state["running"].pop(host, None)
        raise
    with _roll(place) as state:
        state["running"].pop(host, None)
        state["done"] += 1


def _begin(place: Path, host: str, most: int) -> bool:
    """Return whether this host can start now, and record it."""
    with _roll(place) as state:
        for other, process in state["running"].items():
            if not _exists(process):
                state["fault"] = state["fault"] or [other, "it was interrupted"]
        if state["fault"]:
            other, fault = state["fault"]
            raise RollingLockError(refusal(other, fault))
        if len(state["running"]) >= min(most, max(1, state["done"])):
            return False
        state["running"][host] = os.getpid()
        return True


def _exists(process: int) -> bool:
    """Return whether a worker of this run exists. A controller with macOS has no /proc."""
    try:
        os.kill(process, 0)
    except ProcessLookupError, PermissionError:  # the second: another user's process has its number now
        return False
    return True


@contextmanager
def _roll(place: Path) -> Iterator[dict[str, Any]]:
    """Yield the number of finished hosts, the running ones, and the first failure. Changes are saved."""
    with place.open("a+") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        stream.seek(0)
        state = json.loads(stream.read() or '{"done": 0, "running": {}, "fault": null}')
        try:
            yield state
        finally:
            stream.truncate(0)
            stream.write(json.dumps(state))


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]
