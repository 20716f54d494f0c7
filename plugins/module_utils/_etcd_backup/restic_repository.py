# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What etcd-backup works with: restic and its repository, the cluster, and the lock between hosts."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import os
import shlex
import shutil
import tempfile
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.commands import Finished
from .._base.errors import EtcdError
from .._base.mounts import missing_mount
from .._base.plain_text import unix_lines
from .._base.waiting import attempts
from .._etcd.bbolt import open_database
from .._etcd.client import Connection, Etcdctl, Refused, run_command
from .._etcd.gateway import Gateway, as_int
from . import backup as plan
from .backup import Configuration, Place, Record, RepositoryBusy, RepositoryMissing
from .local_repository import LocalRepository
from .stored import BackupError, Cluster, Stored, stored_from, uid_in

# A transfer may take long, and the systemd unit has its own timeout.
RESTIC_SECONDS = 12 * 3600.0
# The exit code of a backup that lacks files that could not be read. restic stores it all the same.
INCOMPLETE = 3
# Checks and retention lock the whole repository for some time.
BUSY_SECONDS = 900.0
BUSY_PAUSE_SECONDS = 5.0
# What a restore needs besides the copies, mainly the write-ahead log of the new member.
SPARE_BYTES = 128 << 20

LEASE_SECONDS = 60
# How long a host waits for the one that is working, so that it can take over if that one fails.
TURN_SECONDS = 1800.0
TURN_PAUSE_SECONDS = 0.25

REPLACED = "If it was replaced on purpose, run site.yml once with -e '{\"etcd_backup_new_repository\": true}'"
FSTAB, MOUNTS = "/etc/fstab", "/proc/self/mountinfo"

# The namespace whose UID identifies a Kubernetes cluster, even after its data was restored elsewhere.
NAMESPACE_KEY = "/registry/namespaces/kube-system"


def say(text: str) -> None:
    """Write a line to the journal, without buffering."""
    print(text, flush=True)


# --- The repository ---------------------------------------------------------------------------------------------------


class Restic:
    """Runs restic with the configured repository, password and keys. Its command lines contain no secrets."""

    def __init__(self, configuration: Configuration, read_only: bool = False) -> None:
        """Read the files with secrets. read_only: write neither locks nor a cache. Raises BackupError."""
        if not configuration.environment_file:
            raise BackupError("no backup repository is configured: set plainkube_backup_repository and run site.yml")
        self.configuration = configuration
        self.read_only = read_only
        self.environment = plan.parse_environment(read(configuration.environment_file), configuration.environment_file)
        self.repository = self.environment["RESTIC_REPOSITORY"]
        self.environment["RESTIC_REPOSITORY"] = plan.repository_of(self.environment)
        self.sftp = plan.sftp_arguments(self.repository, configuration.sftp_key, configuration.sftp_known_hosts)
        password = read(configuration.password_file).strip()
        if not password:
            raise BackupError(
                f"{configuration.password_file}: the file is empty, but must contain the repository's password"
            )
        hidden = [value for name, value in self.environment.items() if name != "RESTIC_REPOSITORY"]
        self.secrets = [password, *hidden]
        self.environment["RESTIC_PASSWORD_FILE"] = configuration.password_file
        self.environment["RESTIC_CACHE_DIR"] = configuration.cache
        self.environment["RESTIC_PROGRESS_FPS"] = "0.0001"

    def run(self, *arguments: str, directory: str = "/") -> str:
        """Return restic's output. directory: the working directory.

        Waits while the repository is locked, and removes stale locks. Raises RepositoryMissing, RepositoryBusy,
        BackupError.
        """
        for last in attempts(BUSY_SECONDS, BUSY_PAUSE_SECONDS):
            finished = self._run(*arguments, directory=directory)
            if finished.rc == 0:
                return finished.stdout
            words = f"{finished.stderr}\n{finished.stdout}"
            if finished.rc == INCOMPLETE:
                words = finished.stderr
                with contextlib.suppress(BackupError):
                    self.run("forget", plan.stored_id(finished.stdout))
            fault = plan.restic_fault(plan.without_secrets(words, self.secrets), self.repository, finished.rc)
            if not isinstance(fault, RepositoryBusy) or last:
                break
            self._run("unlock", directory=directory)
        raise fault

    def _run(self, *arguments: str, directory: str) -> Finished:
        return run_command(
            ["env", f"--chdir={directory}", *self._command(), *arguments], RESTIC_SECONDS, self.environment
        )

    def _command(self) -> list[str]:
        words = [self.configuration.restic, *(["--no-lock", "--no-cache"] if self.read_only else [])]
        if self.configuration.limit_upload:
            words.append(f"--limit-upload={self.configuration.limit_upload}")
        return [*words, *self.sftp]

    def json(self, *arguments: str, directory: str = "/") -> Any:
        """Return restic's JSON output. Raises the same errors as run."""
        text = self.run(*arguments, directory=directory)
        try:
            return json.loads(text or "null")
        except ValueError:
            raise BackupError(f"restic {arguments[0]}: the output is not JSON: {text[:200]!r}") from None

    def place(self) -> Place:
        """Return the repository at the configured address. Raises the same errors as run."""
        answer = self.json("cat", "config")
        return Place(plan.shown_repository(self.repository), str(answer["id"]))

    def snapshots(self, *tags: str) -> list[Stored]:
        """Return this cluster's snapshots that have all these tags, oldest first. Raises the same errors as run."""
        return stored_from(self.json(*plan.list_arguments(self.configuration.cluster, *tags)))

    def store(self, tags: Sequence[str], directory: str, paths: Sequence[str]) -> Stored:
        """Store paths below directory and return the new snapshot. Raises the same errors as run."""
        text = self.run(*plan.backup_arguments(self.configuration.cluster, tags, paths), directory=directory)
        return Stored(plan.stored_id(text), datetime.now(timezone.utc), tuple(tags))

    def restore(self, stored: Stored, target: str) -> None:
        """Restore a snapshot's files into a directory. Raises the same errors as run."""
        self.run("restore", stored.id, f"--target={target}", "--verify")

    def uid_of(self, stored: Stored) -> str:
        """Return the UID of kube-system in a snapshot's data, empty if there is none. Raises EtcdError, OSError.

        The copy has no name, so nothing remains of it, even if this is killed.
        """
        directory = self.configuration.folder if Path(self.configuration.folder).is_dir() else tempfile.gettempdir()
        if shutil.disk_usage(directory).free < stored.number("size") + SPARE_BYTES:
            raise BackupError(f"{directory} has no room for a copy")
        with tempfile.TemporaryFile(dir=directory) as copy:
            path = f"/proc/{os.getpid()}/fd/{copy.fileno()}"
            redirected = ["sh", "-c", 'exec "$@" >"$0"', path]
            dump = [*self._command(), "dump", stored.id, f"/{plan.SNAPSHOT_NAME}"]
            finished = run_command([*redirected, *dump], RESTIC_SECONDS, self.environment)
            if finished.rc:
                raise plan.restic_fault(
                    plan.without_secrets(finished.stderr, self.secrets), self.repository, finished.rc
                )
            with open_database(path) as database:
                found = database.select(lambda key: key == NAMESPACE_KEY.encode())
                return next((uid_in(item.value) for item in found), "")

    def forget(self, stored: Sequence[Stored]) -> None:
        """Remove snapshots from the repository; the next check frees their space. Raises the same errors as run."""
        if stored:
            self.run("forget", "--json", *(item.id for item in stored))

    def check(self) -> str:
        """Free the space of removed snapshots, check the repository, and return a summary. Raises the same errors as
        run.

        Without retention nothing is pruned, since this host may not have the right to delete.
        """
        subset = self.configuration.read_data_subset
        if any(self.configuration.keep.values()):
            self.run("prune")
        self.run("check", f"--read-data-subset={subset}")
        return f"the repository has no errors; {subset} of its data was read"


@contextlib.contextmanager
def memory_files() -> Iterator[Callable[[str], str]]:
    """Yield a function that returns the path of a file with a text. The file is on no disk, and ends with the block."""
    with contextlib.ExitStack() as stack:

        def file(text: str) -> str:
            # Not every build of Python has os.memfd_create.
            stream = stack.enter_context(tempfile.TemporaryFile(dir="/dev/shm", buffering=0))
            stream.write(text.encode())
            return f"/proc/{os.getpid()}/fd/{stream.fileno()}"

        yield file


def in_memory(source: Mapping[str, Any], file: Callable[[str], str]) -> Configuration:
    """Return the configuration for a repository that is not this host's own. file: from memory_files()."""
    variables = {**source["environment"], "RESTIC_REPOSITORY": source["repository"]}
    return Configuration(
        cluster=source["of"],
        host="",
        endpoints=(),
        folder=source.get("directory", ""),
        environment_file=file("".join(f"{name}={shlex.quote(str(value))}\n" for name, value in variables.items())),
        password_file=file(source["password"]),
        sftp_key=source["sftp_key"] and file(unix_lines(source["sftp_key"])),
        sftp_known_hosts=file(unix_lines(source["sftp_known_hosts"])),
    )


def note_of(configuration: Configuration, run: str) -> Path:
    """Return the file in which this host records runs of one kind."""
    return Path(configuration.folder, f"{run}.json")


def read_record(configuration: Configuration, run: str) -> Record:
    """Return the record of the last run of one kind on this host, or an empty record."""
    with contextlib.suppress(OSError, ValueError):
        return plan.record_from(json.loads(note_of(configuration, run).read_text(encoding="utf-8")))
    return Record()


def open_repository(configuration: Configuration, read_only: bool = False) -> Restic | LocalRepository:
    """Return where this host stores its backups. Raises RepositoryMissing, BackupError."""
    if not configuration.environment_file:
        return LocalRepository(configuration)
    restic = Restic(configuration, read_only)
    find_repository(configuration, restic, required=True)
    return restic


def find_repository(
    configuration: Configuration, restic: Restic, replaced: bool = False, required: bool = False, advice: str = REPLACED
) -> Place:
    """Return the repository at the configured address, and remember it. Without one, the result has no ID.

    If a disk is not mounted, its mount point shows an empty directory or an older repository. So the repository that
    this host has used before must exist, unless it was replaced. Raises RepositoryMissing, BackupError.
    """
    note = note_of(configuration, "repository")
    address = plan.shown_repository(restic.repository)
    # Version 0.3 recorded backups, but not their repository. It took no local snapshots.
    backed_up = read_record(configuration, "backup").last_success and not LocalRepository(configuration).path.exists()
    used = Place(address) if backed_up else Place()
    with contextlib.suppress(OSError, ValueError):
        used = plan.place_from(json.loads(note.read_text(encoding="utf-8")))
    if restic.repository.startswith("/"):
        texts = [Path(name).read_text() if Path(name).exists() else "" for name in (FSTAB, MOUNTS)]
        target = missing_mount(restic.repository, *texts)
        if target:
            raise RepositoryMissing(f"repository {address}: {target} is in /etc/fstab but not mounted: mount it")
    try:
        found = restic.place()
    except RepositoryMissing:
        if required:
            raise
        found = Place(address)
    fault = "" if replaced else plan.place_fault(used, found)
    if fault:
        raise RepositoryMissing(f"repository {address}: {fault}. Is its disk mounted? {advice}")
    if found.id and found != used and not restic.read_only:
        note.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(str(note), (json.dumps(asdict(found)) + "\n").encode(), 0o600)
    return found


def read(path: str) -> str:
    """Return the content of a text file. Raises BackupError."""
    try:
        return Path(path).read_text(encoding="utf-8")
    except OSError as error:
        raise BackupError(f"{path}: {error.strerror}") from None


# --- The cluster ------------------------------------------------------------------------------------------------------


def read_cluster(connection: Connection) -> Cluster:
    """Return the state of the cluster; without a quorum, that of the most advanced member.

    Raises EtcdError if no member answers.
    """
    try:
        return _described(Etcdctl(connection).json("get", NAMESPACE_KEY), quorum=True)
    except EtcdError as error:
        fault = error
    members = []
    for endpoint in connection.endpoints:
        with contextlib.suppress(EtcdError):
            answer = Etcdctl(connection.only(endpoint)).json("get", NAMESPACE_KEY, "--consistency=s")
            members.append(_described(answer, quorum=False))
    if not members:
        raise fault
    return max(members, key=lambda member: member.revision)


def _described(answer: Any, quorum: bool) -> Cluster:
    header = answer.get("header") or {}
    values = [base64.b64decode(item.get("value") or "") for item in answer.get("kvs") or ()]
    return Cluster(
        id=f"{as_int(header.get('cluster_id')) & (1 << 64) - 1:x}",
        revision=as_int(header.get("revision")),
        uid=uid_in(values[0]) if values else "",
        quorum=quorum,
    )


# --- One host at a time -----------------------------------------------------------------------------------------------


def lease_id(cluster: str) -> int:
    """Return the ID of the lease whose holder may back up this cluster."""
    digest = hashlib.sha256(f"plainkube etcd-backup {cluster}".encode()).digest()
    return int.from_bytes(digest[:8], "big") >> 1 | 1


def _ask_any(connection: Connection, path: str, body: dict[str, str]) -> dict[str, Any]:
    """Return the first answer from any member. Raises the last member's error."""
    last: EtcdError = EtcdError("no endpoint")
    for endpoint in connection.endpoints:
        gateway = Gateway(connection, endpoint)
        try:
            return gateway.call(path, body)
        except EtcdError as error:
            last = error
            if isinstance(error, Refused) and "already exists" in error.reason:
                break
        finally:
            gateway.close()
    raise last


@contextlib.contextmanager
def cluster_lock(configuration: Configuration, connection: Connection) -> Iterator[str]:
    """Hold this cluster's backup lease while the block runs. Yields why it cannot be had, empty if it is held.

    The lease ID follows from the cluster's name, so a second one cannot be granted. Nothing is written to the key
    space, and the lease expires LEASE_SECONDS after its holder dies. Raises BackupError if another host holds it for
    too long.
    """
    lease = str(lease_id(configuration.cluster))
    for number, last in enumerate(attempts(TURN_SECONDS, TURN_PAUSE_SECONDS)):
        try:
            _ask_any(connection, "lease/grant", {"TTL": str(LEASE_SECONDS), "ID": lease})
            break
        except EtcdError as error:
            if not isinstance(error, Refused) or "already exists" not in error.reason:
                yield (
                    f"etcd does not grant the backup lease ({error}): another host may store the same backup at the "
                    "same time, which only costs space"
                )
                return
        if not number:
            say("another host is running a backup; waiting for it to end")
        if last:
            raise BackupError(
                f"another host has been running a backup for {TURN_SECONDS / 60:g} minutes; check its journal "
                "(journalctl -u 'etcd-backup@*')"
            )
    ended = threading.Event()

    def renew() -> None:
        while not ended.wait(LEASE_SECONDS / 4):
            # If renewing fails for long, another host takes over, which only costs space.
            with contextlib.suppress(EtcdError):
                _ask_any(connection, "lease/keepalive", {"ID": lease})

    renewing = threading.Thread(target=renew, daemon=True)
    renewing.start()
    try:
        yield ""
    finally:
        ended.set()
        renewing.join()
        with contextlib.suppress(EtcdError):
            _ask_any(connection, "lease/revoke", {"ID": lease})
