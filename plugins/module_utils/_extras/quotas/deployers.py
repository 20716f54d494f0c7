# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who may deploy in the namespaces of a tenant, and what that allows."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._access.grants import RBAC
from ..._base.file_nodes import FileFault

ROLE_NAME = "plainkube:deployers"
KINDS = ("Role", "RoleBinding")
READ = ("get", "list", "watch")
WRITE = (*READ, "create", "update", "patch", "delete", "deletecollection")
# The verbs, the API group and its resources. Whoever writes endpoints can send an ingress controller to any pod.
RULES = (
    (WRITE, "", "configmaps persistentvolumeclaims pods secrets serviceaccounts services"),
    (WRITE, "apps", "daemonsets deployments replicasets statefulsets"),
    (WRITE, "autoscaling", "horizontalpodautoscalers"),
    (WRITE, "batch", "cronjobs jobs"),
    (WRITE, "networking.k8s.io", "ingresses"),
    (WRITE, "gateway.networking.k8s.io", "grpcroutes httproutes"),
    (("get", "update", "patch"), "apps", "deployments/scale replicasets/scale statefulsets/scale"),
    (("get", "create"), "", "pods/attach pods/exec pods/portforward"),
    (("get",), "", "namespaces pods/log"),
    (READ, "", "endpoints events limitranges replicationcontrollers resourcequotas"),
    (READ, "apps", "controllerrevisions"),
    (READ, "discovery.k8s.io", "endpointslices"),
    (READ, "events.k8s.io", "events"),
    (READ, "metrics.k8s.io", "pods"),
    (READ, "networking.k8s.io", "networkpolicies"),
)

Subject = Mapping[str, str]


def subjects_of(raw: Mapping[str, Any], path: str, faults: list[FileFault]) -> tuple[Subject, ...]:
    """Return the subjects for the key deployers of a tenant, sorted and as the API stores them."""
    subjects = []
    for key, kind in (("groups", "Group"), ("users", "User")):
        names = raw.get(key) or ()
        for number, name in enumerate(names):
            if name and name.startswith("system:"):
                remedy = "Remove it. List service accounts under service_accounts, as namespace/name."
                faults.append(FileFault(f"{path}.{key}[{number}]", f"{name} belongs to Kubernetes itself", remedy))
        subjects += [{"apiGroup": RBAC, "kind": kind, "name": name} for name in sorted(set(filter(None, names)))]
    for account in sorted(set(filter(None, raw.get("service_accounts") or ()))):
        namespace, _slash, name = account.partition("/")
        subjects.append({"kind": "ServiceAccount", "namespace": namespace, "name": name})
    return tuple(subjects)


def role(profile_sets_budgets: bool) -> dict[str, Any]:
    """Return the content of the Role. Disruption budgets are the deployers' own, unless the profile sets them."""
    budgets = (READ if profile_sets_budgets else WRITE, "policy", "poddisruptionbudgets")
    return {
        "rules": [
            {"apiGroups": [group], "resources": resources.split(), "verbs": list(verbs)}
            for verbs, group, resources in (*RULES, budgets)
        ]
    }


def binding(subjects: tuple[Subject, ...]) -> dict[str, Any]:
    """Return the content of the RoleBinding."""
    return {"roleRef": {"apiGroup": RBAC, "kind": "Role", "name": ROLE_NAME}, "subjects": list(subjects)}
