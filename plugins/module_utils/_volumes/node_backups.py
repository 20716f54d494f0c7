# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The work of volume-backup: backs up the claims of this node, and restores them on trial."""

from __future__ import annotations

import contextlib
import json
import os
import stat
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from pathlib import Path
from typing import Any

from .._base import http_client
from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError, shortened
from .._etcd_backup.backup import Configuration, Record
from .._etcd_backup.backup_io import Outcome
from .._etcd_backup.command import load_configuration, recorded
from .._etcd_backup.restic_repository import find_repository, read_record, say
from .._etcd_backup.stored import ON_DEMAND_TAG, BackupError, Stored
from .._kubernetes.listing import pages
from . import backups, directories, pod_commands
from .claims import Volume, volumes_among
from .pod_commands import Pod
from .repository import Repository

CONFIGURATION = "/etc/plainkube/volume-backup/config.json"
API_SECONDS = 30
REPLACED = "If it was replaced on purpose, run backup_volumes.yml with -e local_volumes_new_repository=true"


class Stopped(BaseException):
    """A signal. Unlike an error, it also ends the backups of the remaining claims."""


def _store(configuration: Configuration, name: str, value: Any) -> None:
    write_atomically(str(Path(configuration.folder, name)), json.dumps(value).encode(), 0o600)


def _load(configuration: Configuration, name: str) -> Any:
    path = Path(configuration.folder, name)
    return json.loads(path.read_text(encoding="utf-8")) if path.exists() else None


def known_volumes(configuration: Configuration) -> list[Volume]:
    """Return the volumes that this node had when it last asked."""
    return [Volume(**one) for one in _load(configuration, "volumes.json") or ()]


def own_volumes(configuration: Configuration) -> list[Volume]:
    """Return the volumes of this node. Backups go on while the API is down. Raises BackupError."""
    tls = http_client.Tls(configuration.ca_cert, configuration.client_cert, configuration.client_key)

    def get(path: str) -> Any:
        status, body = http_client.ask(configuration.endpoints[0] + path, API_SECONDS, tls)
        if status != 200:
            raise ValueError(f"{status} {shortened(body)}")
        return json.loads(body)

    try:
        found = volumes_among(pages(get, "/api/v1/persistentvolumeclaims"), pages(get, "/api/v1/persistentvolumes"))
    except (OSError, ValueError) as error:
        if _load(configuration, "volumes.json") is None:
            raise BackupError(f"the API does not list the claims: {error}") from None
        say(f"using the last list of claims, because the API does not answer: {error}")
    else:
        _store(configuration, "volumes.json", [one._asdict() for one in found if one.node == configuration.host])
    return known_volumes(configuration)


def opened(configuration: Configuration, replaced: bool = False) -> Repository:
    """Return the node's repository. It is created for the first volume. Raises BackupError."""
    repository = Repository(configuration)
    parent = Path(repository.repository).parent
    if parent.is_absolute() and not (parent.is_mount() or (parent / "config").exists()):
        raise BackupError(f"{parent} is neither a mount point nor etcd's repository. Mount it on this node")
    if not find_repository(configuration, repository, replaced, advice=REPLACED).id:
        repository.run("init")
        find_repository(configuration, repository, replaced=True)
    return repository


def _noted(configuration: Configuration, run: str, work: Callable[[], Outcome]) -> Outcome:
    """Do some work and record its result. A failure is returned."""
    try:
        return recorded(replace(configuration, metrics_folder=""), run, work)
    except (PlainkubeError, OSError) as error:
        return Outcome("", fault=str(error))


def back_up(configuration: Configuration, claims: Sequence[str], on_demand: bool, replaced: bool) -> Iterator[Outcome]:
    """Back up these claims, or all. One that fails does not keep the others from it. Raises BackupError."""
    yield from resume_pods(configuration)
    volumes = own_volumes(configuration)
    chosen = [one for one in volumes if (one.claim in claims if claims else not one.skipped)]
    if not chosen:
        return
    try:
        repository = opened(configuration, replaced)
        stored = repository.snapshots(backups.TAG)
    except PlainkubeError as error:
        for volume in chosen:
            _noted(configuration, f"claims/{volume.uid}", partial(_fail, error))
        raise
    earlier = backups.by_claim(backups.sealed(stored))
    for volume in chosen:
        work = partial(_back_up, repository, volume, volumes, earlier.get(volume.uid, []), on_demand)
        outcome = _noted(configuration, f"claims/{volume.uid}", work)
        yield replace(outcome, text=f"{volume.claim}: {outcome.fault or outcome.text}")
    # Only what was there before this run, so it takes no second listing, and never removes more than the rules say.
    gone = backups.expired(stored, {one.uid for one in volumes}, configuration.keep, datetime.now(timezone.utc))
    removal = _noted(configuration, "retention", partial(_forget, repository, gone))
    if gone:
        yield replace(removal, text=removal.text or f"old backups could not be removed: {removal.fault}")


def _fail(error: PlainkubeError) -> Outcome:
    raise error


def _forget(repository: Repository, gone: Sequence[Stored]) -> Outcome:
    repository.forget(gone)
    names = [f"{item.short_id} of {item.tag('claim')}" for item in gone if item.proven]
    return Outcome(f"removed {', '.join(names) or 'what failed backups had left'}")


def _back_up(
    repository: Repository, volume: Volume, volumes: Sequence[Volume], earlier: Sequence[Stored], on_demand: bool
) -> Outcome:
    began, path, configuration = time.time(), directories.existing(volume.path), repository.configuration
    namespace = volume.claim.partition("/")[0]
    others = [one for one in volumes if one != volume and one.claim.startswith(f"{namespace}/")]
    containers = pod_commands.containers_of(volume)
    before, pods = pod_commands.users(containers, volume), list(pod_commands.pods_of(containers, volume, others))
    dumping = [pod for pod in pods if pod.dumps()]
    if dumping and os.path.lexists(path / backups.DUMP):
        raise BackupError(f"its pod has not loaded the restored dump: {backups.DUMP} is still in the volume")
    with _prepared(configuration, pods):
        if dumping:
            summary = repository.store_dump(partial(pod_commands.dump, dumping[0]))
        else:
            summary = repository.store_directory(path, earlier[-1].tag("data") if earlier else "")
        # A container that has started meanwhile was not prepared.
        is_quiet = pod_commands.users(pod_commands.containers_of(volume), volume) == before
    is_prepared = is_quiet and all("before" in pod.notes for pod in pods)
    root, size = path.stat(), summary["total_bytes_processed"]
    facts = {
        "claim": volume.claim,
        "uid": volume.uid,
        "data": summary["snapshot_id"],
        "began": f"{began:.3f}",
        "copy": "dump" if dumping else "live" if not is_prepared else "commands" if pods else "stopped",
        "size": size,
        "used": size if dumping else directories.used_by(path),
        "holes": "yes" if not dumping and directories.has_holes(path) else "",
        "root": f"{stat.S_IMODE(root.st_mode)}:{root.st_uid}:{root.st_gid}",
        "capacity": volume.capacity,
        "modes": "+".join(volume.modes),
    }
    _store(configuration, "seal.json", facts)
    tags = [*backups.SEAL_TAGS, *(f"{name}={value}" for name, value in facts.items())]
    seal = repository.store([*tags, *([ON_DEMAND_TAG] if on_demand else [])], configuration.folder, ["seal.json"])
    text = f"stored {seal.short_id}: {size / (1 << 20):.1f} MiB, {backups.COPIES[facts['copy']]}"
    return Outcome(text, seal, as_of=began)


@contextlib.contextmanager
def _prepared(configuration: Configuration, pods: Sequence[Pod]) -> Iterator[None]:
    """Run the pods' commands around a block. Those for afterwards also run after a failure, or else in the next run."""
    if waiting := [pod for pod in pods if "after" in pod.notes]:
        _store(configuration, "after.json", waiting)
    try:
        for pod in pods:
            pod_commands.run(pod, "before")
        yield
    finally:
        faults = [outcome.fault for outcome in resume_pods(configuration)] if waiting else []
    if faults:
        raise BackupError("; ".join(faults))


def resume_pods(configuration: Configuration) -> Iterator[Outcome]:
    """Run the commands that pods wait for after a backup, and yield the failures."""
    for pod in _load(configuration, "after.json") or ():
        try:
            pod_commands.run(Pod(*pod), "after")
        except BackupError as error:
            yield Outcome(str(error), fault=str(error))
    Path(configuration.folder, "after.json").unlink(missing_ok=True)


def check(configuration: Configuration) -> Iterator[Outcome]:
    """Free the space of removed backups, and read a part of the others."""
    if Path(configuration.folder, "repository.json").exists():
        outcome = _noted(configuration, "check", lambda: Outcome(opened(configuration).check()))
        yield replace(outcome, text=outcome.fault or outcome.text)


def rehearse(configuration: Configuration) -> Iterator[Outcome]:
    """Restore the claim whose last trial is the oldest, and again those whose trial has failed."""
    volumes = [one for one in own_volumes(configuration) if not one.skipped]
    trials = {
        one.uid: read_record(configuration, f"trials/{one.uid}")
        for one in volumes
        if read_record(configuration, f"claims/{one.uid}").last_success
    }
    failed = {uid for uid, trial in trials.items() if trial.last_run and not trial.ok}
    turn = sorted(trials.keys() - failed, key=lambda uid: (trials[uid].last_run, uid))[:1]
    for volume in (one for one in volumes if one.uid in failed or one.uid in turn):
        outcome = _noted(configuration, f"trials/{volume.uid}", partial(_rehearse, configuration, volume))
        yield replace(outcome, text=f"{volume.claim}: {outcome.fault or outcome.text}")


def _rehearse(configuration: Configuration, volume: Volume) -> Outcome:
    repository = opened(configuration)
    seals = backups.by_claim(backups.sealed(repository.snapshots(backups.TAG))).get(volume.uid)
    if not seals:
        raise BackupError("the repository has no backup of it")
    with directories.staging(str(Path(volume.path).parent), "trial", keeps=False) as staging:
        repository.restore_into(seals[-1], staging)
    return Outcome(f"restored and verified {backups.words(seals[-1], datetime.now(timezone.utc))}")


def write_metrics(configuration: Configuration) -> None:
    """Write the metrics of all claims, and of the work on the repository."""
    # A node exporter comes with its folder.
    if not (configuration.metrics_folder and Path(configuration.metrics_folder).is_dir()):
        return
    series: dict[str, list[str]] = {}

    def add(name: str, labels: str, value: float) -> None:
        series.setdefault(name, []).append(f'{{cluster="{configuration.cluster}",{labels}}} {value:.17g}')

    for volume in known_volumes(configuration):
        labels = 'namespace="{}",persistentvolumeclaim="{}"'.format(*volume.claim.split("/"))
        add("backup_skipped", labels, volume.skipped)
        for kind, folder in () if volume.skipped else (("backup", "claims"), ("rehearsal", "trials")):
            record = read_record(configuration, f"{folder}/{volume.uid}")
            if record.last_run:
                add(f"{kind}_last_run_ok", labels, record.ok)
                add(f"{kind}_last_success_timestamp_seconds", labels, record.last_success)
    for work in ("check", "retention"):
        if (record := read_record(configuration, work)).last_run:
            add("repository_last_run_ok", f'work="{work}"', record.ok)
    text = "".join(
        f"# TYPE plainkube_volume_{name} gauge\n" + "".join(f"plainkube_volume_{name}{line}\n" for line in lines)
        for name, lines in series.items()
    )
    write_atomically(str(Path(configuration.metrics_folder, "plainkube-volumes.prom")), text.encode(), 0o644)


def report(paths: Mapping[str, str], path: str = CONFIGURATION) -> dict[str, Any]:
    """Return for each claim's UID its last backup, why its last trial has failed, and whether its directory exists."""
    configuration, found = load_configuration(path) if Path(path).exists() else None, {}
    for uid, directory in paths.items():
        last, trial = (
            read_record(configuration, f"{folder}/{uid}") if configuration else Record()
            for folder in ("claims", "trials")
        )
        found[uid] = {
            **{name: getattr(last, name) for name in ("last_run", "last_success", "ok", "reason")},
            "trial": "" if trial.ok else trial.reason,
            "exists": Path(directory).is_dir(),
        }
    return found


def own_report(path: str = CONFIGURATION) -> dict[str, Any]:
    """Return report() for the volumes that this node had when it last asked."""
    known = known_volumes(load_configuration(path)) if Path(path).exists() else []
    return report({volume.uid: volume.path for volume in known}, path)
