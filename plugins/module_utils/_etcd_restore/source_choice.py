# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which backup or file a restore uses, from what the etcd hosts have found. Pure functions."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .restore import plain_id
from .restore_journal import RestoreError

# How etcd-backup says that it has no match. Any other error may hide a better one.
NO_MATCH = ("etcd-backup find: there is no verified snapshot", "etcd-backup find: 0 verified snapshots")


@dataclass(frozen=True)
class Choice:
    """What is restored. id: of a backup, or the SHA-256 of a file; empty if unknown. holders: hosts that have it."""

    notes: tuple[str, ...]
    id: str = ""
    holders: tuple[str, ...] = ()
    time: str = ""


def best_backup(answers: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the backup with the highest revision, since local snapshots differ between hosts, and its holders.

    answers: the result of `etcd-backup find` on each host, without rc if it was not asked. Returns {} if none was
    asked. Raises RestoreError.
    """
    found = {host: json.loads(said["stdout"]) for host, said in answers.items() if said.get("rc") == 0}
    errors = {host: str(said.get("stderr") or said.get("msg")) for host, said in answers.items() if said.get("rc")}
    if not all(error.startswith(NO_MATCH) for error in errors.values()) or (errors and not found):
        reasons = "".join(f"\n- {host}: {error}" for host, error in errors.items())
        unasked = _unasked(answers)
        unknown = f"\n- {unasked}: not asked. Run site.yml to set up etcd-backup" if unasked else ""
        raise RestoreError(f"Cannot find the backup to restore:{reasons}{unknown}")
    if not found:
        return {}
    best = max(found.values(), key=lambda backup: (backup["revision"], backup["time"]))
    return {**best, "holders": tuple(host for host, backup in found.items() if backup["id"] == best["id"])}


def _unasked(answers: Mapping[str, Mapping[str, Any]]) -> str:
    return ", ".join(host for host, said in answers.items() if "rc" not in said)


def choose_backup(answers: Mapping[str, Mapping[str, Any]], cluster_ids: Sequence[str]) -> Choice:
    """Return the description of the best backup. Raises RestoreError."""
    best, unasked = best_backup(answers), _unasked(answers)
    notes = []
    if unasked:
        notes.append(
            f"The backups were NOT checked on {unasked}: etcd-backup is not installed there with the settings of the "
            "inventory. The restore installs it. To check the backups before that, run site.yml."
        )
    if not best:
        return Choice((*notes, "It is unknown whether the backup exists, and how old it is."))
    title = f"backup {best['id'][:8]} of {best['time']}"
    require_cluster(f"The {title}", best["cluster_id"], cluster_ids)
    holders = best["holders"]
    notes += [
        f"This restores the {title}: revision {best['revision']}, {best['key_count']} keys, found on "
        f"{', '.join(holders)}. Its content is verified when it is fetched, before anything stops.",
        f"To restore exactly this one: -e etcd_restore_from=repository -e etcd_restore_snapshot={best['id'][:8]}",
    ]
    return Choice(tuple(notes), best["id"], holders, best["time"])


def choose_file(path: str, answers: Mapping[str, Mapping[str, Any]], cluster_ids: Sequence[str]) -> Choice:
    """Return the description of a file. answers: what was verified in each place. Raises RestoreError."""
    missing = [place for place, said in answers.items() if not said.get("sha256")]
    if missing:
        raise RestoreError(f"{path} does not exist on {', '.join(missing)}. Correct etcd_restore_snapshot")
    said = next(iter(answers.values()))
    require_cluster(path, said["cluster_id"], cluster_ids)
    time = f"taken at {said['taken_at']}" if said["taken_at"] else "whose time is unknown because it has no manifest"
    notes = (
        f"This restores {path}, {time}: revision {said['revision']}, {said['key_count']} keys, verified.",
        f"To restore exactly this content: -e etcd_restore_checked_id={said['sha256']}",
    )
    return Choice(notes, said["sha256"], time=said["taken_at"])


def require_cluster(what: str, cluster_id: str, wanted: Sequence[str]) -> None:
    """Raise RestoreError if a snapshot is known to be from none of the wanted clusters."""
    if cluster_id and wanted and plain_id(cluster_id) not in map(plain_id, wanted):
        raise RestoreError(
            f"{what} is a snapshot of the cluster {cluster_id}, not of {' or '.join(wanted)}: it is from another "
            f"cluster, or older than an earlier restore. To restore it anyway: -e etcd_restore_cluster_id={cluster_id}"
        )
