# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Draining nodes through the API: a dry run, the evictions, and the uncordon. Runs on the controller."""

from __future__ import annotations

import re
import time
from collections.abc import Collection, Sequence
from typing import Callable

from .._base.errors import PlainkubeError, shortened
from .._base.waiting import attempts, wait_for
from .._kubernetes.api import RESOURCES, Api
from . import drain, workloads_io
from .obstacles import Object, blocking_webhooks, how_to_accept, is_ready

# It owns only the cordon and its annotation, so applying nothing takes both away.
FIELD_MANAGER = workloads_io.FIELD_MANAGER
PAUSE_SECONDS = 0.5
# How long a budget that refuses now may take to recover, and how long a ready replica waits for one that never was.
PATIENCE_SECONDS = 60.0
# In characters.
LONGEST_WAIT = 800
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/{}webhookconfigurations"
ATTACHMENTS = "/apis/storage.k8s.io/v1/volumeattachments"
# Such a refusal comes before the API looks at any budget.
BY_ADMISSION = re.compile(r"admission webhook \S+ denied|failed calling webhook|ValidatingAdmissionPolicy '")
# Tells Kubernetes that a host is off, so that it detaches the volumes at once instead of after six minutes.
OUT_OF_SERVICE = {"key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute"}


def read_nodes(api: Api) -> dict[str, Object]:
    """Return all nodes by name."""
    return {node["metadata"]["name"]: node for node in api.list(RESOURCES["Node"].path())}


def webhook_refusals(api: Api, accepted: Collection[str] = ()) -> list[str]:
    """Return the webhooks that would block. accepted: the risks that the operator takes."""
    if "webhooks" in accepted or _awaits_uncordon(api):
        return []
    found = [item for kind in ("validating", "mutating") for item in api.list(WEBHOOKS.format(kind))]
    return blocking_webhooks(found, api.list(RESOURCES["EndpointSlice"].path())) if found else []


def _awaits_uncordon(api: Api) -> bool:
    """Return whether a killed run has left a node cordoned. That may be why pods are missing, until a run goes on."""
    return any(drain.is_marked(node) and is_ready(node) for node in read_nodes(api).values())


def refusals(api: Api, names: Sequence[str], discard: Sequence[str], accepted: Collection[str] = ()) -> list[str]:
    """Return everything that stands in the way of draining these nodes. Changes nothing."""
    if not names:
        return []
    budgets = list(api.list(RESOURCES["PodDisruptionBudget"].path()))
    pods = drain.to_evict(api.list(RESOURCES["Pod"].path()), set(names))
    found = drain.losses(pods, discard)
    passing = []
    for pod, own in drain.samples(pods, budgets):
        # Nobody can accept two budgets for a pod, because the drain would never end.
        if "budgets" in accepted and len(own) == 1:
            continue
        if not (lasting := drain.lasting_refusal(own)):
            passing.append((pod, own[0]))
        elif evict(api, pod, dry_run=True):
            found.append(lasting)
    if not _awaits_uncordon(api):
        found += wait_for(
            lambda: _refused_now(api, passing, accepted), 0 if found else PATIENCE_SECONDS, 2 * PAUSE_SECONDS
        )
    return list(dict.fromkeys(found))


def waiting_pods(api: Api, names: Sequence[str]) -> list[str]:
    """Return the applications that stop while these nodes are drained, because their volumes cannot move."""
    volumes = list(api.list(RESOURCES["PersistentVolume"].path())) if names else []
    if not volumes:
        return []
    return drain.waiting_pods(volumes, read_nodes(api), drain.to_evict(api.list(RESOURCES["Pod"].path()), set(names)))


def _refused_now(api: Api, samples: Sequence[tuple[Object, Object]], accepted: Collection[str]) -> list[str]:
    found = []
    for pod, budget in samples:
        if not (said := evict(api, pod, dry_run=True)):
            continue
        if not BY_ADMISSION.search(said):
            found.append(
                f"The PodDisruptionBudget {drain.title(budget)} does not allow the eviction of {drain.title(pod)} now "
                f"({said}). Repair its pods that are not ready"
                f"{'' if is_ready(pod) else ', or set unhealthyPodEvictionPolicy: AlwaysAllow'}. "
                f"{how_to_accept('budgets')}"
            )
        elif "webhooks" not in accepted:
            found.append(
                f"An admission webhook or policy refuses a dry run of the eviction of {drain.title(pod)} ({said}). "
                f"Some operators do that, and move the pod by themselves during the drain. {how_to_accept('webhooks')}"
            )
    return found


def evict(api: Api, pod: Object, dry_run: bool = False) -> str:
    """Ask once for the eviction of exactly this pod. Return why the API refuses, or an empty string."""
    metadata = pod["metadata"]
    body = {
        "apiVersion": "policy/v1",
        "kind": "Eviction",
        "metadata": {"name": metadata["name"], "namespace": metadata["namespace"]},
        "deleteOptions": {"preconditions": {"uid": metadata["uid"]}},
    }
    path = RESOURCES["Pod"].path(metadata["namespace"], metadata["name"]) + "/eviction"
    # With dryRun in deleteOptions, the pod would stay too, but webhooks would see a real eviction.
    status, answer = api.ask_once("create", path, body, **({"dryRun": "All"} if dry_run else {}))
    # A webhook chooses its own status.
    if BY_ADMISSION.search(message := str(answer.get("message") or status)):
        return shortened(message)
    # The last two: it is gone, or another pod has its name now.
    if status in (200, 201, 404, 409):
        return ""
    causes = [cause.get("message", "") for cause in answer.get("details", {}).get("causes", ())]
    return shortened("; ".join(causes) or message)


def _apply(api: Api, node: Object, metadata: Object, spec: Object) -> None:
    # With the UID, a node that is deleted meanwhile is not created again.
    identity = {key: node["metadata"][key] for key in ("name", "uid")}
    wanted = {"apiVersion": "v1", "kind": "Node", "metadata": {**identity, **metadata}, "spec": spec}
    api.apply(wanted, FIELD_MANAGER, force=True, live=node)


def uncordon(api: Api, names: Sequence[str]) -> list[str]:
    """Uncordon those of these nodes that we have cordoned, and return their names."""
    marked = {name: node for name, node in read_nodes(api).items() if name in names and drain.is_marked(node)}
    for node in marked.values():
        _apply(api, node, {}, {})
    return sorted(marked)


def drain_nodes(
    api: Api,
    names: Sequence[str],
    reason: str,
    discard: Sequence[str],
    seconds: float,
    say: Callable[[str], None],
    meanwhile: Callable[[], None] = lambda: None,
) -> list[str]:
    """Cordon these nodes and evict their pods. Return the evicted pods. Raises PlainkubeError after the given time.

    The caller uncordons the nodes, also after a failure. meanwhile: is called before each round, and may raise.
    """
    nodes = {name: node for name, node in read_nodes(api).items() if name in names}
    for node in nodes.values():
        if not node["spec"].get("unschedulable"):
            _apply(api, node, {"annotations": {drain.ANNOTATION: reason}}, {"unschedulable": True})
    # A kubelet that does not report never confirms that a pod has ended.
    confirming = {name for name, node in nodes.items() if is_ready(node)}
    first = drain.to_evict(_pods_on(api, list(nodes)), nodes)
    # Pods may have arrived since the plan.
    if lost := drain.losses(first, discard):
        raise PlainkubeError(" ".join(lost))
    # Only these, as with kubectl: the replacement of a pod that tolerates all taints may return to its node.
    uids = {pod["metadata"]["uid"] for pod in first}
    evicted: list[str] = []
    progress, last = time.monotonic(), ""
    for _last in attempts(seconds, PAUSE_SECONDS):
        meanwhile()
        pods = [pod for pod in _pods_on(api, list(nodes)) if not drain.has_ended(pod)]
        here = [pod for pod in pods if pod["metadata"]["uid"] in uids and not drain.is_leaving(pod)]
        done, waits = _evict_some(api, here, patient=time.monotonic() - progress < PATIENCE_SECONDS)
        evicted += done
        progress = time.monotonic() if done else progress
        ending = [pod for pod in pods if pod["metadata"]["uid"] in uids or drain.is_storage_helper(pod)]
        ending = [pod for pod in ending if pod["spec"]["nodeName"] in confirming]
        waits = waits or [f"the end of {drain.title(pod)}" for pod in ending] or _attached(api, confirming, pods)
        if not waits:
            return evicted
        if shortened(", ".join(waits), LONGEST_WAIT) != last:
            last = shortened(", ".join(waits), LONGEST_WAIT)
            say(f"{', '.join(nodes)}: waiting for {last}")
    raise PlainkubeError(
        f"The drain of {', '.join(nodes)} has not ended within {seconds:g} s. It waited for {last}. Fix that, or raise "
        "plainkube_drain_seconds."
    )


def mark_out_of_service(api: Api, name: str, seconds: float) -> list[str]:
    """Free the pods and volumes of a node whose host is off. Return what is still attached after the given time."""
    path = RESOURCES["Node"].path(name=name)
    for is_last in attempts(seconds, PAUSE_SECONDS):
        node = api.get(path)
        if not node or any(taint["key"] == OUT_OF_SERVICE["key"] for taint in node["spec"].get("taints") or ()):
            break
        # Controllers change taints too, and the whole list has one owner.
        spec = {**node["spec"], "taints": [*(node["spec"].get("taints") or ()), OUT_OF_SERVICE]}
        status, answer = api.ask("update", path, {**node, "spec": spec})
        if status != 200 and (is_last or status not in (404, 409)):
            raise PlainkubeError(f"The node {name} cannot be marked as out of service: {answer.get('message')}")
    for pod in _pods_on(api, [name]):
        options = {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}}
        api.ask("delete", RESOURCES["Pod"].path(pod["metadata"]["namespace"], pod["metadata"]["name"]), options)
    return wait_for(lambda: _attached(api, [name], []), seconds, PAUSE_SECONDS)


def _attached(api: Api, names: Collection[str], staying: Sequence[Object]) -> list[str]:
    attachments = [one for one in api.list(ATTACHMENTS) if one["spec"]["nodeName"] in names]
    volumes = api.list(RESOURCES["PersistentVolume"].path()) if attachments else ()
    return [f"the volume {name} to detach" for name in drain.still_attached(attachments, volumes, staying)]


def _pods_on(api: Api, names: Sequence[str]) -> list[Object]:
    return [pod for name in names for pod in api.list(RESOURCES["Pod"].path(), fieldSelector=f"spec.nodeName={name}")]


def _evict_some(api: Api, here: Sequence[Object], patient: bool) -> tuple[list[str], list[str]]:
    """Evict the pods whose turn it is. Return these, and what the others wait for."""
    if not here:
        return [], []
    namespaces = {pod["metadata"]["namespace"] for pod in here}
    pods = [pod for namespace in sorted(namespaces) for pod in api.list(RESOURCES["Pod"].path(namespace))]
    # The later list counts.
    uids = {pod["metadata"]["uid"] for pod in here}
    staying = [
        pod for pod in pods if pod["metadata"]["uid"] in uids and not (drain.is_leaving(pod) or drain.has_ended(pod))
    ]
    chosen = drain.next_evictions(staying, pods, workloads_io.replicated(api), patient)
    answers = {drain.title(pod): evict(api, pod) for pod in chosen}
    waits = [f"{name} ({said})" for name, said in answers.items() if said]
    waiting = [(pod, drain.owner_of(pod)["uid"]) for pod in staying if drain.title(pod) not in answers]
    why = workloads_io.troubles(api, {uid: pod["metadata"]["namespace"] for pod, uid in waiting}, pods)
    waits += [f"another ready replica of {drain.title(pod)} ({why[uid]})" for pod, uid in waiting]
    return [name for name, said in answers.items() if not said], waits
