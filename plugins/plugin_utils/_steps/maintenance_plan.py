# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the hosts to maintain in their order, or fails with all obstacles."""

from __future__ import annotations

from typing import Any, Literal

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import (
    drain,
    drain_io,
    maintenance,
    obstacles,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task, refuse
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Registered, Result

KURED = "kured reboots the nodes of this cluster, and would not wait for this run. Remove its DaemonSet first."


def run(task: Task, *, reboot: Literal["due", "always", "never"], etcd: dict[str, Any], updates: Registered) -> Result:
    """Return the plan. In check mode, it has no host to maintain. etcd: the result of etcd_info."""
    facts = task.variable("cluster_facts")
    if "quorum" not in etcd:
        refuse("The maintenance", obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"])))
    found, reasons = task.registered(updates), {"always": "maintain_reboot says so", "never": ""}
    with task.api() as api:
        nodes = drain_io.read_nodes(api)
        marked = {name for name, node in nodes.items() if drain.is_marked(node)}
        hosts = {
            name: maintenance.Host(bool(said["packages"]), reasons.get(reboot, said["reboot"]), name in marked)
            for name, said in found.items()
        }
        order = maintenance.order(hosts, facts["needed_hosts"], etcd["leader"])
        drained = drain.drainable(order, nodes)
        refusals = drain_io.refusals(api, drained, task.variable("plainkube_drain_discard"))
        refusals += drain_io.webhook_refusals(api) if drained and not marked else []
        kured = api.list_metadata(RESOURCES["DaemonSet"].path(), fieldSelector="metadata.name=kured")
        refusals += [KURED for _daemonset in kured]
    refusals += obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"]))
    refusals += obstacles.unready_nodes(nodes, found.keys() & nodes.keys() - marked)
    refuse("The maintenance", refusals if order else [])
    lines = [f"{name}: {'drain, ' if name in drained else ''}{maintenance.needs(hosts[name])}" for name in order]
    return {
        "changed": False,
        "lines": lines or ["No host has updates or needs a reboot."],
        "hosts": [] if task.check_mode else order,
        "drained": drained,
    }
