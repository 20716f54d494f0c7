# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which claims must be on one node, and which node takes them. Pure functions on API objects."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ...module_utils._kubernetes.selectors import lasting_taints, selects, selects_node, tolerates
from ...module_utils._lifecycle import drain
from ...module_utils._lifecycle.obstacles import Object, is_ready
from ...module_utils._volumes.claims import HOSTNAME

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet", "CronJob")


class User(NamedTuple):
    """A pod, or one that a workload would create, with the claims that it mounts as namespace/name."""

    spec: Object
    claims: list[str]


def claims_of(spec: Object, namespace: str) -> list[str]:
    """Return the claims that a pod names, as namespace/name."""
    named = (
        volume["persistentVolumeClaim"] for volume in spec.get("volumes") or () if "persistentVolumeClaim" in volume
    )
    return [f"{namespace}/{volume['claimName']}" for volume in named]


def users_among(things: Iterable[Object]) -> Iterator[User]:
    """Yield the pods and the workloads' pods among objects of any kind."""
    for thing in things:
        kind, spec, namespace = thing["kind"], thing.get("spec", {}), thing["metadata"].get("namespace", "")
        if kind == "Pod" and not drain.has_ended(thing):
            yield User(spec, claims_of(spec, namespace))
        elif kind in WORKLOADS:
            pod = spec.get("jobTemplate", thing)["spec"]["template"]["spec"]
            templates = [f"{namespace}/{one['metadata']['name']}" for one in spec.get("volumeClaimTemplates", ())]
            first, count = spec.get("ordinals", {}).get("start", 0), max(1, spec.get("replicas", 1)) if templates else 1
            for number in range(first, first + count):
                own = [f"{template}-{thing['metadata']['name']}-{number}" for template in templates]
                yield User(pod, [*claims_of(pod, namespace), *own])


class Placement:
    """Chooses nodes for claims, and remembers its choices. held: the node of each claim that has one."""

    def __init__(
        self, nodes: Mapping[str, Object], held: Mapping[str, str], things: Sequence[Object], leaving: Collection[str]
    ) -> None:
        self.nodes, self.held, self.leaving = nodes, dict(held), leaving
        self._load = Counter(held.values())
        self._replicas = Counter((_family(claim), node) for claim, node in held.items())
        self._users: dict[str, list[User]] = defaultdict(list)
        self._pods: dict[tuple[str, str], list[Object]] = defaultdict(list)
        for user in users_among(things):
            for claim in user.claims:
                self._users[claim].append(user)
        for pod in (thing for thing in things if thing["kind"] == "Pod" and not drain.has_ended(thing)):
            self._pods[pod["metadata"]["namespace"], pod["spec"].get("nodeName", "")].append(pod)

    def groups(self, claims: Iterable[str], local: Collection[str]) -> Iterator[list[str]]:
        """Yield these claims with the other local ones that their pods mount, in sets that must share a node."""
        seen: set[str] = set()
        for first in (claim for claim in sorted(claims) if claim not in seen):
            group = [first]
            seen.add(first)
            for claim in group:
                mates = {mate for user in self._users[claim] for mate in user.claims if mate in local} - seen
                seen |= mates
                group += mates
            yield sorted(group)

    def obstacle(self, group: Sequence[str], name: str) -> str:
        """Return why the pods of these claims could not run on a node, empty if nothing shows that."""
        node = self.nodes.get(name)
        if node is None or name in self.leaving:
            return "is not a node that stays in the cluster"
        if not is_ready(node):
            return "is not ready"
        if all(self.held.get(claim) == name for claim in group):
            return ""
        if node["spec"].get("unschedulable"):
            return "is cordoned"
        others = [
            pod["metadata"].get("labels", {})
            for pod in self._pods[group[0].partition("/")[0], name]
            if set(group).isdisjoint(claims_of(pod["spec"], pod["metadata"]["namespace"]))
        ]
        specs = (user.spec for claim in group for user in self._users[claim])
        return next(filter(None, (_unfit(spec, node, others) for spec in specs)), "")

    def best(self, group: Sequence[str]) -> str:
        """Return the node for these claims: that of one of them, or else one without their replicas. Empty if none."""

        def cost(name: str) -> tuple[bool, int, bool, int, str]:
            is_new = all(self.held.get(claim) != name for claim in group)
            replicas = sum(self._replicas[_family(claim), name] for claim in group)
            return is_new, replicas, drain.is_reserved(self.nodes[name]), self._load[name], name

        return min((name for name in self.nodes if not self.obstacle(group, name)), key=cost, default="")

    def assign(self, claims: Iterable[str], name: str) -> None:
        """Note that these claims go to a node."""
        for claim in claims:
            self.held[claim] = name
            self._load[name] += 1
            self._replicas[_family(claim), name] += 1


def _family(claim: str) -> str:
    """Return what the claims of a StatefulSet's replicas have in common."""
    return claim.rstrip("0123456789")


def _unfit(spec: Object, node: Object, others: Sequence[Mapping[str, str]]) -> str:
    affinity, labels = spec.get("affinity", {}), node["metadata"].get("labels", {})
    if not selects({"matchLabels": spec.get("nodeSelector")}, labels):
        return "does not meet the node selector of its pod"
    if not selects_node(affinity.get("nodeAffinity", {}).get(REQUIRED), node):
        return "does not meet the node affinity of its pod"
    for taint in lasting_taints(node):
        if not any(tolerates(one, taint) for one in spec.get("tolerations", ())):
            return f"has the taint {taint['key']}, which its pod does not tolerate"
    for term in affinity.get("podAntiAffinity", {}).get(REQUIRED, ()):
        is_plain = term["topologyKey"] == HOSTNAME and not {"namespaces", "namespaceSelector"} & term.keys()
        if is_plain and any(selects(term.get("labelSelector"), other) for other in others):
            return "runs a pod that its pod must keep away from"
    return ""
