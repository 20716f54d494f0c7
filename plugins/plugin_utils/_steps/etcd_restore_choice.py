# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Says which backup or file a restore uses, and fails if there is none."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any, Literal

from ...module_utils._base.errors import PlainkubeError, printable, shortened
from ...module_utils._base.plain_text import number_of
from ...module_utils._etcd_backup.snapshots_io import prove_with_manifest
from ...module_utils._etcd_restore.source_choice import choose_backup, choose_file
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle.dependents import title
from .._procedures.task import Task
from .._run.steps import Registered, Result


def run(
    task: Task,
    *,
    source: Literal["controller", "hosts", "repository"],
    snapshot: str = "",
    answers: Registered,
    members: list[str],
    cluster_ids: Sequence[str] = (),
) -> Result:
    """Choose from what the members have found, without connecting to them."""
    found = {name: task.variables["hostvars"][name].get(answers, {}) for name in members}
    if source == "controller":
        found = {"the controller": verified(snapshot)}
    stored = source == "repository"
    choice = choose_backup(found, cluster_ids) if stored else choose_file(snapshot, found, cluster_ids)
    notes = [*choice.notes, *(_newer_pods(task, choice.time) if task.check_mode and choice.time else ())]
    return {"id": choice.id, "holders": list(choice.holders), "notes": [printable(note) for note in notes]}


def _newer_pods(task: Task, time: str) -> list[str]:
    """Return a note about the running pods that a snapshot of this time cannot have."""
    try:
        with task.api() as api:
            pods = list(api.list_metadata(RESOURCES["Pod"].path(), fieldSelector="status.phase=Running"))
    except PlainkubeError:
        return ["The API does not answer, so it is unknown which running pods the restore stops."]
    newer = [title(pod) for pod in pods if pod["metadata"]["creationTimestamp"] > time]
    note = f"It stops {number_of(len(newer), 'running pod')} from after that time: {shortened(', '.join(newer))}"
    return [note] if newer else []


def verified(path: str) -> dict[str, Any]:
    """Return the facts about a file on the controller, as the module etcd_restore does. Raises PlainkubeError."""
    try:
        proof, manifest = prove_with_manifest(str(Path(path).expanduser().resolve()))
    except OSError as error:
        raise PlainkubeError(f"{path} cannot be read on the controller: {error.strerror}") from error
    recorded = {key: (manifest or {}).get(key) or "" for key in ("cluster_id", "taken_at")}
    return {"sha256": proof.digest, "revision": proof.revision, "key_count": proof.key_count, **recorded}
