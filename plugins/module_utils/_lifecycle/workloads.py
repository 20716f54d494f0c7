# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The question after each interruption: does every workload have its ready pods again? Pure functions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from .._base.errors import shortened
from . import drain
from .obstacles import Object


class Workload(NamedTuple):
    """The controller of some pods. ready: how many of them were ready before the interruption."""

    uid: str
    api_version: str
    kind: str
    namespace: str
    name: str
    ready: int

    @property
    def title(self) -> str:
        """Its name for messages."""
        return f"{self.kind} {self.namespace}/{self.name}"


def ready_counts(pods: Iterable[Object]) -> Counter[str]:
    """Return the number of ready pods by the UID of their controller."""
    return Counter(drain.owner_of(pod).get("uid", "") for pod in pods if drain.serves(pod))


def affected(pods: Sequence[Object], nodes: Collection[str]) -> list[Workload]:
    """Return the workloads that have a ready pod on these nodes, without those whose pods are meant to end."""
    counts, found, nodes = ready_counts(pods), {}, set(nodes)
    for pod in pods:
        owner, spec = drain.owner_of(pod), pod["spec"]
        lasts = spec.get("restartPolicy", "Always") == "Always" and owner.get("kind", "Node") != "Node"
        if lasts and spec.get("nodeName") in nodes and drain.serves(pod):
            uid, namespace = owner["uid"], pod["metadata"]["namespace"]
            found[uid] = Workload(uid, owner["apiVersion"], owner["kind"], namespace, owner["name"], counts[uid])
    return list(found.values())


def merged(*lists: Iterable[Workload]) -> list[Workload]:
    """Return each workload once, with its highest count."""
    every = sorted((workload for some in lists for workload in some), key=lambda workload: workload.ready)
    return sorted({workload.uid: workload for workload in every}.values())


def needed(workload: Workload, live: Object | None) -> int:
    """Return how many ready pods a workload must have. It may have been scaled down or deleted in the meantime."""
    if not live or live["metadata"]["uid"] != workload.uid or drain.is_leaving(live):
        return 0
    wanted = live.get("status", {}).get("desiredNumberScheduled", live.get("spec", {}).get("replicas"))
    return min(workload.ready, wanted) if isinstance(wanted, int) else workload.ready


def pod_trouble(pod: Object) -> str:
    """Return why a pod is not ready."""
    status = pod["status"]
    containers = [*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())]
    waiting = [one["state"]["waiting"] for one in containers if "waiting" in one.get("state", {})]
    unplaced = [one for one in status.get("conditions") or () if one.get("reason") == "Unschedulable"]
    cause = next(iter([*unplaced, *waiting]), status)
    words = ": ".join(filter(None, (cause.get("reason"), cause.get("message"))))
    return f"{pod['metadata']['name']} is " + (f"not ready: {shortened(words)}" if words else "not ready yet")


def troubles(pods: Sequence[Object]) -> dict[str, str]:
    """Return why the first pod of each workload that should be ready is not, by the UID of its controller."""
    unready = (
        pod for pod in reversed(pods) if not (drain.is_leaving(pod) or drain.serves(pod) or drain.has_ended(pod))
    )
    return {drain.owner_of(pod).get("uid", ""): pod_trouble(pod) for pod in unready}


def controller_trouble(events: Iterable[Object]) -> str:
    """Return why a workload has no new pod. events: the warnings about its controller."""
    newest = max(events, key=lambda event: event.get("lastTimestamp") or "", default=None)
    return shortened(newest["message"]) if newest else "its controller has not created a new pod"
