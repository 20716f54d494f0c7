# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copies the keys of a running etcd's v2 store, and replaces the old data with the copy.

Everything before the freeze happens while clients write: read all keys and follow the events into a scratch server of
the new version on loopback; take its snapshot and compare it with what was copied; read everything again and compare;
restore the snapshot next to each member's data. Then the writers are frozen, and little is left to do: the last changes
are saved to a file, the members switch their data directories, and the last changes are written to the new cluster,
read back and compared. Any failure before the end restores the old data.
"""

from __future__ import annotations

import contextlib
import shutil
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..._base.atomic_files import sync_directory
from ..._base.commands import search_path
from ..._base.errors import EtcdError
from ..._base.present import present
from ..._base.waiting import wait_for
from ..._etcd.client import Connection, Etcdctl, Refused, last_words, program_path, run_command
from ..._etcd.cluster import View, problems
from ..._etcd.cluster_io import survey
from ..._etcd.gateway import Gateway, KeysV2, as_int
from ..._etcd.proofs import SnapshotProof
from ..._etcd_restore import restore, restore_io, restore_journal
from ..._etcd_restore.restore_journal import Layout
from ..._etcd_restore.scratch_server import ScratchServer
from . import states, transfer
from . import v2_files as files
from .census import COPIES_ON_DISK, Census, Rules, census_faults, room_faults, source_faults
from .cluster_requests import PAUSE_SECONDS, v2_indexes, v3_keys, wait_until_healthy, wait_until_served, write_last
from .states import Entry, MigrationError
from .store_mirror import Change, Leaf, Mirror, base_of, bucket, compare, moved
from .write_requests import size_of

COMMAND_SECONDS = 90.0
SAVE_SECONDS = 600.0
STAGE_SECONDS = 600.0
# Each round copies what was written during the one before; what is missing after the last is copied during the freeze.
ROUNDS = 5
STILL_ATTEMPTS = 5


# --- The work ---------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class LocalMember:
    """A member on this host, and the commands that stop and start it with its old and its new data."""

    name: str
    data_dir: str
    stop_command: tuple[str, ...] = ()
    start_command: tuple[str, ...] = ()
    new_stop_command: tuple[str, ...] = ()
    new_start_command: tuple[str, ...] = ()


@dataclass(frozen=True)
class Settings:
    """The settings of a migration."""

    connection: Connection
    work_dir: str
    etcd: str
    rules: Rules
    members: tuple[LocalMember, ...] = ()
    freeze_command: tuple[str, ...] = ()
    thaw_command: tuple[str, ...] = ()
    still_seconds: float = 0.3
    revision_slack: int = 1_000_000_000
    deadline: float = 60.0


class Migration:
    """One run. Phases in order: examine, copy, stage, freeze, swap, finish. Undo is possible before the end."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.connection = settings.connection
        self.workspace = transfer.Workspace(settings.work_dir)
        self.entry = Entry("", "")
        self.census = Census()
        self._source: transfer.Source | None = None
        self.mirror = Mirror(settings.rules.profile)
        # Each reader keeps its own position: these look for writes after the freeze, the other for hidden keys.
        self.logs: dict[str, transfer.Log] = {}
        self.hidden_log: transfer.Log | None = None
        self.hidden: set[str] = set()
        # All members of the cluster, by name.
        self.peer_urls: dict[str, list[str]] = {}
        self.seconds: dict[str, float] = {}
        self.frozen = 0.0
        self._clock = time.monotonic()
        # Clients may have written to the new cluster of a run that was killed. Its data is then kept in these
        # directories.
        self.was_killed = False
        self.set_aside: list[str] = []

    # Helpers

    @contextlib.contextmanager
    def locked(self) -> Iterator[None]:
        """Lock out other migrations, and restores of this host's members. Raises EtcdError if one is active."""
        # Members with a common parent directory share its lock.
        layouts = [restore_io.find_layout(member.data_dir, "") for member in self.settings.members]
        by_directory = {str(Path(places.journal).parent): places for places in layouts}
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.workspace.locked())
            for places in by_directory.values():
                stack.enter_context(restore_io.restore_lock(places))
            yield

    def lap(self, name: str) -> None:
        """Record how long a part of the work took."""
        now = time.monotonic()
        self.seconds[name] = round(now - self._clock, 3)
        self._clock = now

    @contextlib.contextmanager
    def timed(self, name: str) -> Iterator[None]:
        """Record how long a part takes that runs in parallel with others."""
        began = time.monotonic()
        yield
        self.seconds[name] = round(time.monotonic() - began, 3)

    def note(self, state: str, **facts: Any) -> None:
        """Write the next journal entry."""
        self.entry = self.workspace.note(self.entry.at(state, **facts))

    def each_member(self, action: Callable[[LocalMember], Any], but: str = "") -> None:
        """Run an action for all members of this host in parallel. Raises the first error after all have ended."""
        members = [member for member in self.settings.members if member.name != but]
        with ThreadPoolExecutor(len(members) or 1) as pool:
            futures = [pool.submit(action, member) for member in members]
        for future in futures:
            future.result()

    def command(self, argv: tuple[str, ...], what: str) -> None:
        """Run one of the given commands. Raises MigrationError."""
        if argv:
            finished = run_command(list(argv), COMMAND_SECONDS)
            if finished.rc:
                raise MigrationError(f"{what} failed: '{' '.join(argv)}': {last_words(finished)}")

    # Examine

    def served(self) -> bool:
        """Return whether there is a v2 store with keys. Raises EtcdError."""
        for endpoint in self.connection.endpoints:
            keys = KeysV2(self.connection, endpoint)
            try:
                node, _index = keys.get("/", quorum=False)
                return bool(node and node.get("nodes")) or bool(self.find_hidden())
            except Refused as error:
                if error.status != 404:
                    raise
                return False
            except EtcdError:
                if endpoint == self.connection.endpoints[-1]:
                    raise
            finally:
                keys.close()
        return False

    def find_hidden(self) -> set[str] | None:
        """Return the hidden paths that a member of this host knows, None if this host has no member.

        Continues in the member's log where the last call stopped.
        """
        member = self.member_here()
        if member and self.settings.rules.hidden_keys != "leave":
            if self.hidden_log is None:
                self.hidden |= transfer.hidden_in_snapshot(member.data_dir)
                self.hidden_log = transfer.Log(member.data_dir)
            self.hidden |= transfer.hidden_in_log(self.hidden_log)
            self.hidden |= self.mirror.hidden
        return self.hidden if member else None

    def member_here(self) -> LocalMember | None:
        """Return a member whose files are readable."""
        there = (member for member in self.settings.members if Path(member.data_dir, "member").is_dir())
        return next(there, None)

    def log_of(self, member: LocalMember) -> transfer.Log:
        """Return the reader of a member's log, which keeps its position."""
        return self.logs.setdefault(member.name, transfer.Log(member.data_dir))

    def examine(self) -> list[str]:
        """Return what prevents a migration, as far as it is known before anything is read. Raises EtcdError."""
        view = survey(self.connection)
        healthy = [seen.endpoint for seen in view.members if seen.healthy and seen.endpoint]
        if not healthy:
            return problems(view)
        # Everything that a member answers is already in its own log, so read from the member whose log is read too.
        here = self.member_here()
        own = [seen.endpoint for seen in view.members if here and seen.name == here.name and seen.endpoint in healthy]
        self._source = transfer.Source(self.connection, (own or healthy)[0], lambda: self.find_hidden() or set())
        self.peer_urls = {seen.name: list(seen.member.peer_urls) for seen in view.members if seen.member}
        index = self.source.index()
        indexes, found = v2_indexes(self.connection, healthy, index), v3_keys(self.connection, healthy)
        faults = source_faults(view, self.connection.endpoints, indexes, index, found)
        faults += self._member_faults(view)
        paths = self.find_hidden()
        self.census.hidden = None if paths is None else sorted(paths)
        return faults

    def _member_faults(self, view: View) -> list[str]:
        """Return what is wrong with the members on this host, and with the programs."""
        faults = []
        known = {seen.name for seen in view.members}
        for member in self.settings.members:
            if member.name not in known:
                faults.append(f"members: {member.name} is not a member (members: {', '.join(sorted(known))})")
            if not Path(member.data_dir, "member").is_dir():
                faults.append(f"members: {member.name}: {member.data_dir} is not an etcd data folder")
        for program, purpose in (
            (self.settings.etcd, "takes the copy, so it must be of the new version"),
            ("openssl", "makes the certificate of a temporary etcd"),
        ):
            try:
                program_path(program, search_path())
            except EtcdError as error:
                faults.append(f"{error} (it {purpose})")
        host = self.host_of(restore_io.find_layout("/", "look"))
        if not host.tool or not host.tool.can_bump:
            faults.append(
                f"no program on this host can restore with a raised revision ({host.tools_seen or 'none was found'}): "
                "install etcdutl 3.5.10 or newer, of the new version"
            )
        return faults

    def host_of(self, places: Layout) -> restore.HostResources:
        """Return what this host offers for a restore."""
        connection = self.connection
        return restore_io.inspect_host(places, self.settings.etcd, connection.etcdutl, connection.etcdctl)

    def room(self) -> list[str]:
        """Return faults for file systems that are too small for the data that was counted."""
        places = {self.settings.work_dir: COPIES_ON_DISK}
        for member in self.settings.members:
            places[str(Path(member.data_dir).parent)] = restore.COPIES
        faults = []
        for directory, copies in places.items():
            # Check mode must not create the directory, so its parent is used.
            there = next(path for path in (Path(directory), *Path(directory).parents) if path.exists())
            free = restore_io.free_bytes(str(there))
            faults += room_faults(directory, free, self.census.database_bytes, copies)
        return faults

    @property
    def source(self) -> transfer.Source:
        """Return the old store, once a member to read from has been chosen."""
        return present(self._source)

    def count(self, leaf: Leaf) -> None:
        """Add a key to the census."""
        self.census.add(leaf, size_of(leaf.key) + size_of(leaf.value), self.settings.rules)

    def take_census(self) -> list[str]:
        """Read everything and return what prevents a migration."""
        self.source.scan(self.mirror, self.count, self.mirror.pending.clear)
        self.source.end()
        return self.census_faults()

    def census_faults(self) -> list[str]:
        if self.census.hidden is not None:
            self.census.hidden = sorted(self.source.hidden_there)
        return census_faults(self.census, self.settings.rules) + self.room()

    # Copy, while clients write

    @contextlib.contextmanager
    def copied(self) -> Iterator[ScratchServer]:
        """Run a scratch server with a copy of the store until the copy is saved. Raises EtcdError."""
        rules, workspace = self.settings.rules, self.workspace
        workspace.clear()
        Path(workspace.scratch).mkdir(mode=0o700)
        with ScratchServer(
            workspace.scratch, self.connection, self.settings.etcd, transfer.scratch_flags(rules)
        ) as scratch:
            self.lap("scratch")
            writer = transfer.Writer(
                scratch.connection, scratch.endpoint, transfer.SCRATCH_OPERATIONS, rules.max_request_bytes
            )

            def send() -> None:
                writer.write(self.mirror.changes(self.mirror.take(), time.time()))

            try:
                self.source.scan(self.mirror, self.count, send)
                faults = self.census_faults()
                if faults:
                    raise MigrationError("; ".join(faults))
                writer.flush()
                self.lap("copy")
                for _round in range(ROUNDS):
                    self.source.drain(self.mirror)
                    if self.mirror.unseen:
                        self.source.scan(self.mirror)
                    before = writer.written
                    send()
                    writer.flush()
                    if writer.written - before < transfer.SCRATCH_OPERATIONS and not self.mirror.unseen:
                        break
            except EtcdError as error:
                if isinstance(error, Refused) and "space" in error.reason:
                    raise MigrationError(
                        f"the copy does not fit into a database of quota_bytes {rules.quota_bytes}: {error.reason}; "
                        "raise quota_bytes, and the quota of the new servers"
                    ) from error
                raise
            finally:
                writer.end()
            self.lap("follow")
            yield scratch

    def save(self, scratch: ScratchServer, index: int) -> SnapshotProof:
        """Create a verified snapshot of the copy, and return its proof. index: of the store. Raises EtcdError."""
        workspace = self.workspace
        with self.timed("snapshot"):
            Etcdctl(scratch.connection).text("snapshot", "save", workspace.snapshot, deadline=SAVE_SECONDS)
            Path(workspace.snapshot).chmod(0o600)
            sync_directory(workspace.directory)
            scratch.stop()
            # The next steps need its disk space.
            shutil.rmtree(workspace.scratch, ignore_errors=True)
        self.note(
            states.COPIED,
            keys=self.census.keys,
            index=index,
            bump_revision=index + self.settings.revision_slack,
        )
        with self.timed("prove"):
            return restore_io.prove(workspace.snapshot, raw=False)

    def compare_copy(self) -> None:
        """Compare the snapshot with what was copied, every key and value. Raises EtcdError."""
        found = base_of(transfer.snapshot_marks(self.workspace.snapshot), self.settings.rules.profile)
        difference = compare(self.mirror.base, found)
        if difference:
            raise MigrationError(f"the snapshot differs from the data that was copied: {difference}")
        self.lap("compare")

    def scan_again(self) -> None:
        """Compare all keys and values of the store with the copy; differences are marked to be copied."""
        self.source.scan(self.mirror)
        self.source.drain(self.mirror)
        self.lap("look_again")

    # Stage, on each member

    def stage(self, proof: SnapshotProof) -> None:
        """Restore the snapshot next to the data of each member on this host. Raises EtcdError."""
        with self.timed("stage"):
            view = survey(self.connection, hashes=False)
            members = {seen.name: seen.member.peer_urls for seen in view.members if seen.member}
            bump = int(self.entry.facts["bump_revision"])
            tool = present(self.host_of(restore_io.find_layout("/", "look")).tool)

            def one(member: LocalMember) -> None:
                places = restore_io.find_layout(member.data_dir, self.entry.id)
                request = restore.Request(self.entry.id, member.name, members[member.name], members, bump)
                owner = restore_io.find_owner(places, None, None)
                # The journal of another unfinished restore must not be overwritten.
                restore.must_stage(
                    restore_io.read_journal(places),
                    self.entry.id,
                    request.fingerprint(proof.digest),
                    restore_io.inspect(places),
                )
                restore_io.stage(request, places, self.workspace.snapshot, proof, tool, owner, STAGE_SECONDS)

            self.each_member(one)
            for member in self.settings.members:
                # Only log entries after this point have to be searched while the writers are frozen.
                self.log_of(member).skip()

    # Freeze

    def freeze(self) -> None:
        """Freeze the writers, check that nothing writes any more, and save the last changes. Raises EtcdError."""
        self.source.drain(self.mirror)
        if self.mirror.unseen:
            self.scan_again()
        view = survey(self.connection, hashes=False)
        self.note(states.FREEZING, leader=view.leader.name if view.leader else "")
        self._clock = self.frozen = time.monotonic()
        self.command(self.settings.freeze_command, "freeze_command")
        index, raft_index = self.prove_still()
        if self.mirror.unseen:
            # Rare and slow: read everything while nothing changes, to find what events did not show.
            self.source.scan(self.mirror)
        self.source.end()
        now = time.time()
        changes = [list(change) for change in self.mirror.changes(self.mirror.pending, now)]
        self.workspace.keep_changes(
            {
                "id": self.entry.id,
                "changes": changes,
                "at": now,
                "keys": len(self.mirror.keys),
                "permanent": self.mirror.permanent,
            }
        )
        self.note(states.FROZEN, index=index, raft_index=raft_index, last_changes=len(changes))
        self.lap("freeze")

    def prove_still(self) -> tuple[int, int]:
        """Return the store index and the raft index at which all writes have stopped. Raises MigrationError."""
        gateway = Gateway(self.connection, self.source.endpoint)
        found = ""
        for _attempt in range(STILL_ATTEMPTS):
            self.source.drain(self.mirror)
            first = self.mirror.index
            unseen, self.mirror.unseen = self.mirror.unseen, False
            time.sleep(self.settings.still_seconds)
            # Later writes have a higher raft index; earlier ones show in the store index below.
            raft_index = as_int(gateway.call("maintenance/status", {}).get("raftIndex"))
            events = self.source.drain(self.mirror)
            found = moved(events, first, self.mirror.unseen)
            self.mirror.unseen = self.mirror.unseen or unseen
            if not found:
                gateway.close()
                return self.mirror.index, raft_index
        gateway.close()
        raise MigrationError(
            f"the writers are not frozen ({found} within {self.settings.still_seconds:g} s): stop everything that "
            "writes to etcd"
        )

    # Swap, on each member

    def require_unchanged(self, member: LocalMember, raft_index: int) -> None:
        """Check that no client has written since the freeze. Raises MigrationError."""
        log = self.log_of(member)
        written = [write for write in (files.write_of(*entry) for entry in log.advance(raft_index)) if write]
        if written:
            one = written[0]
            raise MigrationError(
                f"{member.name}: {len(written)} writes after the freeze, the first is {one.method} of {one.path}: "
                "stop everything that writes to etcd"
            )

    def swap(self) -> None:
        """Switch the members on this host to the new data. Raises EtcdError."""
        raft_index = int(self.entry.facts["raft_index"])
        self.note(states.SWAPPING)

        def stop(member: LocalMember) -> None:
            self.command(member.stop_command, f"stopping {member.name}")
            self.wait_stopped(restore_io.find_layout(member.data_dir, self.entry.id))

        # A leader that is stopped waits several seconds for a follower to take over, unless there is none.
        leader = str(self.entry.facts["leader"])
        self.each_member(stop, but=leader)
        for member in self.settings.members:
            if member.name == leader:
                stop(member)
        self.lap("stop")
        for member in self.settings.members:
            self.require_unchanged(member, raft_index)
        self.start_new()

    def start_new(self) -> None:
        """Make the new data live on the members of this host that still have the old data, and start all of them."""
        for member in self.settings.members:
            places = restore_io.find_layout(member.data_dir, self.entry.id)
            journal = restore_io.read_journal(places)
            steps = restore.swap_steps(journal, self.entry.id, restore_io.inspect(places))
            if steps is not None and journal:
                self.wait_stopped(places)
                restore_io.swap(places, journal, steps)
        self.lap("swap")
        self.each_member(lambda member: self.command(member.new_start_command, f"starting {member.name}"))
        self.note(states.SWAPPED)

    def wait_stopped(self, places: Layout) -> None:
        """Return once no server has a member's data open. Raises RestoreError if one still does."""
        wait_for(lambda: restore_io.in_use(restore_io.database_path(places)), self.settings.deadline, PAUSE_SECONDS)
        restore_io.require_stopped(places)

    # Finish

    def finish(self) -> dict[str, Any]:
        """Write the last changes to the new cluster, read them back, and check that all members hold the same data."""
        content = self.workspace.read_changes()
        if content["id"] != self.entry.id:
            raise MigrationError(
                f"{self.workspace.changes} belongs to the migration {content['id']}, not to {self.entry.id}"
            )
        wait_until_healthy(self.connection, self.settings.deadline, compare=False)
        self.lap("start")
        # The time since the changes were read counts towards the keys' TTLs.
        gone = time.time() - content["at"]
        changes = [Change(key, value, lease and bucket(lease - gone)) for key, value, lease in content["changes"]]
        if self.settings.rules.profile == "kubernetes":
            changes = [Change(*change) for change in content["changes"]]
        in_use = write_last(self.connection, changes, self.workspace.snapshot, int(self.entry.facts["bump_revision"]))
        # If this run is interrupted, the next one must not write them over what clients write from now on.
        self.workspace.keep_changes({**content, "changes": []})
        self.lap("last_changes")
        gateway = Gateway(self.connection, self.connection.endpoints[-1])
        try:
            transfer.try_writing(gateway, self.entry.id)
            answer = transfer.count_all(gateway)
        finally:
            gateway.close()
        revision, count = as_int(answer["header"]["revision"]), as_int(answer.get("count"))
        if not in_use and not content["permanent"] <= count <= content["keys"]:
            raise MigrationError(
                f"the new cluster has {count} keys, but {content['permanent']} permanent ones and at most "
                f"{content['keys']} in total were copied"
            )
        if revision <= int(self.entry.facts["index"]):
            raise MigrationError(
                f"the new cluster has revision {revision}, which must be higher than the old index "
                f"{self.entry.facts['index']}"
            )
        wait_until_healthy(self.connection, self.settings.deadline, compare=True)
        self.lap("verify")
        return {"revision": revision, "key_count": count}

    def close_members(self) -> None:
        """Mark the migration as finished in the members' own journals. The old data is kept."""
        for member in self.settings.members:
            places = restore_io.find_layout(member.data_dir, self.entry.id)
            journal = restore_io.read_journal(places)
            if journal and journal.token == self.entry.id and journal.phase == restore_journal.SWAPPED:
                restore_io.finish(places, journal)

    # Undo

    def undo(self) -> None:
        """Restore the old cluster from any state, and start the writers again. Raises EtcdError."""
        touched = self.entry.state in (states.SWAPPING, states.SWAPPED) or bool(self.entry.facts.get("touched"))
        if self._source:
            self._source.end()
        self.note(states.UNDOING, touched=touched)
        self.each_member(lambda member: self.undo_member(member, touched))
        wait_until_served(self.connection, self.settings.deadline)
        self.command(self.settings.thaw_command, "thaw_command")
        self.note(states.UNDONE, touched=False)

    def undo_member(self, member: LocalMember, touched: bool) -> None:
        """Restore one member's old data and start it."""
        places = restore_io.find_layout(member.data_dir, self.entry.id)
        journal = restore_io.read_journal(places)
        mine = journal if journal and journal.token == self.entry.id else None
        if mine and mine.phase in restore_journal.OPEN:
            # Even if no server has the data open now, one may be about to start.
            self.command(member.new_stop_command, f"stopping {member.name}")
            self.wait_stopped(places)
        steps = restore.rollback_steps(mine, restore_io.inspect(places))
        if mine and steps is not None:
            restore_io.roll_back(places, mine, steps, discard=not self.was_killed)
            self.set_aside += [places.undone] if restore_io.inspect(places).undone else []
        if touched:
            self.command(member.start_command, f"starting {member.name}")
