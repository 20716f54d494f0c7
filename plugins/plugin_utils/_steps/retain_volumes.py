# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives existing volumes the reclaim policy Retain. A volume only takes that of its class when it is created."""

from __future__ import annotations

from ...module_utils._kubernetes.api import RESOURCES, Api
from .._api.cluster_api import connect
from .._api.objects import FIELD_MANAGER
from .._procedures.task import Task
from .._run.steps import Result

POLICY = "persistentVolumeReclaimPolicy"


def retain(api: Api, storage_class: str, check: bool) -> list[str]:
    """Return the volumes that have changed. One without a claim may be on its way out, and is left alone."""
    names = [
        volume["metadata"]["name"]
        for volume in api.list(RESOURCES["PersistentVolume"].path())
        if (volume["spec"].get("storageClassName"), volume["spec"][POLICY]) == (storage_class, "Delete")
        and volume["status"].get("phase") not in ("Released", "Failed")
    ]
    for name in names:
        change = {
            "apiVersion": "v1",
            "kind": "PersistentVolume",
            "metadata": {"name": name},
            "spec": {POLICY: "Retain"},
        }
        api.apply(change, FIELD_MANAGER, force=True, dry_run=check)
    return names


def run(task: Task, *, storage_class: str) -> Result:
    """Change the volumes of a class."""
    with connect(task.variable("cluster_admin_kubeconfig"), task.check_mode, task.login()) as api:
        names = retain(api, storage_class, task.check_mode) if api else []
    changes = [{"what": f"PersistentVolume {name}", "reasons": ["reclaim policy Delete -> Retain"]} for name in names]
    return {"changed": bool(changes), "changes": changes}
