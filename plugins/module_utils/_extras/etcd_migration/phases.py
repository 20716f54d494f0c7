# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whole migrations, for members that are all on this host, and single phases for members on several hosts."""

from __future__ import annotations

import contextlib
import os
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..._base.errors import PlainkubeError
from ..._etcd.proofs import SnapshotProof
from ..._etcd_restore import restore_io
from ..._etcd_restore.restore_journal import SWAPPED
from . import states, transfer
from .migration import LocalMember, Migration
from .states import Entry, MigrationError
from .store_mirror import Mirror, base_of


def new_id() -> str:
    """Return a new migration ID, which is also the token of the new cluster."""
    return f"migration-{os.urandom(5).hex()}"


def recover(migration: Migration, back: bool = False) -> str:
    """Finish or undo an interrupted run, and return the state it was in. Raises EtcdError.

    It is finished if most members have the new data, because clients can have written to it. With fewer members, the
    new cluster had no quorum. back: undo it in any case.
    """
    migration.entry = migration.workspace.read()
    found = migration.entry.state
    members = migration.settings.members
    switched = [member for member in members if has_new_data(migration.entry.id, member)]
    if found in states.TO_UNDO and not back and 2 * len(switched) > len(members):
        try:
            resume(migration)
        except (PlainkubeError, OSError) as error:
            raise MigrationError(
                f"the interrupted migration {migration.entry.id} cannot be finished: {error}. The v3 data stays, "
                "because clients may have written to it. Fix the cause and run this again. To return to the v2 data "
                "instead, run the phase undo"
            ) from error
    elif found in states.TO_UNDO:
        migration.was_killed = True
        migration.undo()
        migration.was_killed = False
    return found


def has_new_data(id: str, member: LocalMember) -> bool:
    """Return whether a member has the new data of a migration."""
    places = restore_io.find_layout(member.data_dir, id)
    journal, there = restore_io.read_journal(places), restore_io.inspect(places)
    return bool(journal and journal.token == id and there.kept and there.live)


def resume(migration: Migration) -> None:
    """Finish an interrupted migration. Raises EtcdError."""
    for member in migration.settings.members:
        places = restore_io.find_layout(member.data_dir, migration.entry.id)
        journal = restore_io.read_journal(places)
        # With the new data, only the old version has to stop, which a reboot may have started.
        commands = {member.stop_command} - {member.new_stop_command}
        if not journal or journal.phase != SWAPPED:
            commands = {member.stop_command, member.new_stop_command}
        for command in commands:
            migration.command(command, f"stopping {member.name}")
    migration.start_new()
    migration.note(states.DONE, **migration.finish())


def migrate(migration: Migration) -> dict[str, Any]:
    """Migrate a cluster whose members are all on this host. Raises EtcdError after undoing all changes."""
    began = time.monotonic()
    prepare(migration)
    try:
        # Saving and restoring mostly wait for other programs and the disk.
        with migration.copied() as scratch, ThreadPoolExecutor(2) as pool:
            saving = pool.submit(migration.save, scratch, migration.mirror.index)
            staging = pool.submit(lambda: migration.stage(saving.result()))
            migration.scan_again()
            saving.result()
            migration.compare_copy()
            staging.result()
        migration.note(states.STAGED)
    except BaseException:
        abandon(migration)
        raise
    try:
        migration.freeze()
        migration.swap()
        found = migration.finish()
    except (PlainkubeError, OSError) as error:
        try:
            migration.undo()
        except (PlainkubeError, OSError) as worse:
            raise MigrationError(f"{error}; restoring the old cluster failed too: {worse}") from error
        raise MigrationError(f"{error}; the old cluster is running as before") from error
    freeze_seconds = round(time.monotonic() - migration.frozen, 3)
    migration.note(states.DONE, **found, freeze_seconds=freeze_seconds)
    migration.close_members()
    return {**found, "freeze_seconds": freeze_seconds, "total_seconds": round(time.monotonic() - began, 3)}


def prepare(migration: Migration) -> None:
    """Check that the source can be copied, and start the journal. Raises MigrationError."""
    faults = migration.examine()
    if faults:
        raise MigrationError("; ".join(faults))
    migration.lap("examine")
    migration.entry = Entry(new_id(), migration.entry.state)
    migration.note(states.COPYING)


def copy(migration: Migration) -> SnapshotProof:
    """Create the verified snapshot, for members on several hosts. Raises EtcdError."""
    prepare(migration)
    try:
        with migration.copied() as scratch:
            proof = migration.save(scratch, migration.mirror.index)
        migration.compare_copy()
        return proof
    except BaseException:
        abandon(migration)
        raise


def freeze(migration: Migration) -> None:
    """Compare the store with the snapshot of the copy phase, and freeze the writers. Raises EtcdError."""
    migration.entry = migration.workspace.read()
    if migration.entry.state != states.COPIED:
        raise MigrationError(
            f"the migration's state is {migration.entry.state or 'not started'}: run the phase copy first"
        )
    faults = migration.examine()
    if faults:
        raise MigrationError("; ".join(faults))
    profile = migration.settings.rules.profile
    migration.mirror = Mirror(profile, base_of(transfer.snapshot_marks(migration.workspace.snapshot), profile))
    migration.scan_again()
    try:
        migration.freeze()
    except (PlainkubeError, OSError) as error:
        migration.undo()
        raise MigrationError(f"{error}; the writers were started again") from error


def finish(migration: Migration) -> dict[str, Any]:
    """Write the last changes to the new cluster of members on several hosts, and compare. Raises EtcdError."""
    migration.entry = migration.workspace.read()
    if migration.entry.state == states.DONE:
        return {"changed": False}
    if migration.entry.state != states.FROZEN:
        raise MigrationError(
            f"the migration's state is {migration.entry.state or 'not started'}: run the phase freeze first"
        )
    found = migration.finish()
    migration.note(states.DONE, **found)
    return {**found, "changed": True}


def abandon(migration: Migration) -> None:
    """Remove everything that was created before the cluster was touched."""
    if migration.source:
        migration.source.end()
    migration.workspace.clear()
    for member in migration.settings.members:
        places = restore_io.find_layout(member.data_dir, migration.entry.id)
        with contextlib.suppress(OSError):
            restore_io.clear(places)
