# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Moves the addresses that nodes share away from a host and back, and takes those of a former pool from Services."""

from __future__ import annotations

import time
from functools import partial

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._contract.shared_addresses import VARIABLES
from ...module_utils._host import shared_addresses
from ...module_utils._kubernetes.api import Object
from ...module_utils._lifecycle.redundancy import address_refusals
from .._procedures.task import Task
from .._run.steps import Result

# As roles/load_balancer/files writes them.
MANAGER, CONDITION, ADDRESS_CONDITION = "plainkube-node-pool", "plainkube.io/LoadBalanced", "plainkube.io/Address-"


def hand_over(task: Task, *, host_stops: bool, accept_risks: list[str]) -> Result:
    """Let other nodes take the addresses. host_stops: fail if none of those that should take one does."""
    if task.check_mode:
        return {"changed": False}
    [left] = task.call(partial(shared_addresses.move_away))
    refusals = address_refusals(task.host, left, task.variable("cluster_facts")["_shares"], accept_risks)
    if host_stops and refusals:
        raise PlainkubeError(" ".join([f"The run ends before it interrupts {task.host}.", *refusals]))
    return {"changed": True}


def take_back(task: Task) -> Result:
    """Let this node hold the addresses that it can serve."""
    return {"changed": not task.check_mode and task.call(partial(shared_addresses.come_back))[0]}


def withdraw(task: Task) -> Result:
    """Take the addresses that nodes have given to Services, and note them, so that each one gets its own back."""
    changes = []
    with task.api() as api:
        for service in filter(_has_our_address, api.list("/api/v1/services", fieldSelector="spec.type=LoadBalancer")):
            name = "{namespace}/{name}".format_map(service["metadata"])
            changes.append({"what": f"Service {name}", "reasons": [f"nodes no longer serve {VARIABLES['pool']}"]})
            if task.check_mode:
                continue
            path = "/api/v1/namespaces/{namespace}/services/{name}/status".format_map(service["metadata"])
            code, answer = api.ask("update", path, {**service, "status": {"conditions": _without_address(service)}})
            if code not in (200, 404):
                raise PlainkubeError(f"Cannot take the address from Service {name}: {answer.get('message', code)}")
    return {"changed": bool(changes), "changes": changes}


def _has_our_address(service: Object) -> bool:
    # After a move to edge hosts, the nodes' manager may still own a condition.
    is_ours = any(
        entry["manager"] == MANAGER and "f:loadBalancer" in entry["fieldsV1"].get("f:status", {})
        for entry in service["metadata"].get("managedFields", ())
    )
    return is_ours and bool(service["status"]["loadBalancer"].get("ingress"))


def _without_address(service: Object) -> list[Object]:
    """Return the conditions of a Service that loses its address now. Their order is that of its addresses."""
    found = {one["type"]: one for one in service["status"].get("conditions", ()) if one["type"] != CONDITION}
    kind = ADDRESS_CONDITION + service["status"]["loadBalancer"]["ingress"][0]["ip"]
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    found[kind] = {"type": kind, "status": "False", "reason": "Withdrawn", "message": "", "lastTransitionTime": now}
    return list(found.values())
