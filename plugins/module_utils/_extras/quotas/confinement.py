# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The admission policy that keeps the pods of tenants from system priorities and from control-plane hosts."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ..._kubernetes.api import RESOURCES, Api, ApiError, Object, path_of
from .tenants import FIELD_MANAGER, TENANT_LABEL

NAME = "plainkube-tenants"
ACTIONS = {"deny": ["Deny"], "warn": ["Audit", "Warn"]}
UNCONFINED = "Tenants can still use system priorities and control-plane hosts"
# What a pod cannot do, and the condition for its admission. Only tolerations can be added later.
RULES = {
    "have a system priority, with which it could evict the cluster's own pods. Choose another priorityClassName.": (
        "oldObject != null || !object.spec.?priorityClassName.orValue('').startsWith('system-')"
    ),
    "set nodeName, which ignores taints. Use a nodeSelector with kubernetes.io/hostname.": (
        "oldObject != null || object.spec.?nodeName.orValue('') == ''"
    ),
    "tolerate the taint of control-plane hosts. Give each toleration the key of another taint.": (
        "object.spec.?tolerations.orValue([]).all(t, "
        "!(t.?key.orValue('') in ['', 'node-role.kubernetes.io/control-plane'] "
        "&& t.?effect.orValue('') in ['', 'NoSchedule']) "
        "|| oldObject != null && t in oldObject.spec.?tolerations.orValue([]))"
    ),
}
NAMESPACES = [
    {"key": TENANT_LABEL, "operator": "Exists"},
    # Such a namespace is trusted with whole hosts.
    {"key": "pod-security.kubernetes.io/enforce", "operator": "NotIn", "values": ["privileged"]},
]
PODS = {
    "apiGroups": [""],
    "apiVersions": ["v1"],
    "operations": ["CREATE", "UPDATE"],
    "resources": ["pods"],
    "scope": "*",
}
POLICY: Object = {
    "apiVersion": "admissionregistration.k8s.io/v1",
    "kind": "ValidatingAdmissionPolicy",
    "metadata": {"name": NAME},
    "spec": {
        "failurePolicy": "Fail",
        # With all defaults of the API server: for fields that it adds itself, the next apply would report a change.
        "matchConstraints": {
            "matchPolicy": "Equivalent",
            "namespaceSelector": {"matchExpressions": NAMESPACES},
            "objectSelector": {},
            "resourceRules": [PODS],
        },
        "validations": [
            {"expression": expression, "message": f"A tenant's pod cannot {words}", "reason": "Forbidden"}
            for words, expression in RULES.items()
        ],
    },
}


def confine(api: Api, mode: str, namespaces: Collection[str], check: bool) -> tuple[bool, list[str]]:
    """Apply the policy. Return whether it has changed, and warnings. Raises ApiError.

    With the mode auto, a cluster keeps what it has, and nothing that may run now is refused later.
    """
    binding = {**POLICY, "kind": "ValidatingAdmissionPolicyBinding"}
    try:
        live = api.get(path_of(binding))
        if mode != "auto":
            actions = ACTIONS[mode]
        elif live:
            actions = live["spec"]["validationActions"]
        else:
            actions = ACTIONS["warn" if _have_pods(api, namespaces) else "deny"]
        binding["spec"] = {"policyName": NAME, "validationActions": actions}
        words = {
            api.apply(thing, FIELD_MANAGER, force=True, dry_run=check, live=found)[1]
            for thing, found in ((POLICY, api.get(path_of(POLICY))), (binding, live))
            if not found or found["spec"] != thing["spec"]
        }
    except ApiError as error:
        # Quotas also work for a user who may not write policies, and in a cluster that is too old for them.
        if mode != "auto" or error.status not in (403, 404):
            raise
        return False, [f"{UNCONFINED}, unless an administrator has applied the document: {error}"]
    notice = f"{UNCONFINED}, because their pods may depend on that. Set quota_confinement to deny: see docs/tenants.md."
    return bool(words - {"unchanged"}), [notice] if mode == "auto" and "Deny" not in actions else []


def still_confined(api: Api, labels: Mapping[str, Mapping[str, str]]) -> set[str]:
    """Return the namespaces that the policy of an earlier run may select, given their labels. Raises ApiError."""
    selected = {name for name, own in labels.items() if TENANT_LABEL in own}
    try:
        return selected if selected and api.get(path_of(POLICY)) else set()
    except ApiError as error:
        # The policy may be there although this user cannot read it.
        if error.status != 403:
            raise
        return selected


def _have_pods(api: Api, namespaces: Collection[str]) -> bool:
    things = (thing for kind in ("CronJob", "Pod") for thing in api.list_metadata(RESOURCES[kind].path()))
    return any(thing["metadata"]["namespace"] in namespaces for thing in things)
