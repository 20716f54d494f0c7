# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which pods a drain evicts, in which order, and what stands in its way. Pure functions on API objects."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from fnmatch import fnmatchcase

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.selectors import selects
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.obstacles import Object, is_ready

# On a node that we have cordoned, so that we never uncordon one that somebody else has. Its value says what for.
ANNOTATION = "plainkube.io/drained-for"
SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict"
# The pods that a killed smoke test has left.
OWN_NAMESPACES = ("plainkube-verify*",)


def title(thing: Object) -> str:
    """Return namespace/name."""
    return f"{thing['metadata']['namespace']}/{thing['metadata']['name']}"


def owner_of(pod: Object) -> Object:
    """Return the reference to the controller that replaces a pod, empty for a bare pod."""
    return next((owner for owner in pod["metadata"].get("ownerReferences", ()) if owner.get("controller")), {})


def is_leaving(pod: Object) -> bool:
    """Return whether a pod is being deleted."""
    return "deletionTimestamp" in pod["metadata"]


def is_marked(node: Object) -> bool:
    """Return whether a drain of ours has cordoned a node."""
    return ANNOTATION in node["metadata"].get("annotations", {})


def takes_pods(node: Object) -> bool:
    """Return whether ordinary pods can move to a node."""
    taints = node["spec"].get("taints") or ()
    closed = node["spec"].get("unschedulable") or any(taint["effect"] != "PreferNoSchedule" for taint in taints)
    return is_ready(node) and not closed


def drainable(names: Iterable[str], nodes: Mapping[str, Object]) -> list[str]:
    """Return those of these nodes whose pods have another node to go to."""
    room = {name for name, node in nodes.items() if takes_pods(node) or is_marked(node)}
    return [name for name in names if name in nodes and room - {name}]


def to_evict(pods: Iterable[Object], nodes: Collection[str]) -> list[Object]:
    """Return the pods that have to leave these nodes: all that still run, except those that belong to their node."""
    return [
        pod
        for pod in pods
        if pod["spec"].get("nodeName") in nodes
        and pod["status"].get("phase") not in ("Succeeded", "Failed")
        and owner_of(pod).get("kind") not in ("DaemonSet", "Node")
    ]


def _may_go(namespace: str, discard: Sequence[str]) -> bool:
    return any(fnmatchcase(namespace, pattern) for pattern in (*OWN_NAMESPACES, *discard))


def _advice(namespace: str) -> str:
    return f"To accept that, add {namespace} to plainkube_drain_discard."


def losses(pods: Iterable[Object], discard: Sequence[str]) -> list[str]:
    """Return what evicting these pods would lose. discard: patterns of namespaces in which that is accepted."""
    found = []
    for pod in pods:
        metadata = pod["metadata"]
        accepted = metadata.get("annotations", {}).get(SAFE_TO_EVICT) == "true"
        if accepted or is_leaving(pod) or _may_go(metadata["namespace"], discard):
            continue
        where, advice = f"{title(pod)} on {pod['spec']['nodeName']}", _advice(metadata["namespace"])
        if not owner_of(pod):
            found.append(f"The pod {where} has no controller, so a drain deletes it for good. {advice}")
        elif volumes := [volume["name"] for volume in pod["spec"].get("volumes", ()) if "emptyDir" in volume]:
            found.append(f"The pod {where} has local data in {', '.join(volumes)}, which a drain deletes. {advice}")
    return found


def stranded_volumes(volumes: Iterable[Object], node: str, discard: Sequence[str]) -> list[str]:
    """Return the PersistentVolumes in use that only this node can mount."""
    found = []
    for volume in volumes:
        claim = volume["spec"].get("claimRef")
        terms = volume["spec"].get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms", ())
        rules = [rule for term in terms for rule in (*term.get("matchExpressions", ()), *term.get("matchFields", ()))]
        only_here = any(rule["operator"] == "In" and rule["values"] == [node] for rule in rules)
        if only_here and volume["status"].get("phase") == "Bound" and not _may_go(claim["namespace"], discard):
            found.append(
                f"The claim {claim['namespace']}/{claim['name']} has local data on {node}, which no other node can "
                f"mount. {_advice(claim['namespace'])}"
            )
    return found


def budgets_of(pod: Object, budgets: Iterable[Object]) -> list[Object]:
    """Return the PodDisruptionBudgets that count for a pod's eviction."""
    if pod["status"].get("phase") == "Pending" or is_leaving(pod):
        return []
    namespace, labels = pod["metadata"]["namespace"], pod["metadata"].get("labels", {})
    near = (budget for budget in budgets if budget["metadata"]["namespace"] == namespace)
    return [budget for budget in near if selects(budget["spec"].get("selector"), labels)]


def budget_refusal(budgets: Sequence[Object]) -> str:
    """Return why a pod with these budgets can never be evicted, or an empty string."""
    if len(budgets) > 1:
        names = " and ".join(sorted(map(title, budgets)))
        return f"The PodDisruptionBudgets {names} select the same pods, which the API then never evicts. Delete one."
    status = budgets[0].get("status", {}) if budgets else {}
    if 0 < status.get("expectedPods", 0) <= status.get("desiredHealthy", 0):
        return (
            f"The PodDisruptionBudget {title(budgets[0])} needs all of its {status['expectedPods']} pods, so it never "
            "allows an eviction. Add a replica, or allow one unavailable pod."
        )
    return ""


def next_evictions(leaving: Sequence[Object], pods: Sequence[Object]) -> list[Object]:
    """Return the pods to evict now: not yet the last ready replica of a workload that has others on their way.

    So a replicated workload without a budget keeps serving too. pods: all in the namespaces of those that leave.
    """
    replicas: dict[str, list[Object]] = {}
    for pod in pods:
        if pod["status"].get("phase") not in ("Succeeded", "Failed"):
            replicas.setdefault(owner_of(pod).get("uid") or pod["metadata"]["uid"], []).append(pod)
    chosen: dict[str, Object] = {}
    for pod in (pod for pod in leaving if not is_leaving(pod)):
        own = pod["metadata"]["uid"]
        others = [one for one in replicas[owner_of(pod).get("uid") or own] if one["metadata"]["uid"] != own]
        stay = [one for one in others if is_ready(one) and not is_leaving(one) and one["metadata"]["uid"] not in chosen]
        if stay or not is_ready(pod) or all(map(_has_no_node, others)):
            chosen[own] = pod
    return list(chosen.values())


def _has_no_node(pod: Object) -> bool:
    return any(entry.get("reason") == "Unschedulable" for entry in pod["status"].get("conditions") or ())
