# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduces objects to what an audit needs, to save memory."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..._kubernetes.metadata import controller_of
from ..._kubernetes.selectors import lasting_taints, selects

Object = dict[str, Any]
# Kinds that create pods. "Pod" stands for pods without one of the other owners. Pods of an unknown controller are
# grouped under its kind and name.
WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob", "Pod")
CLUSTER_WIDE = frozenset({"Namespace", "Node", "ClusterRole", "ClusterRoleBinding", "StorageClass", "Cluster"})
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
ZONE = "topology.kubernetes.io/zone"


def reduced(thing: Object) -> Object:
    """Return an object without managedFields, which are half of its size, but with the API versions that they
    contain."""
    metadata = dict(thing["metadata"])
    annotations = dict(metadata.get("annotations") or {})
    manifest = annotations.pop(LAST_APPLIED, "")
    managed = metadata.pop("managedFields", None) or ()
    versions = {str(entry["apiVersion"]) for entry in managed if entry.get("apiVersion")}
    applied = _version_in(manifest)
    if annotations or "annotations" in metadata:
        metadata["annotations"] = annotations
    return {
        **thing,
        "metadata": metadata,
        "api_versions": {"applied": applied, "written": sorted(versions)},
        "manifest_sets_replicas": '"replicas":' in manifest or any(map(_applies_replicas, managed)),
    }


def _applies_replicas(entry: Mapping[str, Any]) -> bool:
    """Return whether a manager applies a manifest with a number of replicas. Others only recorded a default."""
    fields = entry.get("fieldsV1") or {}
    return entry.get("operation") == "Apply" and "f:replicas" in fields.get("f:spec", {})


def _version_in(manifest: str) -> str:
    """Return the apiVersion in the manifest that kubectl recorded; it comes first, in compact JSON."""
    _separator, found, rest = manifest.partition('"apiVersion":"')
    return rest.partition('"')[0] if found else ""


def reduced_node(node: Object) -> Object:
    spec = node.get("spec", {})
    conditions = {entry["type"]: entry["status"] for entry in node.get("status", {}).get("conditions", ())}
    closed = spec.get("unschedulable") or lasting_taints(node)
    return {
        "zone": node["metadata"].get("labels", {}).get(ZONE, ""),
        "open": not closed and conditions.get("Ready", "True") == "True",
    }


def ready_endpoints_in(piece: Object) -> int:
    """Return how many endpoints of a slice are ready. As the API defines it, a missing condition means ready."""
    return sum(
        1 for endpoint in piece.get("endpoints") or () if (endpoint.get("conditions") or {}).get("ready") is not False
    )


def last_restart(status: Object) -> Object:
    """Return what a container's status tells about its restarts: their number, and time and reason of the last one."""
    ended = status.get("lastState", {}).get("terminated") or status.get("state", {}).get("terminated") or {}
    # The kubelet forgets an ended container once it is removed; then the current one's start is the time of the
    # restart.
    last = ended.get("finishedAt") or status.get("state", {}).get("running", {}).get("startedAt")
    return {
        "container": status["name"],
        "count": int(status["restartCount"]),
        "last": last,
        "reason": ended.get("reason") or "reason unknown",
    }


def is_made_by(thing: Object, kind: str) -> bool:
    maker = controller_of(thing["metadata"])
    return maker is not None and maker["kind"] == kind


def pod_template(kind: str, thing: Object) -> Object | None:
    """Return the pod template of an object, a pod itself unchanged, and None for other objects."""
    spec = thing.get("spec") or {}
    if kind == "CronJob" and "jobTemplate" in spec:
        made: Object = spec["jobTemplate"]["spec"]["template"]
        return made
    if kind in WORKLOADS and kind != "Pod" and "template" in spec:
        template: Object = spec["template"]
        return template
    # A pod also stands for a controller of another kind, or one that was not found.
    return thing if "containers" in spec else None


def containers_of(spec: Object, defaults: Object, services: Iterable[Object] = ()) -> list[Object]:
    """Return all containers of a pod as they will run, including requests and limits from defaults.

    Each is marked with init (it ends before the others start) and serves (a Service sends traffic to one of its ports).
    """
    regular = spec.get("containers") or []
    targets = {
        port.get("targetPort", port["port"]) for service in services for port in service["spec"].get("ports") or ()
    }
    found = []
    for container in regular:
        ports = {value for port in container.get("ports") or () for value in (port.get("name"), port["containerPort"])}
        serves = bool(targets) and (bool(targets & ports) or len(regular) == 1)
        found.append({"image": "", **container, "init": False, "serves": serves})
    # An init container with restartPolicy Always is a sidecar: it runs next to the others.
    found += [
        {"image": "", **container, "init": container.get("restartPolicy") != "Always", "serves": False}
        for container in spec.get("initContainers") or ()
    ]
    whole_pod = spec.get("resources") or {}
    for container in found:
        own = container.get("resources") or {}
        limits = {**defaults["limits"], **(whole_pod.get("limits") or {}), **(own.get("limits") or {})}
        requests = {
            **defaults["requests"],
            **(whole_pod.get("limits") or {}),
            **(whole_pod.get("requests") or {}),
            # Without a request, the limit is also the request.
            **(own.get("limits") or {}),
            **(own.get("requests") or {}),
        }
        container["resources"] = {"requests": requests, "limits": limits}
    return found


def spreads_pods(spec: Object, labels: Mapping[str, str]) -> bool:
    """Return whether a pod has a rule to be kept apart from pods with its own labels."""
    apart = (spec.get("affinity") or {}).get("podAntiAffinity") or {}
    preferred = apart.get("preferredDuringSchedulingIgnoredDuringExecution") or ()
    terms = [
        *(spec.get("topologySpreadConstraints") or ()),
        *(apart.get("requiredDuringSchedulingIgnoredDuringExecution") or ()),
        *(entry["podAffinityTerm"] for entry in preferred),
    ]
    return any(selects(term.get("labelSelector"), labels) for term in terms)


def plural(kind: str) -> str:
    """Return the plural of a kind's name."""
    if kind.endswith("y"):
        return kind[:-1] + "ies"
    return kind + ("es" if kind.endswith("s") else "s")
