# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the API's view of a node and its pods shows about the node's processes. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

Object = Mapping[str, Any]

# A kubelet reports on a new pod within a second, and kube-router has its rules as quickly.
REACTION_SECONDS = 5
POD_CHAIN = "KUBE-POD-FW-"


def pods_path(node: str, phase: str = "") -> str:
    """Return where the API lists the pods of a node, or those in a phase. The node's own certificate may read that."""
    return f"/api/v1/pods?fieldSelector=spec.nodeName%3D{node}" + (f",status.phase%3D{phase}" if phase else "")


def ignored_pods(pods: Iterable[Object], now: float) -> list[str]:
    """Return the pods on which their kubelet has never reported, although it has had the time."""
    return [
        _name(pod) for pod in pods if not pod["status"].get("startTime") and now - _assigned_at(pod) > REACTION_SECONDS
    ]


def unprotected_pods(pods: Iterable[Object], rules: str) -> list[str]:
    """Return the pods whose packets kube-router sends through no chain. rules: as iptables-save prints them."""
    protected = {address for line in rules.splitlines() if POD_CHAIN in line for address in _destination(line)}
    return [
        _name(pod)
        for pod in pods
        if not (pod["spec"].get("hostNetwork") or pod["metadata"].get("deletionTimestamp"))
        if "." in pod["status"].get("podIP", "") and pod["status"]["podIP"] not in protected
    ]


def stuck_agents(pods: Iterable[Object]) -> list[str]:
    """Return why pods in the host's network wait, such as the agent of a pod network. All others only wait for that."""
    return [
        f"pod {_name(pod)} waits: {state.get('message') or state['reason']}"
        for pod in pods
        if pod["spec"].get("hostNetwork")
        for kind in ("initContainerStatuses", "containerStatuses")
        for container in pod["status"].get(kind, ())
        if (state := container["state"].get("waiting", {})).get("reason") not in (None, "PodInitializing")
    ]


def former_addresses(node: Object, address: str) -> list[str]:
    """Return the IP addresses of a Node, unless this one is among them."""
    found = [one["address"] for one in node["status"].get("addresses", ()) if one["type"].endswith("IP")]
    return [] if address in found else found


def _destination(rule: str) -> list[str]:
    return re.findall(r" -d ([\d.]+)/32 ", rule)


def _assigned_at(pod: Object) -> float:
    times = [one["lastTransitionTime"] for one in pod["status"].get("conditions", ()) if one["type"] == "PodScheduled"]
    latest = max([pod["metadata"]["creationTimestamp"], *filter(None, times)])
    return datetime.fromisoformat(latest.replace("Z", "+00:00")).timestamp()


def _name(pod: Object) -> str:
    return f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"
