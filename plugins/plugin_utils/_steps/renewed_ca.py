# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restarts the cluster's own pods that may have read its CA before that was renewed."""

from __future__ import annotations

from datetime import UTC, datetime

from ...module_utils._host.certificates import BACKDATE, moment
from ...module_utils._lifecycle import dependents
from .._pki import expired
from .._pki.state_directory import StateDirectory
from .._procedures import rotation_api
from .._procedures.task import Task
from .._run.steps import Result

DEADLINE = 180
# Its own annotation, because a rotation that is paused also restarts these pods.
RESTARTED = f"{rotation_api.RESTARTED_FOR}renewed-ca"


def in_check_mode(task: Task) -> Result:
    """Restart nothing. The API may not even answer."""
    return {"changed": False}


def run(task: Task, *, state_dir: str) -> Result:
    """Begin a rolling restart of each workload that is older than the renewal, once. Name the pods of others."""
    directory = StateDirectory(state_dir)
    renewed = expired.renewed_at(directory, "cluster")
    if renewed is None:
        return {"changed": False}
    since = moment(renewed + BACKDATE)
    # A workload from the future was created while the clocks were ahead, and so before the renewal.
    latest = moment(datetime.now(UTC) + BACKDATE)
    with task.api() as api:
        own = rotation_api.own_workloads(api)
        due = [
            workload
            for workload in own
            if not since <= workload["metadata"]["creationTimestamp"] <= latest
            and workload["spec"]["template"]["metadata"].get("annotations", {}).get(RESTARTED) != since
        ]
        if not due:
            return {"changed": False}
        rotation_api.prove(api, directory, DEADLINE)
        pods = rotation_api.early_readers(api, moment(datetime.now(UTC)))
        for workload in due:
            rotation_api.restart(api, workload, since, annotation=RESTARTED)
    others = [dependents.title(pod) for pod in pods if not any(rotation_api.is_pod_of(pod, one) for one in own)]
    warning = f"These pods may use the API, and may still have the invalid CA. Restart them: {', '.join(others)}."
    return {"changed": True, "warnings": [warning] if others else []}
