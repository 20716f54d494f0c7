# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fault of a drill on one host. A unit injects it, waits, rolls it back, and then removes itself.

The unit runs before there is a fault, and needs no controller. Every start but the first only rolls back: after a
crash, after systemd's time limit, after a rollback that failed, and at the next boot.
"""

from __future__ import annotations

import contextlib
import json
import shutil
import signal
import socket
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.atomic_files import sync_directory, write_atomically
from .._base.errors import PlainkubeError
from .._base.text_files import HEADER
from .._base.waiting import wait_for
from .._host import sshd_config
from .._host.run_lock import holding
from .._lifecycle.drain import ANNOTATION
from . import drill_host, packets
from .drill_host import OF_UNITS, ORDER, REASON, DrillError, read

UNIT = "plainkube-drill.service"
UNIT_FILE = Path("/etc/systemd/system", UNIT)
# A cordon outlasts a reboot, so what removes it must too.
DIRECTORY = Path("/var/lib/plainkube/drill")
# For each run: RUN.wanted, without which its fault ends, and RUN.json, which tells what has happened.
NOTES = Path("/run/plainkube-drill")
PAUSE_SECONDS = 0.2
START_SECONDS = 30
ROLLBACK_SECONDS = 150
# It is not ordered after other units: while it stops, it could not start them.
UNIT_TEXT = f"""# {HEADER}. It removes itself when the drill is over.
[Unit]
Description=fault of a drill; stop this unit to roll it back
StartLimitIntervalSec=0

[Service]
ExecStart={{command}}
RuntimeMaxSec={{seconds}}
TimeoutStopSec={ROLLBACK_SECONDS}
KillMode=mixed
Restart=on-failure
RestartSec=3

[Install]
WantedBy=multi-user.target
"""


def begin(files: Mapping[str, str], order: Mapping[str, Any]) -> dict[str, Any]:
    """Start the unit, and return its note as soon as the fault is there. Raises DrillError.

    order: run, seconds, and the fault: stop, kill or freeze with units, drop with ssh_ports, or uncordon with api.
    """
    if drill_host.is_active(UNIT):
        raise DrillError(f"the fault of another drill is still there: see journalctl -u {UNIT}")
    # What does not run now must not run afterwards.
    units = {kind: list(filter(drill_host.is_active, order.get(kind, ()))) for kind in OF_UNITS}
    drops = [_resolved(drop) for drop in order.get("drop", ())]
    table = packets.table(drops, [*order["ssh_ports"], *sshd_config.ports()]) if drops else ""
    command = drill_host.install(DIRECTORY, files, {**order, **units, "table": table})
    NOTES.mkdir(mode=0o700, exist_ok=True)
    _wanted(order["run"]).touch()
    text = UNIT_TEXT.format(command=" ".join(command), seconds=order["seconds"] + ROLLBACK_SECONDS)
    write_atomically(str(UNIT_FILE), text.encode(), 0o644)
    drill_host.run("systemctl", "enable", UNIT)
    sync_directory(str(UNIT_FILE.with_name("multi-user.target.wants")))
    drill_host.run("systemctl", "start", UNIT)
    wait_for(lambda: not {"injected", "error"} & _note(order["run"]).keys(), START_SECONDS, PAUSE_SECONDS)
    note = _note(order["run"])
    if "injected" not in note:
        raise DrillError(note.get("error") or f"{UNIT} has not started: see journalctl -u {UNIT}")
    return note


def end(run: str) -> dict[str, Any]:
    """End the fault of a run if it is still there, and return its note. Raises DrillError if it stays."""
    _wanted(run).unlink(missing_ok=True)
    if read(DIRECTORY / ORDER).get("run") == run:
        # In case somebody has stopped the unit, and its only attempt has failed. It may be gone by now.
        with contextlib.suppress(DrillError):
            drill_host.run("systemctl", "start", UNIT)
    if wait_for(lambda: read(DIRECTORY / ORDER).get("run") == run, ROLLBACK_SECONDS, PAUSE_SECONDS):
        raise DrillError(f"{_note(run).get('error', 'the rollback has not ended')}; see journalctl -u {UNIT}")
    note = _note(run)
    (NOTES / f"{run}.json").unlink(missing_ok=True)
    with contextlib.suppress(OSError):
        NOTES.rmdir()
    return note


def main() -> int:
    """Run as the unit. After any exit code but 0, systemd starts it again."""
    order = read(DIRECTORY / ORDER)
    run = order["run"]
    signal.signal(signal.SIGTERM, lambda *_signal: _wanted(run).unlink(missing_ok=True))
    # Later runs wait for the run lock until the host is whole again.
    with contextlib.ExitStack() as lock:
        try:
            if _wanted(run).exists() and not _note(run):
                lock.enter_context(holding(run))
                _record(run, began=time.time())
                _inject(order)
                _record(run, injected=time.time())
                wait_for(_wanted(run).exists, order["seconds"], PAUSE_SECONDS, longest=PAUSE_SECONDS)
        except PlainkubeError as error:
            _record(run, error=str(error))
        _wanted(run).unlink(missing_ok=True)
        # During a shutdown, nothing can be started. The next boot does it.
        if commands.printed_by(["systemctl", "is-system-running"]).strip() == "stopping":
            return 0
        try:
            _record(run, ending=_note(run).get("ending") or time.time())
            _roll_back(order)
        except DrillError as error:
            _record(run, error=f"the rollback has failed: {error}")
            return 1
        _record(run, ended=time.time())
        drill_host.run("systemctl", "disable", "--no-reload", UNIT)
        UNIT_FILE.unlink()
        shutil.rmtree(DIRECTORY)
        drill_host.run("systemctl", "daemon-reload")
    return 0


def _inject(order: Mapping[str, Any]) -> None:
    if order["table"]:
        drill_host.run("nft", "--file", "-", text=order["table"])
    if order["kill"]:
        drill_host.run("systemctl", "kill", "--kill-who=main", "--signal=KILL", *order["kill"])
    if order["freeze"]:
        drill_host.run("systemctl", "kill", "--signal=STOP", *order["freeze"])
    # Also those that were killed: systemd would restart them within seconds.
    if units := order["stop"] + order["kill"]:
        drill_host.run("systemctl", "stop", "--no-block", *units)


def _roll_back(order: Mapping[str, Any]) -> None:
    if order["table"]:
        drill_host.run("nft", "--file", "-", text=packets.DELETION)
    for unit in order["freeze"]:
        # After a reboot, it may not have a process yet.
        with contextlib.suppress(DrillError):
            drill_host.run("systemctl", "kill", "--signal=CONT", unit)
    if units := order["stop"] + order["kill"]:
        drill_host.run("systemctl", "start", *units)
    if order.get("uncordon"):
        path = f"/api/v1/nodes/{order['uncordon']}"
        node = drill_host.ask_api(order["api"], path)
        if node["metadata"].get("annotations", {}).get(ANNOTATION) == REASON:
            del node["metadata"]["annotations"][ANNOTATION]
            node["spec"].pop("unschedulable", None)
            drill_host.ask_api(order["api"], path, node)


def _resolved(drop: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a drop with the addresses that its name has for this host."""
    if "name" not in drop:
        return drop
    try:
        return {**drop, "addresses": [found[4][0] for found in socket.getaddrinfo(drop["name"], None)]}
    except OSError as error:
        raise DrillError(f"cannot resolve {drop['name']}: {error.strerror}") from None


def _wanted(run: str) -> Path:
    return NOTES / f"{run}.wanted"


def _note(run: str) -> dict[str, Any]:
    return read(NOTES / f"{run}.json")


def _record(run: str, **news: Any) -> None:
    print(news.get("error") or f"fault: {', '.join(news)}", flush=True)
    NOTES.mkdir(mode=0o700, exist_ok=True)
    write_atomically(str(NOTES / f"{run}.json"), json.dumps({**_note(run), **news}).encode(), 0o600)
