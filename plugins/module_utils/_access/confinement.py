# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The admission policies of tenants and grants. One keeps pods from system priorities and control-plane hosts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._kubernetes.api import Api, Object, path_of
from .._kubernetes.selectors import selects

TENANT_LABEL = "plainkube.io/tenant"
# Label of a namespace. With the value false, no policy confines its pods.
CONFINED_LABEL = "plainkube.io/confined"
LEVEL_LABEL = "pod-security.kubernetes.io/enforce"
CONTROL_PLANE_TAINT = "node-role.kubernetes.io/control-plane"
ACTIONS = {"deny": ["Deny"], "warn": ["Audit", "Warn"]}
# The kinds that show which pods a namespace needs.
KINDS = ("Deployment", "StatefulSet", "DaemonSet", "CronJob", "Pod")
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
        f"!(t.?key.orValue('') in ['', '{CONTROL_PLANE_TAINT}'] "
        "&& t.?effect.orValue('') in ['', 'NoSchedule']) "
        "|| oldObject != null && t in oldObject.spec.?tolerations.orValue([]))"
    ),
}
NOT_EXEMPT = (
    # Such a namespace is trusted with whole hosts.
    {"key": LEVEL_LABEL, "operator": "NotIn", "values": ["privileged"]},
    {"key": CONFINED_LABEL, "operator": "NotIn", "values": ["false"]},
)


def policy(
    name: str, namespaces: Sequence[Object], resources: Mapping[str, Sequence[str]], rules: Mapping[str, str]
) -> Object:
    """Return a policy. namespaces: expressions on their labels. resources: by API group. rules: by their messages."""
    writes = {"apiVersions": ["*"], "operations": ["CREATE", "UPDATE"], "scope": "*"}
    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": "ValidatingAdmissionPolicy",
        "metadata": {"name": name},
        "spec": {
            "failurePolicy": "Fail",
            # With all defaults of the API server: for fields that it adds itself, the next apply would report a change.
            "matchConstraints": {
                "matchPolicy": "Equivalent",
                "namespaceSelector": {"matchExpressions": list(namespaces)},
                "objectSelector": {},
                "resourceRules": [
                    {"apiGroups": [group], "resources": list(names), **writes} for group, names in resources.items()
                ],
            },
            "validations": [
                {"expression": expression, "message": words, "reason": "Forbidden"}
                for words, expression in rules.items()
            ],
        },
    }


def pod_policy(name: str, namespaces: Sequence[Object], whose: str) -> Object:
    """Return the policy that confines the pods of some namespaces. whose: how its messages begin."""
    rules = {f"{whose} cannot {words}": expression for words, expression in RULES.items()}
    return policy(name, [*namespaces, *NOT_EXEMPT], {"": ["pods"]}, rules)


def enforce(api: Api, wanted: Object, mode: str, manager: str, check: bool) -> list[str]:
    """Apply a policy with its binding. Return the kinds of those that differed. Raises ApiError."""
    spec = {"policyName": wanted["metadata"]["name"], "validationActions": ACTIONS[mode]}
    changed = []
    for thing in (wanted, {**wanted, "kind": "ValidatingAdmissionPolicyBinding", "spec": spec}):
        live = api.get(path_of(thing))
        if live and live["spec"] == thing["spec"]:
            continue
        after, _word = api.apply(thing, manager, force=True, dry_run=check, live={})
        # An apply keeps what somebody has added, such as a condition that matches nothing.
        if not check and after["spec"] != thing["spec"]:
            api.delete(thing)
            api.apply(thing, manager, live={})
        changed.append(thing["kind"])
    return changed


def is_exempt(labels: Mapping[str, str]) -> bool:
    """Return whether the pods of a namespace with these labels are never confined."""
    return not selects({"matchExpressions": NOT_EXEMPT}, labels)


def refusal(kind: str, thing: Mapping[str, Any]) -> str:
    """Return why the confinement would refuse the next pod of an object of KINDS, or nothing."""
    spec = thing["spec"]
    if kind == "Pod":
        owners = {owner["kind"] for owner in thing["metadata"].get("ownerReferences") or ()}
        if owners & {"ReplicaSet", *KINDS} or (thing.get("status") or {}).get("phase") in ("Succeeded", "Failed"):
            return ""
    else:
        spec = (spec["jobTemplate"]["spec"] if kind == "CronJob" else spec)["template"]["spec"]
    if spec.get("priorityClassName", "").startswith("system-"):
        return f"has the priority {spec['priorityClassName']}"
    # The scheduler gives every pod a nodeName.
    if kind != "Pod" and spec.get("nodeName"):
        return "sets nodeName"
    for toleration in spec.get("tolerations") or ():
        if toleration.get("key", "") in ("", CONTROL_PLANE_TAINT) and toleration.get("effect", "") in (
            "",
            "NoSchedule",
        ):
            return "tolerates the taint of control-plane hosts"
    return ""
