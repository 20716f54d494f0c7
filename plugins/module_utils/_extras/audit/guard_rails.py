# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Guard rails: the audit's rules as ValidatingAdmissionPolicies, if they can be expressed in CEL. Pure functions.

Each rule with a guard becomes a policy with three bindings, which select namespaces by their label: warn, audit, deny.
Namespaces without the label are not affected.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from .errors import AuditError
from .exemptions import EXEMPTION_PREFIX
from .reductions import WORKLOADS
from .rules import Rule
from .subjects import kinds_meant

Object = dict[str, Any]

GROUP = "admissionregistration.k8s.io/v1"
POLICY = "ValidatingAdmissionPolicy"
BINDING = "ValidatingAdmissionPolicyBinding"
MODE_LABEL = "plainkube.io/guard-rails"
ACTIONS = {"warn": "Warn", "audit": "Audit", "deny": "Deny"}
# The label that identifies guard rails that are no longer wanted.
OURS = {"app.kubernetes.io/managed-by": "plainkube", "app.kubernetes.io/part-of": "guard-rails"}
PREFIX = "plainkube-"

# The kinds that a guard can check. Cluster-wide kinds have no namespace whose label could select them.
GUARDED: dict[str, tuple[str, str, str]] = {
    "Deployment": ("apps", "v1", "deployments"),
    "StatefulSet": ("apps", "v1", "statefulsets"),
    "DaemonSet": ("apps", "v1", "daemonsets"),
    "Job": ("batch", "v1", "jobs"),
    "CronJob": ("batch", "v1", "cronjobs"),
    "Pod": ("", "v1", "pods"),
    "Service": ("", "v1", "services"),
    "Ingress": ("networking.k8s.io", "v1", "ingresses"),
    "PodDisruptionBudget": ("policy", "v1", "poddisruptionbudgets"),
}

# The audit does not read these, but they create pods too, so they could be used to bypass guard rails on Deployments.
BESIDE_DEPLOYMENTS = (("apps", "v1", "replicasets"), ("", "v1", "replicationcontrollers"))

# Containers that somebody adds to a running pod, to debug it. Like init containers, they end and need no probes.
ADDED = ("", "v1", "pods/ephemeralcontainers")
ADDED_AS_POD = (
    "{'containers': dyn([]), 'initContainers': dyn(object).spec.ephemeralContainers,"
    " 'securityContext': has(dyn(object).spec.securityContext) ? dyn(object).spec.securityContext : dyn({})}"
)

# What controllers and kubelets create was checked when somebody created its owner. Refusing it now would keep pods of
# an older Deployment from coming back after the loss of a node.
BY_SOMEBODY = (
    "!(request.userInfo.username == 'system:kube-controller-manager'"
    " || request.userInfo.username.startsWith('system:serviceaccount:kube-system:')"
    " || request.userInfo.username.startsWith('system:node:'))"
)
# Labels, finalizers and other metadata can still be changed on objects that are older than the guard rail.
SPEC_CHANGES = "request.operation == 'CREATE' || dyn(object).spec != dyn(oldObject).spec"
TEMPLATE = (
    "request.kind.kind == 'Pod' ? dyn(object)"
    " : request.kind.kind == 'CronJob' ? dyn(object).spec.jobTemplate.spec.template : dyn(object).spec.template"
)
POD_VARIABLES = (
    ("pod", f"request.?subResource.orValue('') == 'ephemeralcontainers' ? dyn({ADDED_AS_POD}) : ({TEMPLATE}).spec"),
    # Sidecars run next to the other containers, init containers that end do not.
    (
        "regular",
        "variables.pod.containers + (has(variables.pod.initContainers) ? variables.pod.initContainers.filter(c, "
        "has(c.restartPolicy) && c.restartPolicy == 'Always') : [])",
    ),
    (
        "containers",
        "variables.pod.containers + (has(variables.pod.initContainers) ? variables.pod.initContainers : [])",
    ),
)
# CEL has no clock: an expired exemption is accepted here, and reported by the next audit.
EXEMPTION = "^ *until [0-9]{4}-[0-9]{2}-[0-9]{2} *: *[^ ]"


def policies_of(rules: Iterable[Rule]) -> list[Object]:
    """Return policies and bindings for all enabled rules that have a guard. Raises AuditError."""
    things: list[Object] = []
    faults: list[str] = []
    for rule in rules:
        if not rule.guard or not rule.enabled:
            continue
        kinds = [kind for kind in kinds_meant(rule.kinds) if kind in GUARDED]
        if not kinds:
            faults.append(
                f"rule {rule.id}: it has a guard, but is for {', '.join(rule.kinds)}; a guard can only check "
                f"{', '.join(GUARDED)}"
            )
            continue
        things.append(_policy(rule, kinds))
        things += [_binding(rule, mode) for mode in ACTIONS]
    if faults:
        raise AuditError("; ".join(faults))
    return things


def _policy(rule: Rule, kinds: list[str]) -> Object:
    variables = [("settings", json.dumps(dict(rule.settings)))]
    if any(kind in WORKLOADS for kind in kinds):
        variables += POD_VARIABLES
    key = json.dumps(EXEMPTION_PREFIX + rule.id)
    variables += [
        ("found", " ".join(rule.guard.split())),
        ("exempt", " || ".join(_exempts(owner, key) for owner in ("object", "namespaceObject"))),
    ]
    conditions = [("asked-for-by-somebody", BY_SOMEBODY), ("spec-changes", SPEC_CHANGES)]
    conditions += [
        (f"not-in-{number}", f"!request.namespace.matches({json.dumps(_expression(pattern))})")
        for number, pattern in enumerate(rule.not_in_namespaces)
    ]
    resources = [*(GUARDED[kind] for kind in kinds), *(BESIDE_DEPLOYMENTS if "Deployment" in kinds else ())]
    resources += [ADDED] if "Pod" in kinds and "variables.containers" in rule.guard else []
    return {
        "apiVersion": GROUP,
        "kind": POLICY,
        "metadata": {
            "name": PREFIX + rule.id,
            "labels": dict(OURS),
            "annotations": {"plainkube.io/title": rule.title, "plainkube.io/why": rule.why},
        },
        "spec": {
            "failurePolicy": "Fail",
            "matchConstraints": {"resourceRules": [_resource_rule(*resource) for resource in resources]},
            "matchConditions": [{"name": name, "expression": text} for name, text in conditions],
            "variables": [{"name": name, "expression": text} for name, text in variables],
            "validations": [
                {
                    "expression": "size(variables.found) == 0 || variables.exempt",
                    "message": f"{rule.title}. {rule.fix}",
                    "messageExpression": (
                        f"{json.dumps(rule.title + ' (')} + variables.found.join(', ') + {json.dumps('). ' + rule.fix)}"
                    ),
                    "reason": "Forbidden",
                }
            ],
        },
    }


def _binding(rule: Rule, mode: str) -> Object:
    return {
        "apiVersion": GROUP,
        "kind": BINDING,
        "metadata": {"name": f"{PREFIX}{rule.id}-{mode}", "labels": dict(OURS)},
        "spec": {
            "policyName": PREFIX + rule.id,
            "validationActions": [ACTIONS[mode]],
            "matchResources": {"namespaceSelector": {"matchLabels": {MODE_LABEL: mode}}},
        },
    }


def _resource_rule(group: str, version: str, plural: str) -> Object:
    return {"apiGroups": [group], "apiVersions": [version], "operations": ["CREATE", "UPDATE"], "resources": [plural]}


def _exempts(owner: str, key: str) -> str:
    """Return the CEL expression for whether an object's annotation exempts it."""
    notes = f"{owner}.metadata.annotations"
    return f"has({notes}) && {key} in {notes} && {notes}[{key}].matches({json.dumps(EXEMPTION)})"


def _expression(pattern: str) -> str:
    """Return a shell pattern for names as a regular expression for CEL."""
    text = "".join({"*": ".*", "?": "."}.get(letter, re.escape(letter)) for letter in pattern)
    return f"^{text}$"


# --- Comparison -------------------------------------------------------------------------------------------------------


def holds(live: Any, wanted: Any) -> bool:
    """Return whether an object in the API has all wanted fields. The API adds defaults of its own."""
    if isinstance(wanted, Mapping):
        return isinstance(live, Mapping) and all(key in live and holds(live[key], wanted[key]) for key in wanted)
    if isinstance(wanted, list):
        return isinstance(live, list) and len(live) == len(wanted) and all(map(holds, live, wanted))
    return bool(live == wanted)


def plan(live: Iterable[Object], wanted: Iterable[Object]) -> tuple[list[Object], list[Object]]:
    """Return the objects to apply, and our objects to remove. live: objects with apiVersion and kind."""
    there = {(thing["kind"], thing["metadata"]["name"]): thing for thing in live}
    named = {(thing["kind"], thing["metadata"]["name"]): thing for thing in wanted}
    apply = [
        {key: thing[key] for key in ("apiVersion", "kind", "metadata", "spec")}
        for key, thing in named.items()
        if not holds(there.get(key), {part: thing[part] for part in ("metadata", "spec")})
    ]
    ours = {key for key, thing in there.items() if OURS.items() <= (thing["metadata"].get("labels") or {}).items()}
    # The API reports a binding without its policy as an error, so bindings are removed first.
    gone = sorted(ours - set(named), key=lambda key: (key[0] != BINDING, key))
    return apply, [there[key] for key in gone]
