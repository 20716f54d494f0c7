# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recoveries that have to do without hosts that are lost."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

from ...module_utils._components.records import ports
from ...module_utils._etcd_restore import fence
from ...module_utils._lifecycle import host_removal
from .._procedures.task import Task, refuse
from .._run.steps import Result
from .removal_plan import host_to_remove


def declare(task: Task, *, addresses: list[str]) -> Result:
    """Note in the restored cluster that these hosts are lost."""
    if task.check_mode:
        return {"changed": bool(addresses)}
    return {
        "changed": task.call(partial(fence.declare, addresses, f"https://127.0.0.1:{ports()['etcd']['client']}"))[0]
    }


def plan(task: Task, *, etcd: dict[str, Any], nodes: str, confirm: str, cluster_name: str) -> Result:
    """Return the peer URLs of the lost members, or fail if a host may still run. nodes: the API's list, as JSON."""
    leaving, members = task.variable("cluster_facts")["_leaving"], etcd["members"]
    by_name = {node["metadata"]["name"]: node for node in json.loads(nodes)["items"]}
    hosts = [host_to_remove(name, leaving, False, True, by_name, members) for name in leaving["names"]]
    refusals = host_removal.refusals(hosts, members)
    if confirm != cluster_name and not task.check_mode:
        refusals.append(
            f"This removes {', '.join(leaving['names'])} from etcd and the API. Add -e confirm={cluster_name}"
        )
    refuse("The removal of the lost hosts", refusals)
    return {"changed": False, "members": [host.member["peer_urls"] for host in hosts if host.member]}
