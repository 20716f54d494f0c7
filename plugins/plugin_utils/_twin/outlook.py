# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What would not come up if a twin were activated now."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ...module_utils._kubernetes.api import RESOURCES, Api, Object, title
from ...module_utils._kubernetes.selectors import lasting_taints, selects, selects_node, tolerates
from .._api import objects
from .._api.objects import Key
from . import holding, portable, webhooks

DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"
NO_PROVISIONER = "kubernetes.io/no-provisioner"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


class Capacity(NamedTuple):
    """What the twin has."""

    classes: list[Object]
    volumes: list[Object]
    nodes: list[Object]


def capacity_of(api: Api) -> Capacity:
    """Read them. Raises ApiError."""
    return Capacity(*(list(api.list(RESOURCES[kind].path())) for kind in ("StorageClass", "PersistentVolume", "Node")))


def obstacles(copied: Mapping[Key, Object], means: Capacity) -> Iterator[str]:
    """Yield a sentence for each object that would not work."""
    unconverted = holding.unconverted(copied)
    for name, thing in copied.items():
        reasons = list(_of_callers(thing, copied))
        if portable.is_a(thing, "", "PersistentVolumeClaim"):
            reasons += _of_claim(thing["spec"], means)
        if objects.has_pods(thing) and thing["kind"] != "DaemonSet" and thing["spec"].get("replicas", 1):
            reasons += _of_workload(thing["spec"], means)
        if name in unconverted and thing["apiVersion"] not in _served(name, copied):
            reasons.append(
                f"it is stored as {thing['apiVersion']}, which is no longer served. Write it again in production"
            )
        yield from (f"{title(thing)} would not come up: {reason}." for reason in reasons)


def _of_claim(spec: Object, means: Capacity) -> Iterator[str]:
    if name := spec.get("volumeName"):
        if name not in [volume["metadata"]["name"] for volume in means.volumes]:
            yield f"volumes are not copied. Create the PersistentVolume {name} in the twin"
        return
    defaults = [one for one in means.classes if one["metadata"].get("annotations", {}).get(DEFAULT_CLASS) == "true"]
    wanted = spec.get("storageClassName", defaults[0]["metadata"]["name"] if defaults else "")
    offered = [one["metadata"]["name"] for one in means.classes if one["provisioner"] != NO_PROVISIONER]
    if wanted not in [*offered, *(volume["spec"].get("storageClassName", "") for volume in means.volumes)]:
        yield f"the twin has no storage for claims {f'of the class {wanted}' if wanted else 'without a class'}"


def _of_placement(pod: Object, nodes: list[Object]) -> Iterator[str]:
    labels, affinity = pod.get("nodeSelector"), pod.get("affinity", {}).get("nodeAffinity", {}).get(REQUIRED)
    labelled = [node for node in nodes if selects({"matchLabels": labels}, portable.labels(node))]
    fitting = [node for node in labelled if selects_node(affinity, node)]
    tolerations = pod.get("tolerations", ())
    obstructing = [
        [taint["key"] for taint in lasting_taints(node) if not any(tolerates(one, taint) for one in tolerations)]
        for node in fitting
    ]
    if labels and not labelled:
        yield f"no node of the twin has the labels {','.join(f'{name}={value}' for name, value in labels.items())}"
    elif affinity and not fitting:
        yield "no node of the twin meets its node affinity"
    elif fitting and all(obstructing) and not pod.get("nodeName"):
        yield f"each node of the twin that it could use has a taint, such as {obstructing[0][0]}"


def _of_workload(spec: Object, means: Capacity) -> Iterator[str]:
    yield from _of_placement(spec["template"]["spec"], means.nodes)
    for claim in spec.get("volumeClaimTemplates", ()):
        yield from _of_claim(claim["spec"], means)


def _of_callers(thing: Object, copied: Mapping[Key, Object]) -> Iterator[str]:
    for namespace, name in sorted(webhooks.called_by(thing)):
        service = copied.get(("", "Service", namespace, name))
        if not service or (service["spec"].get("selector") and not webhooks.behind(service, copied.values())):
            yield f"no workload that is copied serves the Service {namespace}/{name}"


def _served(name: Key, copied: Mapping[Key, Object]) -> list[str]:
    [spec] = [
        one["spec"] for one in copied.values() if holding.has_converter(one) and portable.defined_by(one) == name[:2]
    ]
    return [f"{spec['group']}/{version['name']}" for version in spec["versions"] if version["served"]]
