# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How a twin keeps from acting: what would run or call out is only stored, and a policy refuses pods.

A CronJob that was merely suspended would catch up on its last schedule when it is resumed, and so repeat what the
other cluster has done. One that the activation creates waits for its next.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence

from ...module_utils._kubernetes.api import Object, title
from .._api.objects import Key, key
from .portable import NAMESPACE, defined_by, digest, is_a, is_workload, labels

HELD = "plainkube.io/held"
# The annotation that has the conversion webhook of a definition.
CONVERSION = "plainkube.io/held-conversion"
ADMISSION = "admissionregistration.k8s.io"
# The namespaces of the cluster's own pods, which always run.
SYSTEM_NAMESPACE, OWN_PREFIX = "kube-system", "plainkube-"


def rank(thing: Object) -> int:
    """Return when the activation creates an object, 0 if it is not held.

    What can refuse objects comes after the workloads, because the other cluster may have had them first.
    """
    if is_workload(thing):
        return 1
    if is_a(thing, ADMISSION, "ValidatingAdmissionPolicyBinding", "MutatingAdmissionPolicyBinding"):
        return 2
    if is_a(thing, "", "ResourceQuota", "LimitRange") or is_a(thing, "apiregistration.k8s.io", "APIService"):
        return 2
    return 3 if is_a(thing, ADMISSION, "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration") else 0


def unconverted(things: Mapping[Key, Object]) -> set[Key]:
    """Return the custom resources that are stored in an old version. Only a running webhook can convert them."""
    current = {
        defined_by(thing): f"{thing['spec']['group']}/{version['name']}"
        for thing in things.values()
        if has_converter(thing)
        for version in thing["spec"]["versions"]
        if version["storage"]
    }
    return {name for name, thing in things.items() if current.get(name[:2], thing["apiVersion"]) != thing["apiVersion"]}


def has_converter(thing: Object) -> bool:
    """Return whether this is a CustomResourceDefinition with a conversion webhook."""
    return bool(thing["kind"] == "CustomResourceDefinition") and "webhook" in thing["spec"].get("conversion", {})


def held(thing: Object, is_unconverted: bool = False) -> Object:
    """Return what a twin has in place of an object. That is the object itself if it does nothing."""
    if rank(thing) or is_unconverted:
        name = f"{thing['kind'].lower()}-{digest(thing)}"
        metadata = {"namespace": NAMESPACE, "name": name, "labels": {HELD: thing["kind"]}}
        return {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {**metadata, "annotations": {HELD: title(thing)}},
            "data": {"object.json": json.dumps(thing, sort_keys=True)},
        }
    if has_converter(thing):
        notes = {**thing["metadata"].get("annotations", {}), CONVERSION: json.dumps(thing["spec"]["conversion"])}
        spec = {**thing["spec"], "conversion": {"strategy": "None"}}
        return {**thing, "metadata": {**thing["metadata"], "annotations": notes}, "spec": spec}
    return thing


def is_held(thing: Object) -> bool:
    """Return whether this stands in for another object."""
    is_stored = key(thing)[:3] == ("", "ConfigMap", NAMESPACE) and HELD in labels(thing)
    return is_stored or CONVERSION in (thing["metadata"].get("annotations") or {})


def released(thing: Object) -> Object:
    """Return the object for which held() has returned this one."""
    if not is_held(thing):
        return thing
    if thing["kind"] == "ConfigMap":
        return dict(json.loads(thing["data"]["object.json"]))
    notes = dict(thing["metadata"]["annotations"])
    spec = {**thing["spec"], "conversion": json.loads(notes.pop(CONVERSION))}
    return {**thing, "metadata": {**thing["metadata"], "annotations": notes}, "spec": spec}


def as_if_active(things: Iterable[Object]) -> list[Object]:
    """Return the objects that a cluster has after its activation. One that exists wins over a stored one."""
    found: dict[Key, Object] = {}
    for thing in sorted(things, key=is_held):
        found.setdefault(key(released(thing)), released(thing))
    return list(found.values())


def may_run(namespace: str, running: Sequence[str]) -> bool:
    """Return whether the policy admits pods in a namespace."""
    return namespace in (SYSTEM_NAMESPACE, *running) or namespace.startswith(OWN_PREFIX)


def opened(policy: Object, workloads: Iterable[Object]) -> Object:
    """Return the policy of gate(), so that it also admits the pods of these workloads."""
    exempt = ["false"]
    for thing in workloads:
        own = json.dumps(labels(thing["spec"]["template"]))
        same = f"{own}.all(name, object.metadata.?labels[?name].orValue('') == {own}[name])"
        exempt.append(f"(request.namespace == {json.dumps(key(thing)[2])} && {same})")
    condition = {"name": "serves-no-webhook", "expression": f"!({' || '.join(exempt)})"}
    return {**gate()[0], "spec": {**policy["spec"], "matchConditions": [condition]}}


def gate(running: Sequence[str] = ()) -> list[Object]:
    """Return the policy that refuses pods outside these namespaces and the cluster's own, and its binding."""
    names = json.dumps([SYSTEM_NAMESPACE, *running])
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    validation = {
        "expression": f"request.namespace in {names} || request.namespace.startsWith('{OWN_PREFIX}')",
        "message": "This cluster is a twin, and runs no workloads until plainkube.cluster.activate_twin has run.",
    }
    specs = {
        "ValidatingAdmissionPolicy": {"matchConstraints": {"resourceRules": [rule]}, "validations": [validation]},
        "ValidatingAdmissionPolicyBinding": {"policyName": NAMESPACE, "validationActions": ["Deny"]},
    }
    return [
        {"apiVersion": f"{ADMISSION}/v1", "kind": kind, "metadata": {"name": NAMESPACE}, "spec": spec}
        for kind, spec in specs.items()
    ]
