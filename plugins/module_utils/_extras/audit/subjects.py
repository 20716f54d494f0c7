# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The data that an audit keeps about a cluster, and the subjects that it passes to rules: owners with related objects.

Objects arrive one by one and are reduced at once, so memory grows with the number of owners and not of pods. Pure: no
I/O.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from ..._kubernetes.metadata import controller_of
from .label_index import LabelIndex
from .reductions import (
    WORKLOADS,
    Object,
    containers_of,
    is_made_by,
    last_restart,
    pod_template,
    ready_endpoints_in,
    reduced,
    reduced_node,
    spreads_pods,
)
from .scopes import Scope

Key = tuple[str, str, str]

# The kinds that are read, in an order in which each can be reduced with the help of the ones before it.
READ_ORDER = (
    "Namespace",
    "Node",
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "CronJob",
    "Job",
    "Pod",
    "Service",
    "EndpointSlice",
    "Ingress",
    "PodDisruptionBudget",
    "HorizontalPodAutoscaler",
    "LimitRange",
    "ResourceQuota",
    "NetworkPolicy",
    "ServiceAccount",
    "Role",
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "StorageClass",
    "Secret",
)
# Subjects that are not objects of the API: all revisions of a Helm release, and the cluster itself.
MADE_UP = {"HelmRelease": ("Secret",), "Cluster": ()}
# The kinds that a rule may name.
SUBJECT_KINDS = (
    *WORKLOADS,
    "Service",
    "Ingress",
    "PodDisruptionBudget",
    "HorizontalPodAutoscaler",
    "NetworkPolicy",
    "Namespace",
    "Role",
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "StorageClass",
    *MADE_UP,
)
GROUPS = {"Workload": WORKLOADS, "Any": SUBJECT_KINDS}

HELM_LABELS = "owner=helm"
DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"
BOOTSTRAPPING = "kubernetes.io/bootstrapping"


@dataclass(frozen=True)
class Fact:
    """Information about a subject that a rule can use in addition to the object itself.

    of: the kinds of subjects that have it. reads: the kinds that must be read from the API for it. live: only
    a cluster has it, manifests do not.
    """

    meaning: str
    of: tuple[str, ...]
    reads: tuple[str, ...] = ()
    live: bool = False


FACTS: dict[str, Fact] = {
    "api_versions": Fact(
        "the API versions that the object's manifest (as recorded by kubectl) and its writers used", SUBJECT_KINDS
    ),
    "exemptions": Fact("the exemptions in the object's annotations, with their validity", SUBJECT_KINDS),
    "replicas": Fact("the desired number of pods", WORKLOADS, ("Pod",)),
    "running": Fact("how many of its pods are on a node and have not ended", WORKLOADS, ("Pod",), live=True),
    "ready": Fact("how many of its pods are ready", WORKLOADS, ("Pod",), live=True),
    "nodes": Fact("the nodes of its pods, with the number of pods on each", WORKLOADS, ("Pod",), live=True),
    "zones": Fact("the zones of these nodes", WORKLOADS, ("Pod", "Node"), live=True),
    "cluster_nodes": Fact("how many nodes accept pods without a toleration", WORKLOADS, ("Node",), live=True),
    "cluster_zones": Fact("how many zones these nodes are in", WORKLOADS, ("Node",), live=True),
    "restarts": Fact(
        "container, pod, count, last (time), reason and since (the pod's start) for each container that restarted",
        WORKLOADS,
        ("Pod",),
        live=True,
    ),
    "budgets": Fact("the PodDisruptionBudgets that cover its pods", WORKLOADS, ("PodDisruptionBudget",)),
    "autoscalers": Fact("the HorizontalPodAutoscalers that scale it", WORKLOADS, ("HorizontalPodAutoscaler",)),
    "manifest_sets_replicas": Fact("whether its manifest sets the number of replicas", WORKLOADS),
    "spreads": Fact("whether it has a rule that spreads its pods, with a selector that matches them", WORKLOADS),
    "services": Fact("the Services that select its pods", WORKLOADS, ("Service",)),
    "ingresses": Fact("the Ingresses that route to one of these Services", WORKLOADS, ("Service", "Ingress")),
    "exposed": Fact(
        "how it is exposed outside the cluster: Ingress, LoadBalancer, NodePort", WORKLOADS, ("Service", "Ingress")
    ),
    "service_account": Fact("the name of its service account", WORKLOADS),
    "mounts_token": Fact("whether that account's token is mounted", WORKLOADS, ("ServiceAccount",)),
    "ready_endpoints": Fact("how many endpoints of the Service are ready", ("Service",), ("EndpointSlice",), live=True),
    "workloads": Fact(
        "how many workloads the namespace has, or the budget covers", ("Namespace", "PodDisruptionBudget"), WORKLOADS
    ),
    "covered": Fact(
        "the minimum number of pods of the workloads that the budget covers, taking autoscalers into account",
        ("PodDisruptionBudget",),
        (*WORKLOADS, "HorizontalPodAutoscaler"),
    ),
    "quotas": Fact("the namespace's ResourceQuotas", ("Namespace",), ("ResourceQuota",)),
    "limit_ranges": Fact("the namespace's LimitRanges", ("Namespace",), ("LimitRange",)),
    "network_policies": Fact(
        "the namespace's NetworkPolicies, except for those that select none of its pods",
        ("Namespace",),
        (*WORKLOADS, "NetworkPolicy"),
    ),
    "open_directions": Fact(
        "which of Ingress and Egress none of these NetworkPolicies covers",
        ("Namespace",),
        (*WORKLOADS, "NetworkPolicy"),
    ),
    "target": Fact("whether what it scales exists", ("HorizontalPodAutoscaler",), WORKLOADS),
    "system": Fact(
        "whether Kubernetes itself creates the object", ("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding")
    ),
    "granted": Fact(
        "the rules of the role that is bound", ("RoleBinding", "ClusterRoleBinding"), ("Role", "ClusterRole")
    ),
    "revisions": Fact("how many revisions of the release Helm keeps", ("HelmRelease",), ("Secret",), live=True),
    "storage_classes": Fact("the names of all StorageClasses", ("Cluster",), ("StorageClass",), live=True),
    "default_storage_classes": Fact(
        "the names of the default StorageClasses", ("Cluster",), ("StorageClass",), live=True
    ),
    "deprecated_requests": Fact(
        "group, version, resource and removal release of each deprecated API that clients have requested since the "
        "API server started",
        ("Cluster",),
        live=True,
    ),
}


def kinds_meant(kinds: Iterable[str]) -> tuple[str, ...]:
    """Return kinds with the names of groups (Workload, Any) expanded."""
    return tuple(dict.fromkeys(kind for name in kinds for kind in GROUPS.get(name, (name,))))


def kinds_to_read(kinds: Iterable[str], facts: Iterable[str]) -> tuple[str, ...]:
    """Return the kinds that must be read for subjects of these kinds with these facts, in reading order."""
    wanted = {"Namespace"}
    for kind in kinds:
        wanted.update(MADE_UP.get(kind, (kind,)))
    for name in facts:
        wanted.update(FACTS[name].reads)
    if wanted & {*WORKLOADS, "Pod"}:
        # A pod is assigned to its owner, and its containers depend on LimitRanges and Services.
        wanted.update((*WORKLOADS, "LimitRange", "Service"))
    return tuple(kind for kind in READ_ORDER if kind in wanted)


@dataclass
class Pods:
    """The data about the pods of one owner."""

    count: int = 0
    running: int = 0
    ready: int = 0
    nodes: dict[str, int] = field(default_factory=dict)
    restarts: list[Object] = field(default_factory=list)


@dataclass
class Cluster:
    """The data about a cluster, filled object by object in READ_ORDER."""

    scope: Scope = field(default_factory=Scope)
    looked_at: dict[str, int] = field(default_factory=dict)
    kept: dict[str, dict[tuple[str, str], Object]] = field(default_factory=dict)
    pods: dict[Key, Pods] = field(default_factory=dict)
    nodes: dict[str, Object] = field(default_factory=dict)
    ready_endpoints: dict[tuple[str, str], int] = field(default_factory=dict)
    releases: dict[tuple[str, str], int] = field(default_factory=dict)
    deprecated_requests: list[Object] = field(default_factory=list)
    # With those that are not audited.
    all_namespaces: set[str] = field(default_factory=set)

    @property
    def namespaces(self) -> dict[str, Object]:
        """The metadata of the audited namespaces, by name."""
        return {name: thing["metadata"] for (_none, name), thing in self.kept.get("Namespace", {}).items()}

    def add(self, kind: str, thing: Object) -> None:
        """Keep the data that rules need from an object, and count it."""
        metadata = thing["metadata"]
        namespace = metadata["name"] if kind == "Namespace" else metadata.get("namespace", "")
        if kind == "Namespace":
            self.all_namespaces.add(namespace)
        if namespace and not self.scope.holds(namespace):
            return
        self.looked_at[kind] = self.looked_at.get(kind, 0) + 1
        if kind == "Pod":
            self._add_pod(thing)
        elif kind == "Node":
            self.nodes[metadata["name"]] = reduced_node(thing)
        elif kind == "EndpointSlice":
            service = metadata.get("labels", {}).get("kubernetes.io/service-name", "")
            self.ready_endpoints[namespace, service] = self.ready_endpoints.get(
                (namespace, service), 0
            ) + ready_endpoints_in(thing)
        elif kind == "Secret":
            release = metadata.get("labels", {}).get("name", "")
            self.releases[namespace, release] = self.releases.get((namespace, release), 0) + 1
        else:
            self._keep(kind, namespace, metadata["name"], thing)

    def _keep(self, kind: str, namespace: str, name: str, thing: Object) -> None:
        self.kept.setdefault(kind, {})[namespace, name] = reduced(thing)

    def _add_pod(self, pod: Object) -> None:
        kind, name = self._owner(pod)
        namespace = pod["metadata"]["namespace"]
        key = (kind, namespace, name)
        if key not in self.pods:
            self.pods[key] = Pods()
            if (namespace, name) not in self.kept.get(kind, {}):
                # Its owner is unknown, so this pod represents all of them.
                metadata = {**pod["metadata"], "name": name}
                self._keep(kind, namespace, name, {**pod, "metadata": metadata, "status": {}})
        _count_pod(self.pods[key], pod)

    def _owner(self, pod: Object) -> tuple[str, str]:
        """Return kind and name of the object that a user would edit to change this pod."""
        metadata = pod["metadata"]
        namespace = metadata["namespace"]
        maker = controller_of(metadata)
        if maker is None or maker["kind"] == "Node":
            return "Pod", metadata["name"]
        kind, name = str(maker["kind"]), str(maker["name"])
        if kind == "ReplicaSet":
            # The name of a ReplicaSet is that of its Deployment and the pods' hash, so ReplicaSets need not be read.
            ending = "-" + metadata.get("labels", {}).get("pod-template-hash", "")
            deployment = name[: -len(ending)] if name.endswith(ending) else ""
            return (
                ("Deployment", deployment)
                if (namespace, deployment) in self.kept.get("Deployment", {})
                else (kind, name)
            )
        if kind == "Job":
            job = self.kept.get("Job", {}).get((namespace, name))
            cron = controller_of(job["metadata"]) if job else None
            if cron is not None and cron["kind"] == "CronJob":
                return "CronJob", str(cron["name"])
        return kind, name

    # --- Subjects -----------------------------------------------------------------------------------------------------

    def subjects(self) -> Iterator[Object]:
        """Yield the subjects of rules one by one: the object as the API returned it, with its facts."""
        related = _Related(self)
        for kind, things in self.kept.items():
            if not self.scope.looks_at(kind):
                continue
            for (namespace, name), thing in things.items():
                template = pod_template(kind, thing)
                if kind == "Job" and is_made_by(thing, "CronJob"):
                    continue
                if kind not in SUBJECT_KINDS and template is None:
                    # Only read for other objects.
                    break
                subject = {**thing, "kind": kind}
                facts: Object = {"api_versions": thing["api_versions"]}
                if template is not None:
                    subject.update(self._workload(kind, namespace, name, thing, template, facts, related))
                elif kind == "Service":
                    facts["ready_endpoints"] = self.ready_endpoints.get((namespace, name), 0)
                elif kind == "PodDisruptionBudget":
                    facts.update(related.covered(namespace, thing))
                elif kind == "HorizontalPodAutoscaler":
                    reference = thing["spec"]["scaleTargetRef"]
                    facts["target"] = reference["kind"] not in WORKLOADS or (
                        (namespace, reference["name"]) in self.kept.get(reference["kind"], {})
                    )
                elif kind == "Namespace":
                    facts.update(related.of_namespace(name))
                elif kind in ("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"):
                    facts["system"] = thing["metadata"].get("labels", {}).get(BOOTSTRAPPING) == "rbac-defaults"
                    if "roleRef" in thing:
                        facts["granted"] = self._granted(namespace, thing["roleRef"])
                yield {**subject, "facts": facts}
        for (namespace, release), revisions in self.releases.items():
            yield _made_up("HelmRelease", namespace, release, {"revisions": revisions})
        if self.scope.is_whole_cluster:
            classes = self.kept.get("StorageClass", {})
            yield _made_up(
                "Cluster",
                "",
                "cluster",
                {
                    "storage_classes": sorted(name for _namespace, name in classes),
                    "default_storage_classes": sorted(
                        name
                        for (_namespace, name), found in classes.items()
                        if found["metadata"].get("annotations", {}).get(DEFAULT_CLASS) == "true"
                    ),
                    "deprecated_requests": self.deprecated_requests,
                },
            )

    def _workload(
        self, kind: str, namespace: str, name: str, thing: Object, template: Object, facts: Object, related: _Related
    ) -> Object:
        """Add a workload's facts, and return its pod template and containers."""
        spec = template.get("spec", {})
        labels = template.get("metadata", {}).get("labels", {})
        pods = self.pods.get((kind, namespace, name), Pods())
        services = related.services.get((kind, namespace, name), [])
        places = {node: self.nodes.get(node, {}) for node in pods.nodes}
        facts.update(
            replicas=self.replicas(kind, thing, pods),
            running=pods.running,
            ready=pods.ready,
            nodes=pods.nodes,
            zones=sorted({place.get("zone", "") for place in places.values()} - {""}),
            cluster_nodes=related.open_nodes,
            cluster_zones=related.open_zones,
            restarts=pods.restarts,
            budgets=related.budgets.get((kind, namespace, name), []),
            autoscalers=[scaler["metadata"]["name"] for scaler in related.autoscalers_of(kind, namespace, name)],
            manifest_sets_replicas=thing["manifest_sets_replicas"],
            spreads=spreads_pods(spec, labels),
            services=[service["metadata"]["name"] for service in services],
            ingresses=related.ingresses_of(namespace, services),
            service_account=spec.get("serviceAccountName") or "default",
        )
        facts["exposed"] = [f"Ingress {ingress}" for ingress in facts["ingresses"]] + [
            f"Service {service['metadata']['name']} ({service['spec']['type']})"
            for service in services
            if service["spec"].get("type") in ("LoadBalancer", "NodePort")
        ]
        facts["mounts_token"] = self._mounts_token(namespace, spec, facts["service_account"])
        return {
            "pod": {"metadata": template.get("metadata", {}), "spec": spec},
            "containers": containers_of(spec, related.defaults_in(namespace), services),
        }

    def replicas(self, kind: str, thing: Object, pods: Pods) -> int:
        """Return the desired number of pods of an object."""
        if kind == "DaemonSet":
            return int(thing.get("status", {}).get("desiredNumberScheduled") or pods.count)
        if kind in ("Deployment", "StatefulSet"):
            return int(thing["spec"].get("replicas", 1))
        return pods.count if kind not in ("Job", "CronJob") else 0

    def _mounts_token(self, namespace: str, spec: Object, account: str) -> bool:
        own = spec.get("automountServiceAccountToken")
        if own is None:
            own = self.kept.get("ServiceAccount", {}).get((namespace, account), {}).get("automountServiceAccountToken")
        return own is not False

    def _granted(self, namespace: str, reference: Object) -> list[Object]:
        within = namespace if reference["kind"] == "Role" else ""
        role = self.kept.get(reference["kind"], {}).get((within, reference["name"]), {})
        return role.get("rules") or []


class _Related:
    """Indexes of the data: which object selects which."""

    def __init__(self, cluster: Cluster) -> None:
        self._limit_ranges = _by_namespace(cluster.kept.get("LimitRange", {}))
        self._quotas = _by_namespace(cluster.kept.get("ResourceQuota", {}))
        self._policies = _by_namespace(cluster.kept.get("NetworkPolicy", {}))
        self._autoscalers: dict[Key, list[Object]] = {}
        for (namespace, _name), scaler in cluster.kept.get("HorizontalPodAutoscaler", {}).items():
            target = scaler["spec"]["scaleTargetRef"]
            self._autoscalers.setdefault((target["kind"], namespace, target["name"]), []).append(scaler)
        self._ingresses: dict[tuple[str, str], list[str]] = {}
        for (namespace, name), ingress in cluster.kept.get("Ingress", {}).items():
            for service in _backends(ingress["spec"]):
                self._ingresses.setdefault((namespace, service), []).append(name)
        self._workloads: dict[str, LabelIndex[Key]] = defaultdict(LabelIndex)
        self._fewest: dict[Key, int] = {}
        for kind, things in cluster.kept.items():
            for (namespace, name), thing in things.items():
                template = pod_template(kind, thing)
                if template is None or (kind == "Job" and is_made_by(thing, "CronJob")):
                    continue
                pods = cluster.pods.get((kind, namespace, name), Pods())
                labels = template.get("metadata", {}).get("labels", {})
                least = [scaler["spec"].get("minReplicas", 1) for scaler in self.autoscalers_of(kind, namespace, name)]
                self._fewest[kind, namespace, name] = min(least, default=cluster.replicas(kind, thing, pods))
                self._workloads[namespace].add(labels, (kind, namespace, name))
        # By workload.
        self.services: dict[Key, list[Object]] = {}
        self.budgets: dict[Key, list[str]] = {}
        for (namespace, _name), thing in cluster.kept.get("Service", {}).items():
            wanted = thing["spec"].get("selector")
            for key in self._workloads[namespace].selected({"matchLabels": wanted} if wanted else None):
                self.services.setdefault(key, []).append(thing)
        for (namespace, name), budget in cluster.kept.get("PodDisruptionBudget", {}).items():
            for key in self._workloads[namespace].selected(budget["spec"].get("selector")):
                self.budgets.setdefault(key, []).append(name)
        usable = [node for node in cluster.nodes.values() if node["open"]]
        self.open_nodes = len(usable)
        self.open_zones = len({node["zone"] for node in usable} - {""})
        self._defaults: dict[str, Object] = {}

    def autoscalers_of(self, kind: str, namespace: str, name: str) -> list[Object]:
        return self._autoscalers.get((kind, namespace, name), [])

    def ingresses_of(self, namespace: str, services: Iterable[Object]) -> list[str]:
        names = [
            name for service in services for name in self._ingresses.get((namespace, service["metadata"]["name"]), ())
        ]
        return list(dict.fromkeys(names))

    def covered(self, namespace: str, budget: Object) -> Object:
        found = [self._fewest[key] for key in self._workloads[namespace].selected(budget["spec"].get("selector"))]
        return {"workloads": len(found), "covered": sum(found)}

    def of_namespace(self, name: str) -> Object:
        def names(index: Mapping[str, list[Object]]) -> list[str]:
            return [thing["metadata"]["name"] for thing in index.get(name, ())]

        pods = self._workloads[name]
        policies = [
            policy
            for policy in self._policies.get(name, ())
            if not pods or any(pods.selected(policy["spec"].get("podSelector")))
        ]
        # The API server fills in policyTypes.
        covered = {direction for policy in policies for direction in policy["spec"].get("policyTypes", ())}
        return {
            "workloads": len(pods),
            "quotas": names(self._quotas),
            "limit_ranges": names(self._limit_ranges),
            "network_policies": [policy["metadata"]["name"] for policy in policies],
            "open_directions": [direction for direction in ("Ingress", "Egress") if direction not in covered],
        }

    def defaults_in(self, namespace: str) -> Object:
        """Return the default requests and limits that the namespace's LimitRanges set for containers."""
        if namespace not in self._defaults:
            found: Object = {"requests": {}, "limits": {}}
            for limit_range in self._limit_ranges.get(namespace, ()):
                for limit in limit_range["spec"].get("limits", ()):
                    if limit.get("type") == "Container":
                        found["limits"].update(limit.get("default") or {})
                        found["requests"].update(
                            {**(limit.get("default") or {}), **(limit.get("defaultRequest") or {})}
                        )
            self._defaults[namespace] = found
        return self._defaults[namespace]


# --- Reduction --------------------------------------------------------------------------------------------------------


def _count_pod(pods: Pods, pod: Object) -> None:
    status = pod.get("status", {})
    pods.count += 1
    node = pod["spec"].get("nodeName")
    if node and status.get("phase") not in ("Succeeded", "Failed"):
        pods.running += 1
        pods.nodes[node] = pods.nodes.get(node, 0) + 1
    if any(entry["type"] == "Ready" and entry["status"] == "True" for entry in status.get("conditions", ())):
        pods.ready += 1
    since = status.get("startTime") or pod["metadata"].get("creationTimestamp")
    for container in (*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())):
        if container.get("restartCount"):
            pods.restarts.append({"pod": pod["metadata"]["name"], "since": since, **last_restart(container)})


# --- Helpers ----------------------------------------------------------------------------------------------------------


def _by_namespace(things: Mapping[tuple[str, str], Object]) -> dict[str, list[Object]]:
    found: dict[str, list[Object]] = {}
    for (namespace, _name), thing in things.items():
        found.setdefault(namespace, []).append(thing)
    return found


def _backends(spec: Object) -> Iterator[str]:
    """Yield the names of the Services that an Ingress routes to."""
    backends = [spec.get("defaultBackend") or {}]
    for rule in spec.get("rules") or ():
        backends += [path.get("backend") or {} for path in (rule.get("http") or {}).get("paths") or ()]
    for backend in backends:
        if backend.get("service"):
            yield backend["service"]["name"]


def _made_up(kind: str, namespace: str, name: str, facts: Object) -> Object:
    metadata = {"name": name, **({"namespace": namespace} if namespace else {})}
    return {"kind": kind, "metadata": metadata, "facts": {"api_versions": {"applied": "", "written": []}, **facts}}
