# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Noting the ready pods of workloads before an interruption, and waiting for them afterwards. Runs on the controller.

The note is in the API, so that the next run still waits for what a killed or failed one has interrupted.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence

from .._base.errors import PlainkubeError
from .._base.waiting import attempts, wait_for
from .._checks.workload import pod_spec
from .._kubernetes.api import RESOURCES, Api, path_of
from .._kubernetes.kinds import Discovery
from .._kubernetes.pod_warnings import last_warning
from . import drain, workloads
from .obstacles import Object, how_to_accept, is_ready
from .workloads import Workload

FIELD_MANAGER = "plainkube-drain"
NAMESPACE = "kube-system"
NOTE = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "plainkube-interrupted", "namespace": NAMESPACE}}
PAUSE_SECONDS = 0.5


def noted(api: Api) -> tuple[list[str], list[Workload]]:
    """Return the hosts and the workloads of an interruption that is not over."""
    data = (api.get(path_of(NOTE)) or {}).get("data", {})
    return data.get("hosts", "").split(), [Workload(**one) for one in json.loads(data.get("workloads", "[]"))]


def note(api: Api, hosts: Sequence[str], ignored: Sequence[str] = ()) -> None:
    """Add the workloads of these hosts to the note. ignored: patterns of namespaces whose pods need not return."""
    pods = [
        pod for pod in api.list(RESOURCES["Pod"].path()) if not drain.may_discard(pod["metadata"]["namespace"], ignored)
    ]
    if found := workloads.merged(noted(api)[1], workloads.affected(pods, hosts)):
        data = {"hosts": " ".join(hosts), "workloads": json.dumps([one._asdict() for one in found])}
        api.apply({**NOTE, "data": data}, FIELD_MANAGER, force=True)


def forget(api: Api) -> None:
    """Delete the note."""
    if api.get(path_of(NOTE)):
        api.delete(NOTE)


def _live(api: Api, workload: Workload) -> Object | None:
    resource = Discovery(api).resource({"apiVersion": workload.api_version, "kind": workload.kind})
    return api.get(resource.path(workload.namespace, workload.name)) if resource else None


def replicated(api: Api) -> set[str]:
    """Return the UIDs of the noted workloads that must have several ready pods."""
    return {one.uid for one in noted(api)[1] if one.ready > 1 and workloads.needed(one, _live(api, one)) > 1}


def troubles(api: Api, namespaces: Mapping[str, str], pods: Sequence[Object]) -> dict[str, str]:
    """Return why workloads lack a ready pod. namespaces: theirs. Both are by the UIDs of the workloads."""
    found = workloads.troubles(pods) if namespaces else {}
    for uid in namespaces.keys() - found.keys():
        selector = f"involvedObject.uid={uid},type=Warning"
        events = api.list(RESOURCES["Event"].path(namespaces[uid]), fieldSelector=selector)
        found[uid] = workloads.controller_trouble(events)
    return found


def _missing(api: Api, awaited: Sequence[Workload]) -> list[str]:
    namespaces = sorted({workload.namespace for workload in awaited})
    pods = [pod for namespace in namespaces for pod in api.list(RESOURCES["Pod"].path(namespace))]
    counts = workloads.ready_counts(pods)
    needed = {one: workloads.needed(one, _live(api, one)) for one in awaited if counts[one.uid] < one.ready}
    short = [one for one, count in needed.items() if counts[one.uid] < count]
    why = troubles(api, {one.uid: one.namespace for one in short}, pods)
    return [f"{one.title} has {counts[one.uid]} of {needed[one]} ready pods ({why[one.uid]})" for one in short]


def missing_after(api: Api, seconds: float, say: Callable[[str], None]) -> str:
    """Wait until the noted workloads have their ready pods again. Return what they still lack after this time."""
    hosts, awaited = noted(api)
    last = ""
    for is_last in attempts(seconds, PAUSE_SECONDS):
        missing = "; ".join(_missing(api, awaited))
        if missing and missing != last and not is_last:
            say(f"{', '.join(hosts)}: waiting, because {missing}")
        if not (last := missing):
            break
    return last


def await_noted(api: Api, seconds: float, say: Callable[[str], None]) -> None:
    """Wait until the noted workloads have their ready pods again, and delete the note. Raises PlainkubeError."""
    if missing := missing_after(api, seconds, say):
        raise PlainkubeError(
            f"Pods of {', '.join(noted(api)[0])} have not come back within {seconds:g} s, so this run goes no further: "
            f"{missing}. Fix that, or raise plainkube_drain_seconds. {how_to_accept('replicas')}"
        )
    forget(api)


def _trial_pod(node: Object, image: str) -> Object:
    name = node["metadata"]["name"]
    # So drains leave it alone, and it goes with its node.
    owner = {"apiVersion": "v1", "kind": "Node", "name": name, "uid": node["metadata"]["uid"], "controller": True}
    metadata = {"name": f"plainkube-trial-{name}", "namespace": NAMESPACE, "ownerReferences": [owner]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {**pod_spec(image), "nodeName": name}}


def try_pods(api: Api, nodes: Sequence[Object], image: str, seconds: float) -> None:
    """Start a new pod on each of these nodes, and delete it again. Raises PlainkubeError unless all become ready."""
    pods = [_trial_pod(node, image) for node in nodes]

    def delete() -> None:
        for pod in pods:
            api.delete(pod)

    def unready() -> list[str]:
        found = [api.get(path_of(pod)) or {**pod, "status": {"reason": "somebody has deleted it"}} for pod in pods]
        return [f"{pod['spec']['nodeName']} ({workloads.pod_trouble(pod)})" for pod in found if not is_ready(pod)]

    # The pod of a killed run proves nothing.
    delete()
    wait_for(lambda: any(api.get(path_of(pod)) for pod in pods), seconds, PAUSE_SECONDS / 4)
    try:
        for pod in pods:
            api.apply(dict(pod), FIELD_MANAGER, force=True)
        if failed := wait_for(unready, seconds, PAUSE_SECONDS / 4):
            cause = last_warning(api, filter(None, (api.get(path_of(pod)) for pod in pods)))
            raise PlainkubeError(
                f"A new pod has not started within {seconds:g} s on {', '.join(failed)}, so this run goes no further."
                f"{cause} To find the cause, run plainkube.cluster.explain_node."
            )
    finally:
        delete()
