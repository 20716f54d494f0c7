# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Kubernetes objects for a profile in a namespace."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..._access.grants import RBAC
from . import deployers
from .tenants import (
    KINDS_ANNOTATION,
    LIMIT_RANGE_NAME,
    MADE_ANNOTATION,
    POLICY_NAME,
    TENANT_LABEL,
    Member,
    Object,
    Profile,
)

MANAGED_LABELS = {"app.kubernetes.io/managed-by": "plainkube"}
INGRESS_NAMESPACE = "plainkube-ingress"
POD_SECURITY = "pod-security.kubernetes.io/"


def objects(member: Member, budgets: Iterable[tuple[str, Object]] = ()) -> list[Object]:
    """Return the objects in a namespace, without the namespace itself. budgets: names and specs of disruption
    budgets."""
    profile = member.profile
    made = [_object(member, kind, name, {"spec": spec}) for kind, name, spec in _specs(profile)]
    made += [_object(member, "PodDisruptionBudget", name, {"spec": spec}) for name, spec in budgets]
    if profile.allow_from or profile.allow_to:
        made.append(_object(member, "NetworkPolicy", "tenant-connections", {"spec": _connections(member)}))
    if not profile.service_account_token:
        made.append(_object(member, "ServiceAccount", "default", {"automountServiceAccountToken": False}))
    if member.deployers:
        made.append(_object(member, "Role", deployers.ROLE_NAME, deployers.role(bool(profile.disruption_budget))))
        made.append(_object(member, "RoleBinding", deployers.ROLE_NAME, deployers.binding(member.deployers)))
    return made


def extra_kinds(profile: Profile) -> list[str]:
    """Return the kinds that a profile creates in addition to quotas and LimitRanges."""
    wanted = {
        "NetworkPolicy": bool(profile.default_deny),
        "PodDisruptionBudget": bool(profile.disruption_budget),
        "ServiceAccount": not profile.service_account_token,
    }
    return [kind for kind, is_wanted in wanted.items() if is_wanted]


def namespace_object(member: Member, make: bool, kinds: Iterable[str], labelled: bool = False) -> Object | None:
    """Return the namespace with its labels and annotations, or None if there is nothing to set.

    labelled: a policy selects it by the label of its tenant.
    """
    labels = {f"{POD_SECURITY}{mode}": level for mode, level in member.profile.pod_security.items()}
    annotations = {}
    listed = ",".join(sorted(kinds))
    if listed:
        annotations[KINDS_ANNOTATION] = listed
    if make:
        annotations[MADE_ANNOTATION] = "true"
    if not (labels or annotations or labelled):
        return None
    metadata: Object = {"name": member.namespace, "labels": {TENANT_LABEL: member.tenant, **labels}}
    if annotations:
        metadata["annotations"] = annotations
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}


API_VERSIONS = {
    "LimitRange": "v1",
    "ResourceQuota": "v1",
    "ServiceAccount": "v1",
    "NetworkPolicy": "networking.k8s.io/v1",
    "PodDisruptionBudget": "policy/v1",
    **dict.fromkeys(deployers.KINDS, f"{RBAC}/v1"),
}


def _object(member: Member, kind: str, name: str, body: Mapping[str, Any]) -> Object:
    labels = {TENANT_LABEL: member.tenant, **(MANAGED_LABELS if kind != "ServiceAccount" else {})}
    metadata = {"namespace": member.namespace, "name": name, "labels": labels}
    return {"apiVersion": API_VERSIONS[kind], "kind": kind, "metadata": metadata, **body}


def _specs(profile: Profile) -> Iterator[tuple[str, str, Object]]:
    if profile.limits:
        yield "LimitRange", LIMIT_RANGE_NAME, {"limits": list(profile.limits)}
    for quota in profile.quotas:
        spec: Object = {"hard": dict(quota.hard)}
        if quota.scopes:
            spec["scopes"] = list(quota.scopes)
        if quota.priority_classes:
            expression = {"scopeName": "PriorityClass", "operator": "In", "values": list(quota.priority_classes)}
            spec["scopeSelector"] = {"matchExpressions": [expression]}
        yield "ResourceQuota", quota.name, spec
    if profile.default_deny:
        policy: Object = {"podSelector": {}, "policyTypes": list(profile.default_deny)}
        if "Egress" in profile.default_deny:
            policy["egress"] = [_dns_rule()]
        yield "NetworkPolicy", POLICY_NAME, policy


def _connections(member: Member) -> Object:
    """Return the policy with the exceptions to default_deny."""
    named = {"ingress": {"kubernetes.io/metadata.name": INGRESS_NAMESPACE}, "tenant": {TENANT_LABEL: member.tenant}}

    def peer(name: str) -> Object:
        return {"namespaceSelector": {"matchLabels": named[name]}} if name in named else {"ipBlock": {"cidr": name}}

    policy: Object = {"podSelector": {}, "policyTypes": []}
    for side, word, peers in (
        ("ingress", "from", member.profile.allow_from),
        ("egress", "to", member.profile.allow_to),
    ):
        if peers:
            policy["policyTypes"].append(side.capitalize())
            policy[side] = [{word: list(map(peer, peers))}]
    return policy


def _dns_rule() -> Object:
    return {
        "to": [
            {
                "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
                "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}},
            },
            # The node-local DNS cache, whatever its link-local address is.
            {"ipBlock": {"cidr": "169.254.0.0/16"}},
        ],
        "ports": [{"protocol": protocol, "port": 53} for protocol in ("UDP", "TCP")],
    }
