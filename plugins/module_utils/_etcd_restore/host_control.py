# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of an etcd or control-plane host for a restore, the run that controls it, and its services."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.errors import EtcdError, accept
from .._etcd.bbolt import open_database
from .._etcd.client import Connection, connection_from
from .._etcd.cluster import Alarm, hexadecimal
from .._etcd.cluster_io import once
from .._etcd.pages import DamagedDatabase
from .._etcd.proofs import SnapshotProof
from .._host import run_lock, units_io
from .._host.units import UnitError
from . import restore, salvaging
from . import restore_io as io
from .restore_journal import SWAPPED, Layout, RestoreError, what_next

# "activating" includes a unit that waits for its next start after a crash: it may write, or open the data, at any time.
ACTIVE = ("active", "activating", "deactivating", "reloading", "refreshing")

# Without a quorum, an API server that is told to stop waits for etcd until systemd kills it. It has no data to lose.
WRITERS_STOP_SECONDS = 15

# For calls that only use the directories that all restores share.
NO_TOKEN = "none"


# --- Which run controls a host ----------------------------------------------------------------------------------------


def read_claim(places: Layout) -> str:
    """Return the claim of the run that controls this host, empty if there is none."""
    with contextlib.suppress(FileNotFoundError):
        return Path(places.claim).read_text(encoding="utf-8").strip()
    return ""


def take_control(places: Layout, run: str) -> None:
    """Record that a run controls this host. Raises RestoreError if a later run does: later claims sort higher."""
    found = read_claim(places)
    if found > run:
        raise RestoreError(f"another run has taken over ({found.partition(' ')[2]}): this one has to stop")
    if found < run:
        write_atomically(places.claim, f"{run}\n".encode(), 0o600)
    # Each step takes the run lock again, so other playbooks never stop a restore halfway: it stops them.
    run_lock.acquire({"id": run, "who": f"A restore ({run.partition(' ')[2]})", "begins": True, "number": 0})


# --- Services ---------------------------------------------------------------------------------------------------------


def active_units(names: Sequence[str]) -> list[str]:
    """Return which of these units are running or about to start. Raises UnitError."""
    return [name for name, unit in units_io.show(list(names)).items() if unit.active in ACTIVE]


def stop(names: Sequence[str], writers: Sequence[str], deadline: float) -> None:
    """Stop and disable units. Those among writers are killed if they take too long. Raises UnitError."""
    known = [name for name, unit in units_io.show(list(names)).items() if unit.load == "loaded"]
    if not known:
        return
    units_io.systemctl("disable", known)
    if stateless := [name for name in known if name in writers]:
        # After a timeout, systemd still has the job, so it does not restart what is killed.
        with contextlib.suppress(UnitError):
            units_io.systemctl("stop", stateless, WRITERS_STOP_SECONDS)
        if stuck := active_units(stateless):
            units_io.kill(stuck)
    units_io.systemctl("stop", known, deadline)


def start(names: Sequence[str]) -> None:
    """Enable units and start them without waiting. Raises UnitError."""
    units_io.systemctl("enable", list(names))
    # Members wait for each other, and API servers for members, so a host must not wait before the next one is started.
    units_io.systemctl("start", list(names), wait=False)


@contextlib.contextmanager
def stopped(names: Sequence[str], deadline: float) -> Iterator[None]:
    """Keep units stopped while the block runs. Raises UnitError."""
    running = active_units(names)
    if running:
        units_io.systemctl("stop", running, deadline)
    try:
        yield
    finally:
        if running:
            units_io.systemctl("start", running, wait=False)


def salvage(params: Mapping[str, Any], places: Layout, member: str) -> tuple[SnapshotProof, str]:
    """Make a snapshot of a member's directory. Also returns why its log was not readable. params: of etcd_restore."""
    connection = connection_from(params)
    arguments = member, params["snapshot"], connection, params["etcd"], params["deadline"]
    if params["token"]:
        return salvaging.salvage(*arguments)
    if io.in_use(io.database_path(places)) and ask(connection):
        status = once(connection, connection.endpoints[0], lambda api: api.status())
        if Alarm(status.member_id, "CORRUPT") in (status.alarms or ()):
            raise RestoreError("this member has damaged data (alarm CORRUPT): choose another member, or a backup")
        return salvaging.save(connection, params["snapshot"], params["deadline"]), ""
    with stopped(params["units"], params["deadline"]):
        io.require_stopped(places)
        return salvaging.salvage(*arguments)


def accepted_damage(params: Mapping[str, Any], member: str, reason: str) -> str:
    """Return the warning about a snapshot without the log. Unless accepted, remove it and raise RestoreError."""
    problem = f"etcd refuses the log of {member}, so {params['snapshot']} is a copy of its database only"
    problem += f" and lacks the latest writes: {reason}"
    if not params["accept_damaged_log"]:
        Path(params["snapshot"]).unlink()
        raise RestoreError(f"{problem}. Choose another member or a backup, or add {accept('damaged_log')}")
    return problem


# --- The state of a host ----------------------------------------------------------------------------------------------

# The options of modules that inspect a host.
LOOK_ARGUMENTS: dict[str, dict[str, Any]] = {
    "data_dir": {"type": "path", "default": "/var/lib/etcd"},
    "member": {"type": "bool", "default": True},
    "unit": {"type": "str"},
    "writers": {"type": "list", "elements": "str", "default": []},
}


def restore_state(params: Mapping[str, Any]) -> dict[str, Any]:
    """Return the state of a restore on this host. params: LOOK_ARGUMENTS. Raises PlainkubeError."""
    places = io.find_layout(params["data_dir"], NO_TOKEN)
    journal = io.read_journal(places) if params["member"] else None
    if journal:
        places = io.find_layout(params["data_dir"], journal.token)
    there = io.inspect(places)
    has_data = params["member"] and io.has_data(places.live_member)
    running = params["member"] and (
        io.in_use(io.database_path(places)) or bool(params["unit"] and active_units([params["unit"]]))
    )
    restored = journal is not None and journal.phase == SWAPPED and has_data and not running
    return {
        "run": read_claim(places),
        "writing": active_units(params["writers"]) if params["writers"] else [],
        "next": what_next(journal),
        "phase": journal.phase if journal else "",
        "token": journal.token if journal else "",
        "source": journal.source if journal else "",
        "finished_token": journal.latest_finished if journal else "",
        "finished_source": journal.finished_source if journal else "",
        "finished_sha256": journal.finished_sha256 if journal else "",
        "cancelled": bool(journal and journal.cancelled),
        "restored_revision": journal.revision if journal else 0,
        "kept": places.kept if journal and there.kept else "",
        "undone": places.undone if journal and there.undone else "",
        "has_copy": bool(journal and there.staged),
        "has_data": has_data,
        "running": running,
        "written": bool(restored and journal and io.written_since(places.live_member, journal)),
    }


def ask(connection: Connection) -> dict[str, Any]:
    """Return cluster and revision of the member at the first endpoint, {} if it does not answer."""
    try:
        status = once(connection, connection.endpoints[0], lambda api: api.status())
    except EtcdError:
        return {}
    return {"cluster_id": hexadecimal(status.cluster_id), "revision": status.revision}


def revision_of(data_dir: str) -> int:
    """Return the revision of a stopped member, 0 if its database is unreadable."""
    with contextlib.suppress(DamagedDatabase, OSError):
        places = io.find_layout(data_dir, NO_TOKEN)
        with open_database(io.database_path(places), complete=False) as database:
            return database.revision
    return 0


def snapshot_facts(proof: SnapshotProof) -> dict[str, Any]:
    """Return the facts about a file for the result of a task."""
    version = restore.data_version(proof)
    return {
        "sha256": proof.digest,
        "size": proof.size,
        "revision": proof.revision,
        "key_count": proof.key_count,
        "version": restore.shown(version) if version else "",
        "old_members": sorted(member["name"] for member in proof.members),
    }
