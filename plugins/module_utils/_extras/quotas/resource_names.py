# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of resources in a tenants document. The API accepts many that then limit nothing."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Iterator

from ..._base.file_nodes import FileFault

# For a quota, cpu and requests.cpu are the same.
ALIASES = {
    "cpu": "requests.cpu",
    "memory": "requests.memory",
    "ephemeral-storage": "requests.ephemeral-storage",
}
COUNTED = frozenset(
    {
        "pods",
        "services",
        "replicationcontrollers",
        "resourcequotas",
        "secrets",
        "configmaps",
        "persistentvolumeclaims",
        "services.nodeports",
        "services.loadbalancers",
    }
)
MEASURED = frozenset({"requests.storage", *ALIASES, *ALIASES.values(), *(f"limits.{name}" for name in ALIASES)})
# The resources that count/ takes without an API group.
CORE = sorted(
    {name for name in COUNTED if "." not in name}
    | {"serviceaccounts", "endpoints", "events", "limitranges", "podtemplates"}
)
COMMON_COUNTS = (
    *CORE,
    *(f"{name}.apps" for name in ("deployments", "statefulsets", "daemonsets", "replicasets")),
    *("jobs.batch", "cronjobs.batch", "ingresses.networking.k8s.io"),
)

DOMAIN = r"[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*"
HUGE_PAGES = r"hugepages-[0-9]+(Ki|Mi|Gi|[kMG])?"
DEVICE = rf"(?!(requests?|limits?)[./]|count/){DOMAIN}/[A-Za-z0-9]([A-Za-z0-9_.-]{{0,61}}[A-Za-z0-9])?"
OF_CONTAINERS = re.compile("|".join([*ALIASES, HUGE_PAGES, DEVICE]))
OF_QUOTAS = re.compile(
    "|".join(
        [
            rf"(requests\.)?{HUGE_PAGES}",
            rf"requests\.{DEVICE}",
            rf"count/({'|'.join(CORE)}|[a-z0-9-]+\.{DOMAIN})",
            rf"{DOMAIN}\.storageclass\.storage\.k8s\.io/(requests\.storage|persistentvolumeclaims)",
            rf"{DOMAIN}\.deviceclass\.resource\.k8s\.io/devices",
            r"openshift\.io/[a-z-]+",
        ]
    )
)


def node_resource(quota_resource: str) -> str:
    """Return the node resource that a quota resource uses, empty if there is none."""
    name = ALIASES.get(quota_resource, quota_resource)
    for prefix in ("requests.", "limits."):
        if name.startswith(prefix) and name != "requests.storage":
            return name[len(prefix) :]
    return "pods" if name in ("pods", "count/pods") else name if name.startswith("hugepages-") else ""


def is_of_quotas(name: str) -> bool:
    """Return whether Kubernetes counts a resource for quotas."""
    return name in COUNTED or name in MEASURED or bool(OF_QUOTAS.fullmatch(name))


def as_request(name: str) -> str:
    """Return the only name under which quotas count a device, empty if this is not a device."""
    device = re.sub(r"^(requests?|limits?)\.", "", name)
    return f"requests.{device}" if re.fullmatch(DEVICE, device) and ".k8s.io/" not in device else ""


def _near(name: str, known: Iterable[str], otherwise: str) -> str:
    near = difflib.get_close_matches(name, known, n=1, cutoff=0.6)
    return f"Did you mean {near[0]}?" if near else otherwise


def resource_faults(name: str, path: str) -> Iterator[FileFault]:
    """Yield what is wrong with the name of a resource in a quota or budget."""
    if is_of_quotas(name):
        return
    counting = "To count objects of any kind, use count/<resource>.<group>."
    if "storageclass" in name:
        remedy = "Use <class>.storageclass.storage.k8s.io/requests.storage, or /persistentvolumeclaims."
    elif as_request(name):
        remedy = f"Did you mean {as_request(name)}?"
    elif name.startswith("count/"):
        remedy = _near(name.lower(), [f"count/{known}" for known in COMMON_COUNTS], counting)
    else:
        remedy = _near(name.lower(), sorted(COUNTED | MEASURED), counting)
    yield FileFault(path, f"quotas do not support the resource {name!r}", remedy)


def reserve_faults(name: str, path: str) -> Iterator[FileFault]:
    """Yield what is wrong with the name of a resource in reserve."""
    if name != "pods" and not OF_CONTAINERS.fullmatch(name):
        meant = node_resource(name)
        known = [meant] if OF_CONTAINERS.fullmatch(meant) else [*ALIASES, "pods"]
        remedy = _near(meant or name.lower(), known, "Use cpu, memory, ephemeral-storage, pods or a device.")
        yield FileFault(path, f"unknown resource: nodes do not have {name!r}", remedy)


def overcommit_faults(name: str, path: str) -> Iterator[FileFault]:
    """Yield what is wrong with the name of a resource in overcommit."""
    yield from resource_faults(name, path)
    if is_of_quotas(name) and not node_resource(name):
        yield FileFault(path, f"cannot be compared with the nodes, which do not have {name!r}", "Remove it.")
