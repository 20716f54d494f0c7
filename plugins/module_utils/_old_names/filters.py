# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters of earlier releases. Those without a counterpart in today's code are frozen: do not change them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._contract import networks
from .._contract import topology as hosts
from .._contract.ingress_instances import F5_NGINX, PORTS, TRAEFIK, Instance

# The objects of an instance in the shared namespace, each with the ending of its name, in the order of their removal.
OBJECTS = {
    TRAEFIK: (
        ("DaemonSet", ""),
        ("Ingress", "-ready"),
        ("PodDisruptionBudget", ""),
        ("Service", ""),
        ("ConfigMap", ""),
        ("Secret", "-certificate"),
        ("ServiceAccount", ""),
    ),
    F5_NGINX: (
        ("DaemonSet", ""),
        ("PodDisruptionBudget", ""),
        ("ConfigMap", ""),
        ("Secret", "-certificate"),
        ("Lease", "-leader"),
        ("RoleBinding", ""),
        ("ServiceAccount", ""),
    ),
}
API_VERSIONS = {
    "ClusterRoleBinding": "rbac.authorization.k8s.io/v1",
    "ConfigMap": "v1",
    "DaemonSet": "apps/v1",
    "Gateway": "gateway.networking.k8s.io/v1",
    "GatewayClass": "gateway.networking.k8s.io/v1",
    "Ingress": "networking.k8s.io/v1",
    "IngressClass": "networking.k8s.io/v1",
    "Lease": "coordination.k8s.io/v1",
    "PodDisruptionBudget": "policy/v1",
    "RoleBinding": "rbac.authorization.k8s.io/v1",
    "Secret": "v1",
    "Service": "v1",
    "ServiceAccount": "v1",
}


def _object(kind: str, name: str, namespace: str = "") -> dict[str, Any]:
    metadata = {"name": name, **({"namespace": namespace} if namespace else {})}
    return {"apiVersion": API_VERSIONS[kind], "kind": kind, "metadata": metadata}


def topology(*arguments: Any, **options: Any) -> dict[str, Any]:
    """Return the cluster's hosts by role. All values are lists of hosts."""
    newer = ("kinds", "monitoring")
    return {role: found for role, found in hosts.topology(*arguments, **options).items() if role not in newer}


def network_traits(kind: str, backend: str, dual_stack: bool = False) -> dict[str, Any]:
    """Return the properties of a pod network, with the names of its health checks. Raises PlainkubeError."""
    traits = networks.network_traits(kind, backend, dual_stack)
    return {**traits, "checks": [unit.removesuffix(".service") for unit in traits["units"]]}


def ingress_listens(controller: str, instances: Sequence[Instance], host: str) -> list[dict[str, Any]]:
    """Return the port, address and process of everything that the ingress listens on, on one host."""
    return [
        {"port": instance[key], "address": "0.0.0.0", "process": controller}
        for instance in instances
        if host in instance["host_names"]
        for key in PORTS
    ]


def ingress_leftovers(
    classes: Iterable[Mapping[str, Any]], instances: Sequence[Instance], namespace: str, controller: str = TRAEFIK
) -> list[dict[str, Any]]:
    """Return the objects of instances that were removed or changed, according to the annotations of IngressClasses."""
    wanted = {instance["name"]: instance for instance in instances}
    found: list[dict[str, Any]] = []
    for item in classes:
        metadata = item["metadata"]
        name, ingress_class = metadata["labels"]["app.kubernetes.io/instance"], metadata["name"]
        notes = metadata.get("annotations") or {}
        watched = notes.get("plainkube.io/namespaces", "").split()
        instance = wanted.get(name)
        role = f"plainkube:ingress-{controller}:{name}"
        if instance is None:
            found += [_object(kind, name + suffix, namespace) for kind, suffix in OBJECTS[controller]]
            found.append(_object("ClusterRoleBinding", role))
        elif notes.get("plainkube.io/certificate") == "true" and not instance["certificate"]:
            found.append(_object("Secret", f"{name}-certificate", namespace))
        if notes.get("plainkube.io/gateway") == "true":
            if instance is None or not instance["gateway"]:
                found.append(_object("Gateway", name, namespace))
            if instance is None or not instance["gateway"] or instance["class"] != ingress_class:
                found.append(_object("GatewayClass", ingress_class))
        if not watched and (instance is None or instance["namespaces"]):
            found.append(_object("ClusterRoleBinding", f"{role}:every-namespace"))
        kept = {*instance["namespaces"], *([namespace] if instance["namespaces"] else [])} if instance else set()
        # F5's controller has a role of its own in that namespace.
        bound = [*watched, *([namespace] if controller == TRAEFIK else [])] if watched else []
        found += [_object("RoleBinding", role, place) for place in bound if place not in kept]
        if instance is None or instance["class"] != ingress_class:
            found.append(_object("IngressClass", ingress_class))
    return found
