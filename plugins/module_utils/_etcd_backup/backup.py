# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Configuration, restic arguments and metrics of etcd backups.

In a restic repository, the host of a snapshot is the name of the cluster, whichever etcd host took it. Everything known
about a snapshot is in its tags, so listing the snapshots is enough to decide whether a backup is due and which one to
restore: see stored.py. Only verified snapshots are stored.

This module reads no files and opens no connections.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any
from urllib.parse import quote

from .._base.masking import masked
from .retention import KEEP_RULES
from .stored import BackupError

SNAPSHOT_NAME = "etcd.db"
MANIFEST_NAME = SNAPSHOT_NAME + ".json"
# The keys of the cluster, encrypted with a passphrase that no host has.
KEYS_NAME = "sealed-state"

VERIFY = ("file", "restore")

VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
SFTP = re.compile(r"sftp:(//)?([^/\s:]+)(?::(\d+)(?=/))?[:/](\S+)")
URL_PASSWORD = re.compile(r"(://[^/\s:@]*:)[^/\s@]+@")


class RepositoryMissing(BackupError):
    """The repository does not exist, or is not the one that this host has used."""


class RepositoryBusy(BackupError):
    """Another process has locked the repository."""


# --- Configuration ----------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Configuration:
    """The configuration file of etcd-backup. It holds no secrets."""

    cluster: str
    host: str
    endpoints: tuple[str, ...]
    folder: str
    # Without the first of these there is no repository, and snapshots stay on the host.
    environment_file: str = ""
    password_file: str = ""
    cache: str = ""
    ca_cert: str | None = None
    client_cert: str | None = None
    client_key: str | None = None
    timeout: float = 5.0
    verify: str = "restore"
    fresh_minutes: int = 30
    include: tuple[str, ...] = ()
    keep: Mapping[str, int] = field(default_factory=dict)
    # 0: no limit. Negative: the limit follows the disk.
    keep_bytes: int = 0
    # Where this host has copies of the sealed state.
    sealed_folder: str = ""
    read_data_subset: str = "10%"
    limit_upload: int = 0
    metrics_folder: str = ""
    sftp_key: str = ""
    sftp_known_hosts: str = ""
    restic: str = "restic"
    etcd: str = "etcd"
    etcdctl: str = "etcdctl"
    etcdutl: str = "etcdutl"


def configuration_from(values: Any, path: str) -> Configuration:
    """Return the configuration from the content of a file. Raises BackupError with all faults at once."""
    if not isinstance(values, Mapping):
        raise BackupError(f"{path}: must be a mapping, not {type(values).__name__}")
    known = {item.name: item for item in fields(Configuration)}
    required = ["cluster", "host", "endpoints", "folder"]
    required += ["password_file", "cache"] if values.get("environment_file") else []
    faults = [f"{name}: unknown variable" for name in sorted(set(values) - set(known))]
    faults += [f"{name}: required" for name in required if not values.get(name)]
    if values.get("verify", "restore") not in VERIFY:
        faults.append(f"verify: must be {' or '.join(VERIFY)}, not {values['verify']!r}")
    paths = ("environment_file", "password_file", "folder", "cache", "metrics_folder", "sftp_key", "sftp_known_hosts")
    for name in paths:
        if values.get(name) and not str(values[name]).startswith("/"):
            faults.append(f"{name}: must be an absolute path, not {values[name]!r}")
    faults += [
        f"include: must be an absolute path, not {item!r}" for item in values.get("include") or () if item[:1] != "/"
    ]
    for name, number in dict(values.get("keep") or {}).items():
        if name not in KEEP_RULES:
            faults.append(f"keep: {name!r} is not a retention rule; use {', '.join(KEEP_RULES)}")
        elif not isinstance(number, int) or isinstance(number, bool) or number < 0:
            faults.append(f"keep.{name}: must be a number of snapshots, not {number!r}")
    if faults:
        raise BackupError(f"{path}: " + "; ".join(faults))
    given = {name: value for name, value in values.items() if value is not None}
    for name in ("endpoints", "include"):
        given[name] = tuple(given.get(name) or ())
    return Configuration(**given)


def parse_environment(text: str, path: str) -> dict[str, str]:
    """Return the variables of a file with NAME=value lines. Messages never show values, since they are secrets.

    Raises BackupError.
    """
    found: dict[str, str] = {}
    for number, line in enumerate(re.split(r"\r?\n", text), start=1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        name, equals, value = line.partition("=")
        if not equals or not VARIABLE.fullmatch(name):
            raise BackupError(f"{path}: line {number}: must have the form NAME=value")
        found[name] = _unquoted(value)
    if not found.get("RESTIC_REPOSITORY"):
        raise BackupError(f"{path}: RESTIC_REPOSITORY, the address of the repository, is missing")
    return found


def _unquoted(value: str) -> str:
    """Return a value without the quotes that the role adds for a shell. Earlier releases added none."""
    inside = value[1:-1].replace("'\"'\"'", "'")
    return inside if inside and shlex.quote(inside) == value else value


def repository_of(environment: Mapping[str, str]) -> str:
    """Return the address of the repository, with the user and password of a REST server in it.

    Before version 0.17, restic reads them only from the address, which it gets in its environment.
    """
    address = environment["RESTIC_REPOSITORY"]
    user, password = environment.get("RESTIC_REST_USERNAME", ""), environment.get("RESTIC_REST_PASSWORD", "")
    found = re.fullmatch(r"(rest:https?://)([^@/]+(?:/.*)?)", address)
    if not found or not user:
        return address
    return f"{found[1]}{quote(user, safe='')}:{quote(password, safe='')}@{found[2]}"


def shown_repository(address: str) -> str:
    """Return the address of a repository without its password."""
    return URL_PASSWORD.sub(r"\1***@", address)


def without_secrets(text: str, secrets: Iterable[str]) -> str:
    """Return the text with all secrets masked."""
    return URL_PASSWORD.sub(r"\1***@", masked(text, secrets, "***", shortest=4))


# --- Arguments for restic ---------------------------------------------------------------------------------------------


def sftp_arguments(repository: str, key: str, known_hosts: str) -> list[str]:
    """Return restic's arguments for an sftp: repository with its own SSH key. Raises BackupError."""
    if not repository.startswith("sftp:") or not key:
        return []
    found = SFTP.fullmatch(repository)
    if not found:
        raise BackupError(
            f"repository {repository}: write it as sftp:user@host:/folder or sftp://user@host:port//folder"
        )
    _slashes, who, port, _directory = found.groups()
    words = ["ssh", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes", "-o", f"UserKnownHostsFile={known_hosts}"]
    words += ["-o", "IdentitiesOnly=yes", "-i", key, *(["-p", port] if port else []), who, "-s", "sftp"]
    return ["-o", "sftp.command=" + " ".join(words)]


def list_arguments(cluster: str, *tags: str) -> list[str]:
    """Return restic's arguments to list the snapshots of a cluster that have all these tags."""
    return ["snapshots", "--json", "--host", cluster, "--tag", ",".join(tags)]


def backup_arguments(cluster: str, tags: Sequence[str], paths: Sequence[str]) -> list[str]:
    """Return restic's arguments to store paths. --force makes it read them whatever their modification times are."""
    words = ["backup", "--json", "--force", "--host", cluster]
    for tag in tags:
        words += ["--tag", tag]
    return [*words, "--", *paths]


def stored_id(output: str) -> str:
    """Return the ID (or its beginning) of the snapshot that `restic backup --json` stored. Raises BackupError."""
    for line in reversed(output.splitlines()):
        try:
            said = json.loads(line)
        except ValueError:
            continue
        if isinstance(said, dict) and said.get("message_type") == "summary" and said.get("snapshot_id"):
            return str(said["snapshot_id"])
    raise BackupError("restic succeeded but did not report which snapshot it stored")


# --- The repository that a host uses ----------------------------------------------------------------------------------


@dataclass(frozen=True)
class Place:
    """The repository that a host uses: its address without the password, and its restic ID if known."""

    address: str = ""
    id: str = ""


def place_from(values: Any) -> Place:
    """Return the recorded place, or an empty one if the record is unusable."""
    known = isinstance(values, dict) and all(isinstance(values.get(name), str) for name in ("address", "id"))
    return Place(values["address"], values["id"]) if known else Place()


def place_fault(used: Place, found: Place) -> str:
    """Return why a repository must not be used or created, empty if it may be.

    used: the repository that this host has used so far. found: the one at the address now, without an ID if there is
    none.
    """
    if used.address != found.address:
        return ""
    if not found.id:
        return "it no longer exists, although this host has stored backups in it"
    if used.id in ("", found.id):
        return ""
    return f"its ID is {found.id[:8]}, but this host has used repository {used.id[:8]} so far"


def restic_fault(words: str, repository: str, rc: int) -> BackupError:
    """Return the error for a failed restic command, with advice.

    Since 0.17, restic has an exit code for each reason; before, only its output tells.
    """
    lines = [_message(line.strip()) for line in words.splitlines() if line.strip()]
    fatal = next((line for line in lines if line.startswith("Fatal:")), lines[-1] if lines else "no output")
    reason = fatal[len("Fatal:") :].strip() if fatal.startswith("Fatal:") else fatal
    there = f"repository {shown_repository(repository)}"
    if rc == 12 or "wrong password" in words:
        return BackupError(
            f"{there}: wrong password. Set plainkube_backup_password to the password that the repository was created "
            "with"
        )
    if rc == 11 or "already locked" in words:
        return RepositoryBusy(f"{there}: it is locked by another process: {reason}")
    absent = ("no such file or directory", "does not exist", "NoSuchBucket", "<config/> not found")
    if rc == 10 or any(text in reason for text in absent):
        return RepositoryMissing(f"{there}: there is no repository at this address: {reason}. Is its disk mounted?")
    return BackupError(f"{there}: {reason}")


def _message(line: str) -> str:
    """Return the message from a line of restic's output, which is JSON since 0.17 for commands with --json."""
    try:
        said = json.loads(line)
    except ValueError:
        return line
    return str(said.get("message", line)) if isinstance(said, dict) else line


# --- Records of runs and metrics --------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Record:
    """The last run of one kind on this host. Times are seconds since 1970, 0 for never."""

    last_run: float = 0.0
    last_success: float = 0.0
    ok: bool = False
    proven: bool = True
    repository_ok: bool = True
    seconds: float = 0.0
    reason: str = ""
    snapshot: Mapping[str, Any] = field(default_factory=dict)


def record_from(values: Any) -> Record:
    """Return the stored record, or an empty one if it is unusable."""
    names = {item.name for item in fields(Record)}
    return Record(**values) if isinstance(values, dict) and set(values) <= names else Record()


@dataclass(frozen=True)
class Metric:
    """A metric with its value for one cluster."""

    name: str
    help: str
    value: float


def metrics_of(run: str, record: Record) -> list[Metric]:
    """Return the metrics for one kind of run."""
    prefix = f"plainkube_etcd_{run}"
    found = [
        Metric(f"{prefix}_last_run_timestamp_seconds", f"When the last {run} ended.", record.last_run),
        Metric(f"{prefix}_last_run_ok", f"Whether the last {run} succeeded.", float(record.ok)),
        Metric(
            f"{prefix}_last_success_timestamp_seconds",
            f"When a {run} last succeeded.",
            record.last_success,
        ),
        Metric(f"{prefix}_seconds", f"How long the last {run} took.", record.seconds),
    ]
    if run == "check":
        return found
    if run == "backup":
        about = "Whether the repository was available."
        found.append(Metric(f"{prefix}_repository_ok", about, float(record.repository_ok)))
    snapshot = record.snapshot
    about = "the newest stored snapshot" if run == "backup" else "the snapshot that was restored"
    found.append(
        Metric(f"{prefix}_proven", f"Whether {about} passed verification.", float(record.proven and bool(snapshot)))
    )
    if snapshot:
        found += [
            Metric(f"{prefix}_snapshot_timestamp_seconds", f"When {about} was taken.", snapshot["timestamp"]),
            Metric(f"{prefix}_snapshot_bytes", f"Size of {about}.", snapshot["size"]),
            Metric(f"{prefix}_snapshot_revision", f"Revision of {about}.", snapshot["revision"]),
            Metric(f"{prefix}_snapshot_keys", f"Number of keys in {about}.", snapshot["key_count"]),
        ]
    return found


def metrics_text(run: str, cluster: str, record: Record) -> str:
    """Return the metrics for one kind of run in the format of node_exporter's textfile collector."""
    lines = []
    for metric in metrics_of(run, record):
        lines += [
            f"# HELP {metric.name} {metric.help}",
            f"# TYPE {metric.name} gauge",
            f'{metric.name}{{cluster="{cluster}"}} {metric.value:.17g}',
        ]
    return "\n".join(lines) + "\n"
