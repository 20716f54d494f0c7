# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The workload audit of manifests: the same subjects as from a cluster, and the rules that need one. Pure: no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from ..._kubernetes.metadata import controller_of
from ..._kubernetes.selectors import selects
from .audits import NEEDS_CLUSTER, Audit, Skipped, evaluate
from .exemptions import Waiver
from .expressions import Expression
from .manifests import Manifests
from .reductions import Object
from .rules import Rule
from .scopes import Scope
from .subjects import FACTS, MADE_UP, READ_ORDER, Cluster, Pods, kinds_meant

# In a cluster, the audit sees these through their pods.
BY_THEIR_PODS = ("ReplicaSet", "ReplicationController")
KINDS = (*(kind for kind in READ_ORDER if kind not in ("Node", "EndpointSlice", "Secret")), *BY_THEIR_PODS)


def _may(verbs: str, resources: Mapping[str, str]) -> list[Object]:
    return [
        {"apiGroups": [group], "resources": names.split(), "verbs": verbs.split()} for group, names in resources.items()
    ]


# What the roles that every cluster has for people allow with workloads, their Secrets, and permissions.
READ, WRITE = "get list watch", "create update patch delete"
USUAL = {
    "": "pods replicationcontrollers services configmaps serviceaccounts persistentvolumeclaims",
    "apps": "deployments replicasets statefulsets daemonsets",
    "batch": "jobs cronjobs",
    "autoscaling": "horizontalpodautoscalers",
    "policy": "poddisruptionbudgets",
    "networking.k8s.io": "ingresses networkpolicies",
}
VIEW = [*_may(READ, USUAL), *_may(READ, {"": "pods/log"})]
EDIT = [
    *VIEW,
    *_may(WRITE, USUAL),
    *_may(f"{READ} {WRITE}", {"": "secrets pods/exec pods/attach pods/portforward pods/proxy services/proxy"}),
    *_may("create", {"": "serviceaccounts/token pods/eviction"}),
    *_may("impersonate", {"": "serviceaccounts"}),
]
BUILT_IN_ROLES = {
    "view": VIEW,
    "edit": EDIT,
    "admin": [*EDIT, *_may(f"{READ} {WRITE}", {"rbac.authorization.k8s.io": "roles rolebindings"})],
    "cluster-admin": _may("*", {"*": "*"}),
}


def needs_cluster(rule: Rule) -> bool:
    """Return whether a rule asks for what only a running cluster knows."""
    kinds = set(kinds_meant(rule.kinds)) - set(MADE_UP)
    is_live = any(FACTS[name].live and kinds & set(FACTS[name].of) for name in rule.facts)
    return not kinds or is_live or bool(rule.expression and Expression(rule.expression).uses("status"))


def audit_manifests(
    manifests: Manifests, rules: Mapping[str, Rule], scope: Scope, now: datetime, waivers: Sequence[Waiver] = ()
) -> tuple[Audit, dict[str, int]]:
    """Return the findings, and the number of objects by kind. Raises AuditError."""
    cluster = _cluster_of(manifests, scope)
    skipped = [name for name, rule in rules.items() if rule.enabled and needs_cluster(rule)]
    possible = {name: replace(rule, enabled=False) if name in skipped else rule for name, rule in rules.items()}
    audit = evaluate(_subjects(cluster, manifests), possible, now, waivers, cluster.namespaces)
    audit.skipped = {**{name: Skipped(NEEDS_CLUSTER) for name in skipped}, **audit.skipped}
    manifests.locate(audit.findings)
    return audit, cluster.looked_at


def _cluster_of(manifests: Manifests, scope: Scope) -> Cluster:
    cluster = Cluster(scope)
    for kind in KINDS:
        for thing in manifests.of_kind(kind):
            if kind == "ClusterRole" and "aggregationRule" in thing:
                cluster.add(kind, {**thing, "rules": _aggregated(thing, manifests)})
            elif kind not in BY_THEIR_PODS:
                cluster.add(kind, thing)
            elif not controller_of(thing["metadata"]):
                metadata, template = thing["metadata"], thing["spec"]["template"]
                labels = template.get("metadata", {}).get("labels", {})
                cluster.add(kind, {"metadata": {**metadata, "labels": labels}, "spec": template["spec"]})
                cluster.pods[kind, metadata["namespace"], metadata["name"]] = Pods(thing["spec"]["replicas"])
    return cluster


def _aggregated(role: Object, manifests: Manifests) -> list[Object]:
    """Return the rules that the controller manager would collect for a ClusterRole."""
    selectors = role["aggregationRule"].get("clusterRoleSelectors", ())
    return [
        rule
        for other in manifests.of_kind("ClusterRole")
        if any(selects(selector, other["metadata"].get("labels", {})) for selector in selectors)
        for rule in other.get("rules", ())
    ]


def _subjects(cluster: Cluster, manifests: Manifests) -> Iterator[Object]:
    """Yield the subjects, without the facts that would be guesses."""
    for subject in cluster.subjects():
        kind, facts = subject["kind"], subject["facts"]
        subject["unknown"] = {}
        if kind == "DaemonSet":
            facts["replicas"] = None
        elif "granted" in facts:
            role, name = subject["roleRef"]["kind"], subject["roleRef"]["name"]
            namespace = subject["metadata"].get("namespace", "") if role == "Role" else ""
            if role == "ClusterRole" and name in BUILT_IN_ROLES:
                facts["granted"] = facts["granted"] or BUILT_IN_ROLES[name]
            elif (role, namespace, name) not in manifests.objects:
                subject["unknown"] = {"granted": "the role is not in the manifests"}
        if kind not in MADE_UP:
            yield subject
