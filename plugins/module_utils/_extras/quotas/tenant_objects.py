# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Kubernetes objects for a profile in a namespace."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from fractions import Fraction
from typing import Any

from ..._access import confinement, deployer_rights
from ..._access.confinement import TENANT_LABEL
from ..._access.deployer_rights import KINDS_ANNOTATION
from ..._access.grants import RBAC
from ..._kubernetes.quantities import format_quantity
from . import deployers, object_limits
from .tenants import (
    LIMIT_RANGE_NAME,
    MADE_ANNOTATION,
    POLICY_NAME,
    Member,
    Object,
    Profile,
)

MANAGED_LABELS = {"app.kubernetes.io/managed-by": "plainkube"}
INGRESS_NAMESPACE = "plainkube-ingress"
POD_SECURITY = "pod-security.kubernetes.io/"
# Label of a namespace that admits only its tenant, the ingress and the exceptions of its entry.
ISOLATED_LABEL = "plainkube.io/isolated"
POD_POLICY = confinement.pod_policy(
    "plainkube-tenants", [{"key": TENANT_LABEL, "operator": "Exists"}], "A tenant's pod"
)


def objects(
    member: Member, budgets: Iterable[tuple[str, Object]] = (), services: Iterable[Object] = ()
) -> list[Object]:
    """Return the objects in a namespace, without the namespace itself.

    budgets: names and specs of disruption budgets. services: its Services.
    """
    profile = member.profile
    made = [_object(member, kind, name, {"spec": spec}) for kind, name, spec in _specs(profile)]
    made += [_object(member, "PodDisruptionBudget", name, {"spec": spec}) for name, spec in budgets]
    if member.counts:
        hard = {name: format_quantity(Fraction(number)) for name, number in member.counts.items()}
        made.append(_object(member, "ResourceQuota", object_limits.QUOTA_NAME, {"spec": {"hard": hard}}))
    # Before the isolation, so that their clients notice nothing.
    made += [_object(member, "NetworkPolicy", name, {"spec": spec}) for name, spec in _published(services)]
    if member.allow_from or profile.allow_to:
        made.append(_object(member, "NetworkPolicy", "tenant-connections", {"spec": _connections(member)}))
    if not profile.service_account_token:
        made.append(_object(member, "ServiceAccount", "default", {"automountServiceAccountToken": False}))
    if member.deployers:
        name = deployer_rights.ROLE_NAME
        made.append(_object(member, "Role", name, deployer_rights.role(bool(profile.disruption_budget))))
        made.append(_object(member, "RoleBinding", name, deployers.binding(member.deployers)))
    return made


def extra_kinds(profile: Profile) -> list[str]:
    """Return the kinds that a profile creates in addition to quotas and LimitRanges."""
    wanted = {
        "NetworkPolicy": bool(profile.default_deny),
        "PodDisruptionBudget": bool(profile.disruption_budget),
        "ServiceAccount": not profile.service_account_token,
    }
    return [kind for kind, is_wanted in wanted.items() if is_wanted]


def namespace_object(
    member: Member, make: bool, kinds: Iterable[str], labelled: bool = False, mode: str = "deny"
) -> Object | None:
    """Return the namespace with its labels and annotations, or None if there is nothing to set.

    labelled: a policy selects it by the label of its tenant. mode: that of the confinement.
    """
    labels = {f"{POD_SECURITY}{mode}": level for mode, level in member.profile.pod_security.items()}
    safeguards = {ISOLATED_LABEL: member.isolated, object_limits.LIMITED_LABEL: member.counts}
    labels.update({label: "true" for label, is_on in safeguards.items() if is_on})
    annotations = {}
    listed = ",".join(sorted(kinds))
    if listed:
        annotations[KINDS_ANNOTATION] = listed
    if make:
        annotations[MADE_ANNOTATION] = "true"
    if not (labels or annotations or labelled or member.confined):
        return None
    labels[confinement.CONFINED_LABEL] = {"deny": "true", "warn": "warn"}[mode] if member.confined else "false"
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


def _published(services: Iterable[Object]) -> Iterator[tuple[str, Object]]:
    """Yield a policy for each Service with node ports or an outside address. Its clients can have any address."""
    for service in services:
        spec = service["spec"]
        if spec.get("type") in ("NodePort", "LoadBalancer") and spec.get("selector") and spec.get("ports"):
            ports = [{"protocol": port["protocol"], "port": port["targetPort"]} for port in spec["ports"]]
            policy = {"podSelector": {"matchLabels": spec["selector"]}, "policyTypes": ["Ingress"]}
            yield f"tenant-service-{service['metadata']['name']}", {**policy, "ingress": [{"ports": ports}]}


def _connections(member: Member) -> Object:
    """Return the policy that admits the namespace's peers, and nobody else in these directions."""
    short = {"ingress": f"namespace:{INGRESS_NAMESPACE}", "tenant": f"tenant:{member.tenant}"}
    labels = {"namespace": "kubernetes.io/metadata.name", "tenant": TENANT_LABEL}

    def peer(text: str) -> Object:
        if "/" in text:
            return {"ipBlock": {"cidr": text}}
        kind, _colon, name = short.get(text, text).partition(":")
        return {"namespaceSelector": {"matchLabels": {labels[kind]: name}}}

    policy: Object = {"podSelector": {}, "policyTypes": []}
    for side, word, peers in (
        ("ingress", "from", member.allow_from),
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
