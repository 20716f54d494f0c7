# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives existing local volumes the reclaim policy of their class, which a volume only takes when it is created."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial

from ...module_utils._kubernetes.api import RESOURCES, Api, Object
from .._api.cluster_api import connect
from .._api.objects import FIELD_MANAGER
from .._procedures.task import Task
from .._run.steps import Result

# As in roles/local_storage/files/volume_expiry.py.
CLASS, PROVISIONER = "local", "rancher.io/local-path"
DAYS, KEEP = "plainkube.io/keep-released-days", "plainkube.io/keep"
POLICY = "persistentVolumeReclaimPolicy"
# A volume without a claim may be on its way out, or have data that somebody still wants. Its policy never changes.
UNCLAIMED = ("Released", "Failed")
# The name of a volume, the fields to set, and why.
type Change = tuple[str, Object, str]


def _volumes(api: Api, policy: str) -> Iterator[Object]:
    for volume in api.list(RESOURCES["PersistentVolume"].path()):
        spec, notes = volume["spec"], volume["metadata"].get("annotations", {})
        found = (notes.get("pv.kubernetes.io/provisioned-by"), spec.get("storageClassName"), spec[POLICY])
        if found == (PROVISIONER, CLASS, policy):
            yield volume


def before_class(api: Api, policy: str) -> Iterator[Change]:
    """Yield what must change when volumes begin or cease to expire. What was retained for ever, stays so."""
    live = api.get(RESOURCES["StorageClass"].path(name=CLASS))
    were_expiring = bool(live and DAYS in live["metadata"].get("annotations", {}))
    if policy != ("Delete" if were_expiring else "DeleteLater"):
        return
    for volume in _volumes(api, "Retain"):
        name = volume["metadata"]["name"]
        if KEEP in volume["metadata"].get("labels", {}):
            continue
        if not were_expiring:
            yield name, {"metadata": {"labels": {KEEP: "true"}}}, f"stays retained for ever, with the label {KEEP}"
        elif volume["status"].get("phase") not in UNCLAIMED:
            yield name, {"spec": {POLICY: "Delete"}}, "reclaim policy Retain -> Delete"


def after_class(api: Api) -> Iterator[Change]:
    """Yield the volumes that would still be deleted with their claim."""
    for volume in _volumes(api, "Delete"):
        if volume["status"].get("phase") not in UNCLAIMED:
            yield volume["metadata"]["name"], {"spec": {POLICY: "Retain"}}, "reclaim policy Delete -> Retain"


def make(api: Api, changes: list[Change], check: bool) -> None:
    """Change volumes. Raises ApiError."""
    for name, fields, _reason in changes:
        metadata = {"name": name, **fields.get("metadata", {})}
        # A manager's apply removes what it has applied before, so the label has its own.
        manager = FIELD_MANAGER if "spec" in fields else f"{FIELD_MANAGER}-keep"
        volume = {"apiVersion": "v1", "kind": "PersistentVolume", **fields, "metadata": metadata}
        api.apply(volume, manager, force=True, dry_run=check)


def _result(task: Task, find: Callable[[Api], Iterator[Change]]) -> Result:
    changes: list[Change] = []
    with connect(task.variable("cluster_admin_kubeconfig"), task.check_mode, task.login()) as api:
        if api:
            make(api, changes := list(find(api)), task.check_mode)
    shown = [{"what": f"PersistentVolume {name}", "reasons": [reason]} for name, _fields, reason in changes]
    return {"changed": bool(changes), "changes": shown}


def prepare(task: Task, *, policy: str) -> Result:
    """Change the volumes before their class gets a policy."""
    return _result(task, partial(before_class, policy=policy))


def run(task: Task) -> Result:
    """Retain the volumes, after their class does."""
    return _result(task, after_class)
