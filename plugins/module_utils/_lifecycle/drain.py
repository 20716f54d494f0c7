# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which pods a drain evicts, in which order, and what stands in its way. Pure functions on API objects."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from fnmatch import fnmatchcase

from .._kubernetes.metadata import controller_of
from .._kubernetes.selectors import lasting_taints, selects, selects_node
from .obstacles import Object, how_to_accept, is_ready

# On a node that we have cordoned, so that we never uncordon one that somebody else has. Its value says what for.
ANNOTATION = "plainkube.io/drained-for"
SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict"
# The pods that a killed smoke test has left.
OWN_NAMESPACES = ("plainkube-verify*",)
# The storage provisioner starts pods without a controller there, to create or delete a volume.
STORAGE_NAMESPACE = "plainkube-storage"


def title(thing: Object) -> str:
    """Return namespace/name."""
    return f"{thing['metadata']['namespace']}/{thing['metadata']['name']}"


def owner_of(pod: Object) -> Object:
    """Return the reference to the controller that replaces a pod, empty for a bare pod."""
    return controller_of(pod["metadata"]) or {}


def is_leaving(pod: Object) -> bool:
    """Return whether a pod is being deleted."""
    return "deletionTimestamp" in pod["metadata"]


def serves(pod: Object) -> bool:
    """Return whether a pod is ready, and is not being deleted."""
    return is_ready(pod) and not is_leaving(pod)


def has_ended(pod: Object) -> bool:
    """Return whether all containers of a pod have ended for good."""
    return pod["status"].get("phase") in ("Succeeded", "Failed")


def is_storage_helper(pod: Object) -> bool:
    """Return whether a pod works on a local volume. It ends by itself within seconds."""
    return pod["metadata"]["namespace"] == STORAGE_NAMESPACE and not owner_of(pod)


def is_marked(node: Object) -> bool:
    """Return whether a drain of ours has cordoned a node."""
    return ANNOTATION in node["metadata"].get("annotations", {})


def is_unsettled(node: Object) -> bool:
    """Return whether a node would take pods again if a killed run had not left it cordoned."""
    return is_marked(node) and is_ready(node) and not is_reserved(node)


def is_reserved(node: Object) -> bool:
    """Return whether a node has a taint that keeps ordinary pods away, and that does not come from its condition."""
    return bool(lasting_taints(node))


def takes_pods(node: Object) -> bool:
    """Return whether ordinary pods can move to a node."""
    taints = node["spec"].get("taints") or ()
    closed = node["spec"].get("unschedulable") or any(taint["effect"] != "PreferNoSchedule" for taint in taints)
    return is_ready(node) and not closed


def drainable(names: Iterable[str], nodes: Mapping[str, Object]) -> list[str]:
    """Return those of these nodes whose pods have another node to go to."""
    room = {name for name, node in nodes.items() if takes_pods(node) or is_unsettled(node)}
    return [name for name in names if name in nodes and len(room) > (name in room)]


def to_evict(pods: Iterable[Object], nodes: Collection[str]) -> list[Object]:
    """Return the pods that have to leave these nodes: all that still run, except those that belong to their node."""
    return [
        pod
        for pod in pods
        if pod["spec"].get("nodeName") in nodes
        and not (has_ended(pod) or is_storage_helper(pod))
        and owner_of(pod).get("kind") not in ("DaemonSet", "Node")
    ]


def may_discard(namespace: str, discard: Sequence[str]) -> bool:
    """Return whether a drain may lose pods and data of a namespace. discard: the patterns of the operator."""
    return any(fnmatchcase(namespace, pattern) for pattern in (*OWN_NAMESPACES, *discard))


def _advice(namespace: str) -> str:
    return f"To accept that, add {namespace} to plainkube_drain_discard."


def losses(pods: Iterable[Object], discard: Sequence[str]) -> list[str]:
    """Return what evicting these pods would lose. discard: patterns of namespaces in which that is accepted."""
    found = []
    for pod in pods:
        metadata = pod["metadata"]
        accepted = metadata.get("annotations", {}).get(SAFE_TO_EVICT) == "true"
        if accepted or is_leaving(pod) or may_discard(metadata["namespace"], discard):
            continue
        where, advice = f"{title(pod)} on {pod['spec']['nodeName']}", _advice(metadata["namespace"])
        if not owner_of(pod):
            found.append(f"The pod {where} has no controller, so a drain deletes it for good. {advice}")
        elif volumes := [volume["name"] for volume in pod["spec"].get("volumes", ()) if "emptyDir" in volume]:
            found.append(f"The pod {where} has local data in {', '.join(volumes)}, which a drain deletes. {advice}")
    return found


def _claims(pods: Iterable[Object], kind: str) -> set[tuple[str, str]]:
    """Return namespace and name of the claims behind these pods' volumes of one kind."""
    return {
        (pod["metadata"]["namespace"], volume[kind].get("claimName") or f"{pod['metadata']['name']}-{volume['name']}")
        for pod in pods
        for volume in pod["spec"].get("volumes", ())
        if kind in volume
    }


def _claim_of(volume: Object) -> tuple[str, str]:
    claim = volume["spec"].get("claimRef", {})
    return claim.get("namespace", ""), claim.get("name", "")


def still_attached(attachments: Iterable[Object], volumes: Iterable[Object], staying: Sequence[Object]) -> list[str]:
    """Return the PersistentVolumes of these attachments that none of the pods that stay on their node uses."""
    in_use = _claims(staying, "persistentVolumeClaim") | _claims(staying, "ephemeral")
    attached = {one["spec"]["source"].get("persistentVolumeName") for one in attachments}
    return sorted(attached & {volume["metadata"]["name"] for volume in volumes if _claim_of(volume) not in in_use})


def _holders(volume: Object, leaving: Collection[str], nodes: Mapping[str, Object]) -> list[str]:
    """Return the leaving nodes that have a volume, unless a node that stays can mount it too."""
    affinity = volume["spec"].get("nodeAffinity", {}).get("required")
    if not affinity or any(selects_node(affinity, node) for name, node in nodes.items() if name not in leaving):
        return []
    # A host still has its data when its Node or a label of it is gone.
    terms = affinity["nodeSelectorTerms"]
    rules = [rule for term in terms for rule in (*term.get("matchExpressions", ()), *term.get("matchFields", ()))]
    named = {value for rule in rules if rule["operator"] == "In" for value in rule["values"]}
    return [name for name in leaving if name in named or (name in nodes and selects_node(affinity, nodes[name]))]


def stranded_claims(
    volumes: Iterable[Object], leaving: Collection[str], nodes: Mapping[str, Object], pods: Iterable[Object] = ()
) -> dict[str, str]:
    """Return the claims that only leaving nodes can mount, with these nodes. The ephemeral ones of pods go anyway."""
    found, ephemeral = {}, _claims(pods, "ephemeral")
    for volume in volumes:
        lasts = volume["status"].get("phase") == "Bound" and _claim_of(volume) not in ephemeral
        if lasts and (holders := _holders(volume, leaving, nodes)):
            found["/".join(_claim_of(volume))] = ", ".join(holders)
    return found


def waiting_pods(volumes: Iterable[Object], nodes: Mapping[str, Object], pods: Iterable[Object]) -> list[str]:
    """Return for each of these pods that no other node can take because of a volume, that it stops."""
    by_claim, found = {_claim_of(one): one for one in volumes if one["status"].get("phase") == "Bound"}, []
    for pod in pods:
        node, claims = pod["spec"]["nodeName"], sorted(_claims([pod], "persistentVolumeClaim") & by_claim.keys())
        if local := [name for namespace, name in claims if _holders(by_claim[namespace, name], [node], nodes)]:
            found.append(f"{node}: {title(pod)} stops until the node is back, which alone has {' and '.join(local)}")
    return sorted(found)


def _by_label(budgets: Sequence[Object]) -> dict[tuple[str, ...], list[Object]]:
    """Return budgets by their namespace and the rarest label that they require, so that a pod is compared with few."""

    def keys(budget: Object) -> list[tuple[str, ...]]:
        namespace, labels = budget["metadata"]["namespace"], (budget["spec"].get("selector") or {}).get("matchLabels")
        return [(namespace, *label) for label in labels.items()] if labels else [(namespace,)]

    counts = Counter(key for budget in budgets for key in keys(budget))
    found: dict[tuple[str, ...], list[Object]] = {}
    for budget in budgets:
        found.setdefault(min(keys(budget), key=counts.__getitem__), []).append(budget)
    return found


def _budgets_of(pod: Object, by_label: Mapping[tuple[str, ...], Sequence[Object]]) -> list[Object]:
    """Return the PodDisruptionBudgets that count for a pod's eviction."""
    if pod["status"].get("phase") == "Pending" or is_leaving(pod):
        return []
    namespace, labels = pod["metadata"]["namespace"], pod["metadata"].get("labels", {})
    near = (budget for label in [(), *labels.items()] for budget in by_label.get((namespace, *label), ()))
    return sorted((budget for budget in near if selects(budget["spec"].get("selector"), labels)), key=title)


def lasting_refusal(budgets: Sequence[Object]) -> str:
    """Return why waiting does not help once the API has refused to evict a pod with these budgets, or an empty string.

    This only explains a refusal. Whether a pod can be evicted is for the API to say.
    """
    if len(budgets) > 1:
        names = " and ".join(sorted(map(title, budgets)))
        return f"The PodDisruptionBudgets {names} select the same pods, which the API then never evicts. Delete one."
    status = budgets[0].get("status", {})
    if 0 < status.get("expectedPods", 0) <= status.get("desiredHealthy", 0):
        return (
            f"The PodDisruptionBudget {title(budgets[0])} needs all of its {status['expectedPods']} pods, so it allows "
            "no eviction. Add a replica, or allow one unavailable pod. Some database operators move the pod by "
            f"themselves once its node is cordoned. {how_to_accept('budgets')}"
        )
    return ""


def samples(pods: Iterable[Object], budgets: Sequence[Object]) -> list[tuple[Object, list[Object]]]:
    """Return the pods about whose eviction to ask the API, with their budgets: one for all that it treats alike.

    A pod that is not ready stands for the ready ones too if the budget can recover: its replacement may become ready.
    """
    found, by_label = {}, _by_label(budgets)
    for pod in sorted(pods, key=is_ready, reverse=True):
        if own := _budgets_of(pod, by_label):
            found[tuple(map(title, own)), is_ready(pod) and bool(lasting_refusal(own))] = (pod, own)
    return [found[key] for key in sorted(found)]


def next_evictions(
    leaving: Sequence[Object], pods: Sequence[Object], replicated: Collection[str] = (), patient: bool = True
) -> list[Object]:
    """Return the pods to evict now: not yet the last ready replica of a workload that should have others.

    So a replicated workload without a budget keeps serving too. pods: all in the namespaces of those that leave.
    replicated: the UIDs of workloads that had several ready pods. patient: also wait for replicas that were not ready.
    """
    living = [pod for pod in pods if not has_ended(pod)]
    replicas, serving = Counter(map(_workload, living)), Counter(map(_workload, filter(serves, living)))
    unplaced = Counter(map(_workload, filter(_has_no_node, living)))
    chosen = []
    for pod in (pod for pod in leaving if not is_leaving(pod)):
        workload = _workload(pod)
        others = replicas[workload] - 1
        # Replacements that wait for this very node cannot start before its drain is over.
        is_hopeless = 0 < others == unplaced[workload] - _has_no_node(pod)
        waits = (workload in replicated or (patient and others > 0)) and not is_hopeless
        if serving[workload] > 1 or not is_ready(pod) or not waits:
            chosen.append(pod)
            serving[workload] -= is_ready(pod)
    return chosen


def _workload(pod: Object) -> str:
    return str(owner_of(pod).get("uid") or pod["metadata"]["uid"])


def _has_no_node(pod: Object) -> bool:
    return any(entry.get("reason") == "Unschedulable" for entry in pod["status"].get("conditions") or ())
