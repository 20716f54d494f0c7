# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types of the fields that audits read. No API server has checked a manifest, and rules rely on these types.

A shape is a Value, a list with the shape of its items, or a mapping with the shapes of some keys. A key that ends
with ! is required, and * stands for all keys. Other fields are not checked.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from ..._base.file_nodes import Key


class Value(NamedTuple):
    """What a single value must be, in words for a message, and the test for it."""

    wanted: str
    accepts: Callable[[Any], object]


def _text(wanted: str, pattern: str) -> Value:
    return Value(wanted, lambda value: isinstance(value, str) and re.fullmatch(pattern, value))


TEXT = Value("text", lambda value: isinstance(value, str))
FLAG = Value("true or false, without quotes", lambda value: isinstance(value, bool))
WHOLE = Value("a whole number, without quotes", lambda value: type(value) is int)
PORT = Value("a whole number or a name", lambda value: type(value) in (int, str))
QUANTITY = Value("a quantity such as 500m or 1Gi", lambda value: type(value) in (int, float, str))
PERCENTAGE = _text("a percentage", r"[0-9]{1,3}%")
SHARE = Value("a whole number or a percentage", lambda value: WHOLE.accepts(value) or PERCENTAGE.accepts(value))
NAMESPACE = _text("a name of lowercase letters, digits and hyphens", r"([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?")
OPERATOR = _text("In, NotIn, Exists or DoesNotExist", "In|NotIn|Exists|DoesNotExist")

TEXTS = {"*": TEXT}
AMOUNTS = {"*": QUANTITY}
METADATA = {
    "name": TEXT,
    "generateName": TEXT,
    "namespace": NAMESPACE,
    "labels": TEXTS,
    "annotations": TEXTS,
    "creationTimestamp": TEXT,
    "ownerReferences": [{"kind!": TEXT, "name!": TEXT, "controller": FLAG}],
}
SELECTOR = {"matchLabels": TEXTS, "matchExpressions": [{"key!": TEXT, "operator!": OPERATOR, "values": [TEXT]}]}
RESOURCES = {"requests": AMOUNTS, "limits": AMOUNTS}
SECURITY = {
    **dict.fromkeys(("privileged", "runAsNonRoot", "allowPrivilegeEscalation", "readOnlyRootFilesystem"), FLAG),
    "runAsUser": WHOLE,
    "capabilities": {"add": [TEXT], "drop": [TEXT]},
    "seccompProfile": {"type": TEXT},
}
PROBE = {
    **dict.fromkeys(("timeoutSeconds", "periodSeconds", "successThreshold", "failureThreshold"), WHOLE),
    "httpGet": {"path": TEXT},
    "grpc": {},
}
CONTAINER = {
    **dict.fromkeys(("livenessProbe", "readinessProbe", "startupProbe"), PROBE),
    "name!": TEXT,
    "image": TEXT,
    "command": [TEXT],
    "args": [TEXT],
    "env": [{"name!": TEXT, "value": TEXT}],
    "ports": [{"containerPort!": WHOLE, "name": TEXT}],
    "resources": RESOURCES,
    "securityContext": SECURITY,
}
TERM = {"labelSelector": SELECTOR}
POD = {
    **dict.fromkeys(("hostNetwork", "hostPID", "hostIPC", "automountServiceAccountToken"), FLAG),
    **dict.fromkeys(("nodeName", "serviceAccountName", "serviceAccount"), TEXT),
    "containers!": [CONTAINER],
    "initContainers": [CONTAINER],
    "volumes": [{"name!": TEXT, "hostPath": {"path!": TEXT}}],
    "resources": RESOURCES,
    "securityContext": SECURITY,
    "nodeSelector": TEXTS,
    "terminationGracePeriodSeconds": WHOLE,
    "topologySpreadConstraints": [TERM],
    "affinity": {
        "podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [TERM],
            "preferredDuringSchedulingIgnoredDuringExecution": [{"podAffinityTerm!": TERM}],
        }
    },
}
HISTORY = dict.fromkeys(("revisionHistoryLimit", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"), WHOLE)
STRATEGY = {"type": TEXT, "rollingUpdate": {"maxUnavailable": SHARE}}
CONTROLLER = {
    **HISTORY,
    "template!": {"metadata": METADATA, "spec!": POD},
    "replicas": WHOLE,
    "strategy": STRATEGY,
    "updateStrategy": STRATEGY,
}
# The last two are from before networking.k8s.io/v1.
BACKEND = {
    "service": {"name!": TEXT, "port": {"name": TEXT, "number": WHOLE}},
    "serviceName": TEXT,
    "servicePort": PORT,
}
INGRESS = {
    "ingressClassName": TEXT,
    "defaultBackend": BACKEND,
    "backend": BACKEND,
    "tls": [{"hosts": [TEXT], "secretName": TEXT}],
    "rules": [{"host": TEXT, "http": {"paths": [{"path": TEXT, "pathType": TEXT, "backend!": BACKEND}]}}],
}
ROLE = {
    "rules": [{"verbs!": [TEXT], "apiGroups": [TEXT], "resources": [TEXT], "resourceNames": [TEXT]}],
    "aggregationRule": {"clusterRoleSelectors": [SELECTOR]},
}
BINDING = {
    "roleRef!": {"kind!": TEXT, "name!": TEXT},
    "subjects": [{"kind!": TEXT, "name!": TEXT, "namespace": TEXT}],
}
CONTROLLERS = ("Deployment", "StatefulSet", "DaemonSet", "Job", "ReplicaSet", "ReplicationController")
# By kind, without the metadata.
SHAPES: dict[str, dict[str, Any]] = {
    **{kind: {"spec!": CONTROLLER} for kind in CONTROLLERS},
    "CronJob": {"spec!": {**HISTORY, "jobTemplate!": {"spec!": CONTROLLER}}},
    "Pod": {"spec!": POD},
    "Namespace": {"spec": {}},
    "Service": {"spec!": {"type": TEXT, "selector": TEXTS, "ports": [{"port!": WHOLE, "targetPort": PORT}]}},
    "Ingress": {"spec!": INGRESS},
    "IngressClass": {"spec": {"controller": TEXT}},
    "PodDisruptionBudget": {"spec!": {"selector": SELECTOR, "minAvailable": SHARE, "maxUnavailable": SHARE}},
    "HorizontalPodAutoscaler": {"spec!": {"scaleTargetRef!": {"kind!": TEXT, "name!": TEXT}, "minReplicas": WHOLE}},
    "LimitRange": {"spec": {"limits": [dict.fromkeys(("default", "defaultRequest", "min", "max"), AMOUNTS)]}},
    "ResourceQuota": {"spec": {}},
    "NetworkPolicy": {"spec": {"podSelector": SELECTOR, "policyTypes": [TEXT]}},
    "ServiceAccount": {"automountServiceAccountToken": FLAG},
    "Role": ROLE,
    "ClusterRole": ROLE,
    "RoleBinding": BINDING,
    "ClusterRoleBinding": BINDING,
    "StorageClass": {"reclaimPolicy": TEXT},
    "Secret": {"data": TEXTS, "stringData": TEXTS},
    "ConfigMap": {"data": TEXTS},
}


def without_nulls(value: Any, shape: Any = None) -> Any:
    """Return a value as the API server reads it: a null is a field that is not set, and in labels an empty text."""
    if isinstance(value, list):
        return [without_nulls(item, shape[0] if isinstance(shape, list) else None) for item in value]
    if not isinstance(value, dict):
        return value
    if shape is TEXTS:
        return {key: "" if item is None else item for key, item in value.items()}
    inner = shape if isinstance(shape, dict) else {}
    return {
        key: without_nulls(item, inner.get(key, inner.get(f"{key}!")))
        for key, item in value.items()
        if item is not None
    }


def faults_in(value: Any, shape: Any, path: tuple[Key, ...] = ()) -> Iterator[tuple[tuple[Key, ...], str]]:
    """Yield the path and the problem of each field that does not fit a shape. Values are never shown."""
    if isinstance(shape, Value):
        if not shape.accepts(value):
            is_scalar = isinstance(value, (int, float)) and shape in (TEXT, NAMESPACE)
            yield path, "must be text, so put it in quotes" if is_scalar else f"must be {shape.wanted}"
    elif not isinstance(value, type(shape)):
        yield path, "must be a list" if isinstance(shape, list) else "must be a mapping"
    elif isinstance(shape, list):
        for number, item in enumerate(value):
            yield from faults_in(item, shape[0], (*path, number))
    else:
        for name, inner in shape.items():
            for key in value if name == "*" else [name.rstrip("!")]:
                if key in value:
                    yield from faults_in(value[key], inner, (*path, key))
                elif name.endswith("!"):
                    yield (*path, key), "is required"
