# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How to find the objects that version 0.3.0 and older applied without a label for their set.

Only needed for the first run on such a cluster. Delete this file when no such clusters are left.
"""

from __future__ import annotations

from typing import Any

type Query = tuple[str, dict[str, Any]]


def _named(name: str, *kinds: str) -> list[Query]:
    return [(kind, {"fieldSelector": f"metadata.name={name}"}) for kind in kinds]


def _instances(controller: str, *kinds: str) -> list[Query]:
    """Return queries for the objects of an ingress controller's instances, whatever their names."""
    labels = f"app.kubernetes.io/name={controller},app.kubernetes.io/managed-by=plainkube"
    common = (
        "DaemonSet",
        "PodDisruptionBudget",
        "ConfigMap",
        "Secret",
        "ServiceAccount",
        "RoleBinding",
        "ClusterRoleBinding",
        "IngressClass",
    )
    return [(kind, {"labelSelector": labels}) for kind in (*common, *kinds)]


# By set: kinds, and the query for each.
FORMER: dict[str, list[Query]] = {
    "control-plane": _named("plainkube:kube-router", "ClusterRole", "ClusterRoleBinding"),
    "dns": _named("plainkube-dns-ndots", "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"),
    "edge": _named("plainkube:edge-backends", "Role", "RoleBinding"),
    "ingress-traefik": [
        *_instances("traefik", "Ingress", "Service", "Gateway", "GatewayClass"),
        *_named("plainkube:ingress-traefik", "ClusterRole"),
        *_named("plainkube:ingress-traefik-namespace", "ClusterRole"),
        *_named("plainkube-ingress-traefik", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"),
    ],
    "ingress-nginx": [
        *_instances("nginx-ingress", "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"),
        *_named("plainkube:ingress-nginx", "ClusterRole", "Role"),
        *_named("plainkube:ingress-nginx-namespace", "ClusterRole"),
    ],
}
