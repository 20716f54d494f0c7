# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which NetworkPolicies concern a starting pod, and whether kube-router enforces them. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._kubernetes.selectors import selects

Object = Mapping[str, Any]

# The kubelet owns this condition, so its next accepted status removes the reason.
SANDBOX_READY = "PodReadyToStartContainers"
# While a pod has this reason, the admission policy of the role kube_router keeps its addresses in its status.
REASON = "WaitingForNetworkPolicies"
RULE = re.compile(r'^-A (\S+) (?:-s (\S+)/\d+ |-d \S+ )?-m comment --comment "([^"]*)" -j (\S+)$', re.MULTILINE)
# iptables cuts off longer comments.
COMMENT_LENGTH = 255


def restricting(policies: Iterable[Object], pod: Object) -> list[str]:
    """Return the names of the policies that select a pod."""
    return [
        policy["metadata"]["name"]
        for policy in policies
        if policy["metadata"]["namespace"] == pod["metadata"]["namespace"]
        and selects(policy["spec"].get("podSelector", {}), _labels(pod))
    ]


def is_admitted(policies: Iterable[Object], pod: Object, namespace: Object) -> bool:
    """Return whether a policy admits a pod as a client by labels. Until a node knows its address, it refuses it."""
    return any(
        selects(peer.get("podSelector", {}), _labels(pod))
        and (
            selects(peer["namespaceSelector"], _labels(namespace))
            if "namespaceSelector" in peer
            else policy["metadata"]["namespace"] == pod["metadata"]["namespace"]
        )
        for policy in policies
        for rule in policy["spec"].get("ingress", ())
        for peer in rule.get("from", ())
        if "ipBlock" not in peer
    )


def with_addresses(pod: Object, addresses: Sequence[str]) -> Object | None:
    """Return a pod with these addresses in its status, or None until its kubelet has reported that it lacks a sandbox.

    That report must not be refused: it has the host's address, by which kube-router finds the pods of its node.
    """
    status = pod["status"]
    conditions = {one["type"]: one for one in status.get("conditions", ())}
    if not status.get("hostIP") or conditions.get(SANDBOX_READY, {}).get("status") == "True":
        return None
    conditions[SANDBOX_READY] = {"type": SANDBOX_READY, "status": "False", "reason": REASON}
    # In the order in which the kubelet will report them.
    ordered = sorted(addresses, key=lambda address: (":" in address) != (":" in status["hostIP"]))
    own = {"podIP": ordered[0], "podIPs": [{"ip": address} for address in ordered]}
    return {**pod, "status": {**status, **own, "conditions": list(conditions.values())}}


def is_enforced(saved: str, pod: Object, address: str, names: Iterable[str]) -> bool:
    """Return whether kube-router sends a pod's packets through these policies. saved: the output of iptables-save.

    The address alone proves nothing: while kube-router is down, it keeps the rules of the pod that had it before.
    """
    rules = RULE.findall(saved)
    owner = f"rule to jump traffic from POD name:{pod['metadata']['name']} namespace: {pod['metadata']['namespace']}"
    own = {
        target
        for chain, source, comment, target in rules
        if (chain, source, comment) == ("KUBE-ROUTER-FORWARD", address, f"{owner} to chain {target}"[:COMMENT_LENGTH])
    }
    comments = {comment for chain, _source, comment, _target in rules if chain in own}
    return bool(own) and all(f"run through nw policy {name}"[:COMMENT_LENGTH] in comments for name in names)


def _labels(thing: Object) -> Mapping[str, str]:
    return thing["metadata"].get("labels") or {}
