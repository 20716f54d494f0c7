# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the evidence in the API. Secrets and ConfigMaps are never requested."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from itertools import islice
from typing import Any

import yaml

from ...module_utils._evidence.parts import Collector
from ...module_utils._evidence.redaction import REMOVED, suspects, without
from ...module_utils._kubernetes.api import Api, Object
from .findings import is_unready

OBJECTS = 20000
METADATA = """metadata.{name,namespace,creationTimestamp,deletionTimestamp,finalizers}
    metadata.ownerReferences.{kind,name}"""
NODE = """metadata.labels spec.{podCIDRs,taints,unschedulable}
    status.{conditions,addresses,capacity,allocatable,nodeInfo}"""
# The message of a container that has ended is a part of its log, which only its node can filter.
CONTAINER = """KEY.{name,ready,restartCount} KEY.state.{waiting,running}
    KEY.state.terminated.{reason,exitCode,startedAt,finishedAt}
    KEY.lastState.terminated.{reason,exitCode,startedAt,finishedAt} """
POD = """metadata.uid spec.{nodeName,priorityClassName} spec.containers.{name,image,resources}
    status.{phase,reason,message,podIP,conditions} """
POD += "".join(CONTAINER.replace("KEY", f"status.{key}") for key in ("initContainerStatuses", "containerStatuses"))
EVENT = "type reason message count firstTimestamp lastTimestamp eventTime source involvedObject.{kind,name,uid}"
WEBHOOKS = """webhooks.{name,failurePolicy,timeoutSeconds,rules,namespaceSelector}
    webhooks.clientConfig.service.{name,namespace,port}"""
# The allowlist: each collection, and its fields besides METADATA. None has annotations, environments or commands.
COLLECTIONS = frozendict(
    {
        "/api/v1/nodes": NODE,
        "/api/v1/pods": POD,
        "/api/v1/events": EVENT,
        "/api/v1/namespaces": "status",
        "/api/v1/services": "spec.{type,clusterIPs,ports,selector,externalTrafficPolicy} status",
        "/api/v1/persistentvolumeclaims": "spec.{storageClassName,volumeName,resources} status",
        "/api/v1/resourcequotas": "status",
        "/apis/apps/v1/deployments": "spec.replicas status",
        "/apis/apps/v1/statefulsets": "spec.replicas status",
        "/apis/apps/v1/daemonsets": "status",
        "/apis/batch/v1/jobs": "status",
        "/apis/discovery.k8s.io/v1/endpointslices": "ports endpoints.{addresses,conditions,nodeName}",
        "/apis/policy/v1/poddisruptionbudgets": "spec status",
        "/apis/coordination.k8s.io/v1/leases": "spec",
        "/apis/apiregistration.k8s.io/v1/apiservices": "spec.service status",
        "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations": WEBHOOKS,
        "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations": WEBHOOKS,
    }
)
KINDS = {path.rpartition("/")[2]: (path, fields) for path, fields in COLLECTIONS.items()}
# Events quote what the commands of probes and hooks print.
OUTPUT = re.compile(
    r'(?s)((?<!HTTP )probe (?:failed|errored|warning)[^:]*: |Exec lifecycle hook )(?!Get "|HTTP probe |dial ).+'
)

type Tree = dict[str, Tree]


def tree_of(fields: str) -> Tree:
    """Return fields such as "a.{b,c} d" as nested keys. An empty tree stands for everything."""
    tree: Tree = {}
    for field in fields.split():
        *parents, last = field.split(".")
        branch = tree
        for key in parents:
            branch = branch.setdefault(key, {})
        branch.update({key: {} for key in last.strip("{}").split(",")})
    return tree


def kept(value: Any, tree: Tree) -> Any:
    """Return only the fields of an object that are in the tree."""
    if isinstance(value, list):
        return [kept(item, tree) for item in value]
    if isinstance(value, dict) and tree:
        return {key: kept(value[key], tree[key]) for key in tree if value.get(key) is not None}
    return value


def with_texts(value: Any, change: Callable[[str], str], key: str = "") -> Any:
    """Return an object with all its messages changed."""
    if isinstance(value, list):
        return [with_texts(item, change) for item in value]
    if isinstance(value, dict):
        return {name: with_texts(item, change, name) for name, item in value.items()}
    return change(value) if key == "message" else value


def given_to(pod: Object) -> tuple[list[str], list[str]]:
    """Return the values of a pod's environments and annotations, and the arguments of its commands."""
    containers = [*pod["spec"].get("initContainers", ()), *pod["spec"]["containers"]]
    values = [entry.get("value", "") for one in containers for entry in one.get("env", ())]
    words = [word for one in containers for word in (*one.get("command", ())[1:], *one.get("args", ()))]
    return [*values, *pod["metadata"].get("annotations", {}).values()], words


def objects_of(collector: Collector, api: Api, seconds: float) -> dict[str, Any]:
    """Return the allowed fields of the objects by kind, and the answer to readyz."""
    given: dict[str, tuple[list[str], list[str]]] = {}

    def listed(kind: str) -> list[Object]:
        path, fields = KINDS[kind]
        tree, found = tree_of(f"{METADATA} {fields}"), []
        for thing in islice(api.list(path), OBJECTS):
            if kind == "pods":
                given[thing["metadata"]["uid"]] = given_to(thing)
            found.append(kept(thing, tree))
        if len(found) == OBJECTS:
            collector.log.append(("cut", kind, f"only the first {OBJECTS} objects"))
        return found

    def filtered(uid: str, text: str) -> str:
        return without(OUTPUT.sub(rf"\1{REMOVED}", text), suspects(*given.get(uid, ((), ()))))

    jobs: dict[str, Callable[[], Any]] = {kind: partial(listed, kind) for kind in KINDS}
    found = collector.gather({"readyz": partial(_readiness, api), **jobs}, 3 * seconds)
    for kind, owner in (("pods", "metadata"), ("events", "involvedObject")):
        if kind in found:
            found[kind] = [with_texts(one, partial(filtered, one[owner].get("uid"))) for one in found[kind]]
    found.get("events", []).sort(key=lambda event: event.get("lastTimestamp") or event.get("eventTime") or "")
    return found


def _readiness(api: Api) -> str:
    """Return the checks of the API server. The client would retry, and shorten, the answer of one that is not ready."""
    return str(api.pool.request("GET", f"{api.url}/readyz?verbose", retries=False, timeout=10).data.decode())


def for_hosts(found: Mapping[str, Any]) -> dict[str, Any]:
    """Return what the evidence of hosts needs from the API: the pods that are not ready, the nodes and their events."""
    events = [event for event in found.get("events", ()) if event["involvedObject"].get("kind") == "Node"]
    return {
        "unready": [pod["metadata"]["uid"] for pod in found.get("pods", ()) if is_unready(pod)],
        "nodes": {node["metadata"]["name"]: node for node in found["nodes"]} if "nodes" in found else None,
        "events": [{**event, "message": ""} for event in events],
    }


def files_of(found: Mapping[str, Any]) -> dict[str, str]:
    """Return the files for what objects_of() has found."""

    def text(objects: Iterable[Object]) -> str:
        dumper = getattr(yaml, "CSafeDumper", yaml.SafeDumper)
        return str(yaml.dump(objects, Dumper=dumper, sort_keys=False, width=1 << 20, allow_unicode=True))

    files = {f"{kind}.yml": text(found[kind]) for kind in KINDS if found.get(kind)}
    return {**files, "readyz.txt": found["readyz"]} if "readyz" in found else files
