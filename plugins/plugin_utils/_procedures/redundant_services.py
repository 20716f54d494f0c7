# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding out on which hosts the cluster's redundant services work now."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils._kubernetes.api import RESOURCES, Api
from ...module_utils._lifecycle import drain_io, redundancy
from .task import Task


def observe(
    task: Task, api: Api, preflight: str, edges: Sequence[Mapping[str, Any]] = (), going: Collection[str] = ()
) -> list[redundancy.RedundantService]:
    """Return all services but that of etcd, for the whole cluster, whatever --limit says.

    preflight: the variable that tells which hosts have not answered. edges: the results of interruption.serves().
    going: the only hosts that the caller will ask about, if it knows them. Reading a host's variables is slow.
    """
    facts, hostvars = task.variable("cluster_facts"), task.variables["hostvars"]
    whole = facts.get("_leaving", {}).get("facts", facts)
    kinds, serving = whole["topology"]["kinds"], {answer["host"] for answer in edges if answer.get("serves")}
    slices = api.list(RESOURCES["EndpointSlice"].path("default"), labelSelector="kubernetes.io/service-name=kubernetes")
    pods = api.list(RESOURCES["Pod"].path(task.variable("cluster_ingress_namespace")))
    found = [
        redundancy.of_api(whole["topology"]["control_plane"], slices),
        redundancy.of_workers([name for name in kinds if "workers" in kinds[name]], drain_io.read_nodes(api)),
        *redundancy.of_ingress(whole["ingress_instances"], pods).values(),
        redundancy.redundant_service("edge", {name: name in serving for name in kinds if "edge" in kinds[name]}),
    ]

    def is_silent(name: str) -> bool:
        return name in kinds and bool(hostvars[name].get(preflight, {}).get("unreachable"))

    return redundancy.without(found, redundancy.unreachable_hosts(found, going or kinds, is_silent))
