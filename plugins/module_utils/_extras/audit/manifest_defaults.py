# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the API server fills in when it stores an object, as far as rules depend on it.

tests/integration/api/audit/test_audit_manifests.py compares this with a real one. The functions change their argument.
"""

from __future__ import annotations

import base64
import copy
import re
from collections.abc import Callable
from typing import Any

from .reductions import Object

PROBES = ("livenessProbe", "readinessProbe", "startupProbe")
PROBE = {"timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3}
HISTORY = {"revisionHistoryLimit": 10}
# The fields of spec, by kind.
SPECS: dict[str, Object] = {
    "Deployment": {"replicas": 1, "progressDeadlineSeconds": 600, **HISTORY},
    "StatefulSet": {"replicas": 1, "podManagementPolicy": "OrderedReady", **HISTORY},
    "DaemonSet": HISTORY,
    "ReplicaSet": {"replicas": 1},
    "ReplicationController": {"replicas": 1},
    "Job": {"parallelism": 1, "suspend": False},
    "CronJob": {
        "concurrencyPolicy": "Allow",
        "suspend": False,
        "successfulJobsHistoryLimit": 3,
        "failedJobsHistoryLimit": 1,
    },
    "Service": {"type": "ClusterIP"},
    "HorizontalPodAutoscaler": {"minReplicas": 1},
    "NetworkPolicy": {"podSelector": {}},
    "LimitRange": {"limits": []},
}
# The field for the strategy of updates, and its rollingUpdate.
STRATEGIES: dict[str, tuple[str, Object]] = {
    "Deployment": ("strategy", {"maxUnavailable": "25%", "maxSurge": "25%"}),
    "DaemonSet": ("updateStrategy", {"maxUnavailable": 1, "maxSurge": 0}),
    "StatefulSet": ("updateStrategy", {"partition": 0}),
}


def apply_defaults(thing: Object) -> None:
    """Complete an object whose shape was checked."""
    kind = thing["kind"]
    if kind in SPECS:
        _fill(thing.setdefault("spec", {}), SPECS[kind])
    if kind in STRATEGIES:
        field, rolling = STRATEGIES[kind]
        strategy = thing["spec"].setdefault(field, {})
        if strategy.setdefault("type", "RollingUpdate") == "RollingUpdate":
            _fill(strategy.setdefault("rollingUpdate", {}), rolling)
    if kind == "Pod":
        _pod(thing["spec"])
    elif kind == "CronJob":
        _pod(thing["spec"]["jobTemplate"]["spec"]["template"]["spec"])
    elif kind in (*STRATEGIES, "Job", "ReplicaSet", "ReplicationController"):
        _pod(thing["spec"]["template"]["spec"])
    if kind in OTHERS:
        OTHERS[kind](thing)
    _selectors(thing)


def _fill(mapping: Object, defaults: Object) -> None:
    for key, value in defaults.items():
        # Go cannot tell an empty text from none.
        if mapping.get(key, "") == "":
            mapping[key] = copy.copy(value)


def _selectors(value: Any) -> None:
    """Give each requirement of a label selector its values, so that it can be evaluated."""
    if isinstance(value, dict) and value.get("operator") in ("In", "NotIn"):
        value.setdefault("values", [])
    for item in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        _selectors(item)


def _pod(spec: Object) -> None:
    _fill(spec, {"restartPolicy": "Always", "dnsPolicy": "ClusterFirst", "terminationGracePeriodSeconds": 30})
    if spec.get("serviceAccount"):
        _fill(spec, {"serviceAccountName": spec["serviceAccount"]})
    for container in (*spec["containers"], *spec.get("initContainers", ())):
        name, digest, _rest = container.get("image", "").partition("@")
        is_latest = name.endswith(":latest") or not (digest or re.search(r":[^/]+$", name))
        _fill(container, {"imagePullPolicy": "Always" if is_latest else "IfNotPresent"})
        for port in container.get("ports", ()):
            _fill(port, {"protocol": "TCP"})
        for part in ("requests", "limits"):
            amounts = container.get("resources", {}).get(part, {})
            amounts.update({key: str(amount) for key, amount in amounts.items()})
        for probe in (container[key] for key in PROBES if key in container):
            probe.update({key: value for key, value in PROBE.items() if not probe.get(key)})
            _fill(probe.get("httpGet", {}), {"path": "/", "scheme": "HTTP"})
            _fill(probe.get("grpc", {}), {"service": ""})


def _job(job: Object) -> None:
    if "backoffLimitPerIndex" not in job["spec"]:
        job["spec"].setdefault("backoffLimit", 6)
    labels = job["spec"]["template"].setdefault("metadata", {}).setdefault("labels", {})
    if not job["spec"].get("manualSelector"):
        _fill(labels, dict.fromkeys(("job-name", "batch.kubernetes.io/job-name"), job["metadata"]["name"]))
    job["metadata"]["labels"] = job["metadata"].get("labels") or dict(labels)


def _namespace(namespace: Object) -> None:
    namespace["metadata"].setdefault("labels", {})["kubernetes.io/metadata.name"] = namespace["metadata"]["name"]


def _service(service: Object) -> None:
    for port in service["spec"].get("ports", ()):
        port["targetPort"] = port.get("targetPort") or port["port"]
        _fill(port, {"protocol": "TCP"})


def _policy(policy: Object) -> None:
    spec = policy["spec"]
    spec["policyTypes"] = spec.get("policyTypes") or (["Ingress", "Egress"] if spec.get("egress") else ["Ingress"])


def _limit_range(limit_range: Object) -> None:
    for limit in limit_range["spec"]["limits"]:
        if limit.get("type") == "Container":
            limit["default"] = {**limit.get("max", {}), **limit.get("default", {})}
            limit["defaultRequest"] = {**limit.get("min", {}), **limit["default"], **limit.get("defaultRequest", {})}


def _ingress(ingress: Object) -> None:
    """Also converts the fields of v1beta1, so that an old manifest gets all its findings."""
    spec = ingress["spec"]
    if "backend" in spec:
        spec.setdefault("defaultBackend", spec.pop("backend"))
    paths = [path for rule in spec.get("rules", ()) for path in rule.get("http", {}).get("paths", ())]
    for path in paths:
        _fill(path, {"pathType": "ImplementationSpecific"})
    for backend in (spec.get("defaultBackend", {}), *(path["backend"] for path in paths)):
        if "serviceName" in backend:
            port = backend.pop("servicePort", "")
            key = "number" if isinstance(port, int) else "name"
            backend["service"] = {"name": backend.pop("serviceName"), "port": {key: port}}


def _secret(secret: Object) -> None:
    for key, text in secret.pop("stringData", {}).items():
        secret.setdefault("data", {})[key] = base64.b64encode(text.encode(errors="replace")).decode()
    # Go's decoder skips line breaks, as in a block of YAML.
    secret["data"] = {key: text.replace("\n", "") for key, text in secret.get("data", {}).items()}


OTHERS: dict[str, Callable[[Object], None]] = {
    "Job": _job,
    "Namespace": _namespace,
    "Service": _service,
    "NetworkPolicy": _policy,
    "LimitRange": _limit_range,
    "Ingress": _ingress,
    "Secret": _secret,
    "StorageClass": lambda thing: _fill(thing, {"reclaimPolicy": "Delete", "volumeBindingMode": "Immediate"}),
}
