# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the hosts to maintain in their order, or fails with all obstacles."""

from __future__ import annotations

from typing import Any, Literal

from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle import drain, drain_io, maintenance, obstacles, redundancy
from .._procedures import redundant_services
from .._procedures.task import Task, refuse
from .._run.steps import Registered, Result

KURED = "kured reboots the nodes of this cluster, and would not wait for this run. Remove its DaemonSet first."


def run(
    task: Task,
    *,
    reboot: Literal["due", "always", "never"],
    etcd: dict[str, Any],
    edges: list[dict[str, Any]],
    preflight: Registered,
    updates: Registered,
    discard: list[str],
    accept_risks: list[str],
) -> Result:
    """Return the plan. In check mode, it has no host to maintain. etcd: the result of etcd_info."""
    facts = task.variable("cluster_facts")
    if "quorum" not in etcd:
        refuse("The maintenance", obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"])))
    found, reasons = task.registered(updates), {"always": "maintain_reboot says so", "never": ""}
    with task.api() as api:
        nodes = drain_io.read_nodes(api)
        marked = {name for name, node in nodes.items() if drain.is_marked(node)}
        hosts = {
            name: maintenance.HostNeeds(
                bool(said["packages"]),
                reasons.get(reboot, said["reboot"]),
                name in marked or said["handed_over"],
                said["outdated"],
            )
            for name, said in found.items()
        }
        order = maintenance.order(hosts, facts["needed_hosts"], etcd["leader"])
        drained = drain.drainable(order, nodes)
        shared = [redundancy.of_etcd(etcd["members"]), *redundant_services.observe(task, api, preflight, edges)]
        refusals = drain_io.refusals(api, drained, discard, accept_risks)
        refusals += drain_io.webhook_refusals(api, accept_risks) if drained else []
        waiting = drain_io.waiting_pods(api, drained)
        refusals += [KURED] if any(map(maintenance.is_kured, api.list(RESOURCES["DaemonSet"].path()))) else []
    # These come first in the order, and work again when the others have their turn.
    expected = redundancy.with_recovered(shared, [name for name in order if hosts[name].unsettled])
    refusals += [line for name in order for line in redundancy.refusals([name], expected, accept_risks)]
    refusals += obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"]))
    refusals += obstacles.unready_nodes(nodes, found.keys() & nodes.keys() - marked)
    refuse("The maintenance", refusals if order else [])
    lines = [maintenance.line(name, hosts[name], name in drained, redundancy.outages(name, shared)) for name in order]
    return {
        "changed": False,
        "lines": (lines + waiting) or ["No host has updates, outdated services, or a reason to reboot."],
        "hosts": [] if task.check_mode else order,
        "drained": drained,
    }
