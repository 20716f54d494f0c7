# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Moves the addresses that nodes share away from a host and back, and takes those of a former pool from Services."""

from __future__ import annotations

from functools import partial

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.shared_addresses import VARIABLES
from ansible_collections.plainkube.cluster.plugins.module_utils._host import shared_addresses_io
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Object
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.sparing import address_refusals
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Result

# As roles/load_balancer/files writes them.
MANAGER, CONDITION = "plainkube-node-pool", "plainkube.io/LoadBalanced"


def move_away(task: Task, *, host_stops: bool = False) -> Result:
    """Let other nodes take the addresses. host_stops: fail if none of those that should take one does."""
    if task.check_mode:
        return {"changed": False}
    [left] = task.call(partial(shared_addresses_io.move_away))
    refusals = address_refusals(task.host, left, task.variable("cluster_facts")["_shares"], task.accepted)
    if host_stops and refusals:
        raise PlainkubeError(" ".join([f"The run ends before it interrupts {task.host}.", *refusals]))
    return {"changed": True}


def come_back(task: Task) -> Result:
    """Let this node hold the addresses that it can serve."""
    return {"changed": not task.check_mode and task.call(partial(shared_addresses_io.come_back))[0]}


def withdraw(task: Task) -> Result:
    """Clear the status that nodes have given to Services."""
    changes = []
    with task.api() as api:
        for service in filter(_has_our_address, api.list("/api/v1/services", fieldSelector="spec.type=LoadBalancer")):
            name = "{namespace}/{name}".format_map(service["metadata"])
            changes.append({"what": f"Service {name}", "reasons": [f"nodes no longer serve {VARIABLES['pool']}"]})
            if task.check_mode:
                continue
            others = [one for one in service["status"].get("conditions", ()) if one["type"] != CONDITION]
            path = "/api/v1/namespaces/{namespace}/services/{name}/status".format_map(service["metadata"])
            code, answer = api.ask("update", path, {**service, "status": {"conditions": others}})
            if code not in (200, 404):
                raise PlainkubeError(f"Cannot take the address from Service {name}: {answer.get('message', code)}")
    return {"changed": bool(changes), "changes": changes}


def _has_our_address(service: Object) -> bool:
    is_ours = any(entry["manager"] == MANAGER for entry in service["metadata"].get("managedFields", ()))
    return is_ours and bool(service["status"]["loadBalancer"].get("ingress"))
