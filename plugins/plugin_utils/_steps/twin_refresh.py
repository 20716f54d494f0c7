# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a backup of another cluster on the task's host, and copies its objects to the API."""

from __future__ import annotations

import json
import time
from collections import Counter
from dataclasses import replace
from functools import partial
from typing import Any, Literal

from ...module_utils._base.errors import PlainkubeError, printable
from ...module_utils._base.plain_text import duration, number_of
from ...module_utils._etcd_backup.stored import SNAPSHOT_ID
from ...module_utils._kubernetes.api import RESOURCES, Api
from ...module_utils._kubernetes.listing import Listing
from ...module_utils._twin import source_backups
from ...module_utils._volumes.claims import volumes_among
from .._pki.state_directory import CLUSTER_NAME, ENCRYPTION_KEY, StateDirectory
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.steps import Result
from .._twin import liveness, outlook, plan, portable, procedures, record
from .._twin.record import Record
from .._twin.source import answering, secrets_of, silent_call

# Backups are taken every hour, and at least once a day if nothing changes.
OLD_SECONDS = 26 * 3600


def run(
    task: Task,
    *,
    step: Literal["check", "copy"],
    cluster_name: str,
    of: str,
    repository: str,
    snapshot: str,
    state_dir: str,
    sftp_known_hosts: str,
    directory: str,
    service_cidrs: str,
    exclude: list[str],
    running_namespaces: list[str],
) -> Result:
    """Refresh the twin. The step check changes nothing, and needs nothing on the host."""
    given: dict[str, Any] = {
        "of": of,
        "repository": repository,
        "snapshot": snapshot,
        "sftp_known_hosts": sftp_known_hosts,
        "directory": directory,
        "service_cidrs": service_cidrs,
    }
    given |= secrets_of(task)
    with task.api() as api:
        known, pods = record.read(api), list(api.list_metadata(RESOURCES["Pod"].path()))
        refuse("The refresh", list(plan.cluster_refusals(cluster_name, known, pods, running_namespaces)))
        keys = given.pop("keys") or _keys_of(of, state_dir)
        if step == "check":
            return {"changed": False}
        backup = _silent_call(task, partial(source_backups.chosen, given, known.uid))
        age = time.time() - backup["timestamp"]
        origin = Record(of=of, backup=backup["id"][:8], time=backup["time"])
        result: dict[str, Any] = {"changed": origin.backup != known.backup or known.state != record.HELD}
        if age > OLD_SECONDS:
            result["warnings"] = [f"The backup is {duration(age)} old. Does {origin.of} still store backups there?"]
        if task.check_mode:
            return {**result, "report": [f"{cluster_name} would become a copy of {origin.words}."]}
        source = source_backups.unpacked(_silent_call(task, partial(source_backups.read, given, backup, keys)))
        uid, (servers, ca) = plan.uid_among(source["things"]), liveness.api_among(source["things"])
        new = replace(origin, state=record.HELD, uid=uid, servers=servers, ca=ca, volumes=_origins(source))
        earlier = known.answered if known.uid == uid else ""
        new = replace(new, answered=new.time if answering(task, new) else earlier)
        return {**result, **_copy(api, source, known, new, snapshot, exclude, running_namespaces)}


def _origins(source: dict[str, Any]) -> str:
    """Return where the activation finds the backups of local volumes."""
    claims = (thing for thing in source["things"] if portable.is_a(thing, "", "PersistentVolumeClaim"))
    found = {one.claim: (one.uid, one.nodes) for one in volumes_among(claims, source["volumes"]) if not one.skipped}
    return json.dumps(found, separators=(",", ":")) if found else ""


def _silent_call(task: Task, call: partial[Any]) -> Any:
    try:
        return silent_call(task, call)
    except PlainkubeError as error:
        raise PlainkubeError(f"The twin was not changed, because the backup cannot be read: {error}") from None


def _keys_of(cluster: str, path: str) -> dict[str, str]:
    directory = StateDirectory(path)
    if not directory.exists(ENCRYPTION_KEY) or directory.read(CLUSTER_NAME).decode().strip() != cluster:
        refuse(
            "The refresh", [f"{directory.path} has no keys for the Secrets of {cluster}. {source_backups.KEYS_ADVICE}."]
        )
    return directory.encryption_keys(trusted=False)


def _copy(
    api: Api,
    source: dict[str, Any],
    known: Record,
    new: Record,
    snapshot: str,
    exclude: list[str],
    running_namespaces: list[str],
) -> dict[str, Any]:
    own_uid = (api.get(RESOURCES["Namespace"].path(name="kube-system")) or {})["metadata"]["uid"]
    refusals = [
        *plan.backup_refusals(source, new, known, own_uid, bool(SNAPSHOT_ID.fullmatch(snapshot))),
        *plan.version_refusals(source["kubelets"], (api.get("/version") or {})["gitVersion"]),
    ]
    refuse("The refresh", refusals)
    listed = Listing(source["things"], source["unreadable"])
    writer, kept = procedures.refresh(api, listed, known, new, exclude, running_namespaces)
    if writer.problems:
        summary = f"The twin has the {new.words}, with {number_of(len(writer.problems), 'exception')}."
        raise Faults(f"{summary} Correct each, or add it to twin_exclude, and run this again.", writer.problems)
    counts = Counter(word for _name, word in writer.changes)
    report = [
        f"The twin is a copy of {new.words}. Its workloads are held.",
        f"Objects: {counts['new']} new, {counts['changed']} changed, {counts['removed']} removed.",
        *kept,
        *outlook.obstacles(portable.selected(listed.things, exclude), outlook.capacity_of(api)),
    ]
    changes = [{"what": name, "reasons": [word]} for name, word in writer.changes]
    return {"changed": bool(changes), "changes": changes, "report": list(map(printable, report))}
