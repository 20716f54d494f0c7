# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding out which hosts do the work that the cluster cannot be without."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain_io, sparing
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task


def observe(task: Task, api: Api, preflight: str, edges: Sequence[Mapping[str, Any]] = ()) -> list[sparing.Duty]:
    """Return all duties but that of etcd, for the whole cluster, whatever --limit says.

    preflight: the variable that tells which hosts have not answered. edges: the results of interruption.serves().
    """
    facts = task.variable("cluster_facts")
    topology, hostvars = facts.get("_leaving", {}).get("facts", facts)["topology"], task.variables["hostvars"]
    workers = [name for name, kinds in topology["kinds"].items() if "workers" in kinds]
    slices = api.list(RESOURCES["EndpointSlice"].path("default"), labelSelector="kubernetes.io/service-name=kubernetes")
    found = [
        sparing.of_api(topology["control_plane"], slices),
        sparing.of_workers(workers, drain_io.read_nodes(api)),
        *sparing.of_ingress(api.list(RESOURCES["Pod"].path(task.variable("cluster_ingress_namespace")))),
        sparing.duty("edge", {answer["host"]: answer["serves"] for answer in edges}),
    ]
    silent = [name for name in topology["kinds"] if hostvars[name].get(preflight, {}).get("unreachable")]
    return sparing.without(found, silent)
