# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The run lock: which of several runs may change a host. The latest one may.

A run reads the locks of all its hosts, and then takes each with a higher number, so all hosts agree on which run is
later. It interrupts nothing before it has all of them. An interruption holds the lock of its host until the process is
ready again, and a later run waits for that. So two runs never interrupt two members, and a killed run blocks nobody.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
from collections.abc import Iterator, Mapping
from typing import IO, Any

from .._base.errors import PlainkubeError

# In /run, so that a full disk does not stop a run.
PLACE = "/run/plainkube-run.json"
# For tests, whose hosts share a machine.
PLACE_VARIABLE = "PLAINKUBE_CLAIM_FILE"


class SupersededError(PlainkubeError):
    """A newer run has taken over, or may have."""


def read_lock() -> dict[str, Any]:
    """Return the holder of this host's lock: number, id and who. Empty if there is none."""
    with contextlib.suppress(FileNotFoundError), _locked("r", fcntl.LOCK_SH) as stream:
        return _read(stream)
    return {}


def acquire(run: Mapping[str, Any]) -> None:
    """Take this host's lock, or let the run continue if no newer one has taken it. Raises SupersededError.

    run: its id, who started it, whether it begins with this call, and its number (0 for the next on this host).
    """
    if not run["begins"]:
        _require_own(read_lock(), run["id"])
        return
    with _locked("a+", fcntl.LOCK_EX) as stream:
        found = _read(stream)
        number = run["number"] or found.get("number", 0) + 1
        if found and (found["number"], found["id"]) > (number, run["id"]):
            _require_own(found, run["id"])
        stream.truncate(0)
        stream.write(json.dumps({"number": number, "id": run["id"], "who": run["who"]}))


@contextlib.contextmanager
def holding(run: str | None, strict: bool = True) -> Iterator[None]:
    """Keep newer runs waiting inside this context. Raises SupersededError if one has taken over.

    run: its id, or None for a task that takes no part. strict: also refuse if a reboot has removed the lock.
    """
    if not run:
        yield
        return
    with _locked("a+", fcntl.LOCK_SH) as stream:
        found = _read(stream)
        _require_own(found, run)
        if strict and not found:
            raise SupersededError(
                "This host has rebooted during the run, and no longer knows whether another run has started. This one "
                "stops without further changes: start it again."
            )
        yield


def _require_own(found: Mapping[str, Any], run: str) -> None:
    if found and found["id"] != run:
        raise SupersededError(
            f"{found['who']} has started another run on this cluster, so this one stops without further changes. "
            "Wait until the other run has ended, then start this one again if it is still needed."
        )


@contextlib.contextmanager
def _locked(mode: str, lock: int) -> Iterator[IO[str]]:
    with open(os.environ.get(PLACE_VARIABLE) or PLACE, mode, encoding="utf-8") as stream:
        fcntl.flock(stream, lock)
        yield stream


def _read(stream: IO[str]) -> dict[str, Any]:
    stream.seek(0)
    # A run may have been killed while it wrote. Locks of earlier releases have no number.
    with contextlib.suppress(ValueError):
        return {"number": 0, **json.loads(stream.read())}
    return {}
