# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removes the annotation that the policy of ingress_nginx_cluster_ip has written into users' Ingresses."""

from __future__ import annotations

from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Api, Object, path_of, title
from ...module_utils._kubernetes.kinds import list_kind
from ...module_utils._kubernetes.metadata import CLASS_ANNOTATION
from .._api.cluster_api import connect
from .._procedures.task import Task
from .._run.steps import Result

ANNOTATION = "nginx.org/use-cluster-ip"
# API servers apply a policy for a moment after it was deleted.
SECONDS = 10


def run(task: Task, *, classes: list[str]) -> Result:
    """Leave the annotation where a user has set it."""
    with connect(task.variable("cluster_admin_kubeconfig"), task.check_mode, task.login()) as api:
        if api is None or not (written := _written(api, classes)):
            return {"changed": False}
        left = {} if task.check_mode else wait_for(lambda: _remove(api, classes), SECONDS, 1)
    changes = [{"what": name, "reasons": [f"{ANNOTATION} is removed"]} for name in written if name not in left]
    warning = f"{ANNOTATION} cannot be removed from {', '.join(left)}. Check your own admission rules."
    return {"changed": bool(changes), "changes": changes, "warnings": [warning] if left else []}


def _written(api: Api, classes: list[str]) -> dict[str, Object]:
    """Return the Ingresses in which no field manager owns the annotation, as is the case for what admission adds."""
    found = {}
    for ingress in list_kind(api, "Ingress"):
        notes = ingress["metadata"].get("annotations") or {}
        owned = (
            entry["fieldsV1"].get("f:metadata", {}).get("f:annotations", {})
            for entry in ingress["metadata"].get("managedFields", ())
        )
        is_ours = notes.get(CLASS_ANNOTATION, ingress["spec"].get("ingressClassName")) in classes
        if is_ours and notes.get(ANNOTATION) == "true" and not any(f"f:{ANNOTATION}" in names for names in owned):
            found[title(ingress)] = ingress
    return found


def _remove(api: Api, classes: list[str]) -> dict[str, Object]:
    """Try once, and return the Ingresses that still have the annotation."""
    for ingress in _written(api, classes).values():
        del ingress["metadata"]["annotations"][ANNOTATION]
        api.ask("update", path_of(ingress), ingress)
    return _written(api, classes)
