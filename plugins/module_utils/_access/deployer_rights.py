# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the deployers of a tenant may do, and a person who is granted their rights."""

from __future__ import annotations

from typing import Any

ROLE_NAME = "plainkube:deployers"
# Annotation of a tenant's namespace: the kinds it got in addition to quotas and LimitRanges.
KINDS_ANNOTATION = "plainkube.io/tenant-kinds"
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


def role(profile_sets_budgets: bool) -> dict[str, Any]:
    """Return the content of the role. Disruption budgets are the deployers' own, unless the profile sets them."""
    budgets = (READ if profile_sets_budgets else WRITE, "policy", "poddisruptionbudgets")
    return {
        "rules": [
            {"apiGroups": [group], "resources": resources.split(), "verbs": list(verbs)}
            for verbs, group, resources in (*RULES, budgets)
        ]
    }
