# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _maintenance_plan: returns the hosts to maintain in their order, or fails with all obstacles."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import (
    drain,
    drain_io,
    maintenance,
    obstacles,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import (
    ProcedureAction,
    refuse,
    registered,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "reboot": {"type": "str", "choices": ["due", "always", "never"], "required": True},
    "etcd": {"type": "dict", "required": True},
}
KURED = "kured reboots the nodes of this cluster, and would not wait for this run. Remove its DaemonSet first."


class ActionModule(ProcedureAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given, facts = validated(self._task.args, ARGUMENTS), self.variable(task_vars, "cluster_facts")
        if "quorum" not in given["etcd"]:
            refuse("The maintenance", obstacles.unhealthy_etcd(given["etcd"], len(facts["etcd_endpoints"])))
        found, reasons = registered(task_vars, "__maintain_updates"), {"always": "maintain_reboot says so", "never": ""}
        with self.api(task_vars) as api:
            nodes = drain_io.read_nodes(api)
            marked = {name for name, node in nodes.items() if drain.is_marked(node)}
            hosts = {
                name: maintenance.Host(
                    bool(said["packages"]), reasons.get(given["reboot"], said["reboot"]), name in marked
                )
                for name, said in found.items()
            }
            order = maintenance.order(hosts, facts["needed_hosts"], given["etcd"]["leader"])
            drained = drain.drainable(order, nodes)
            refusals = drain_io.refusals(api, drained, self.variable(task_vars, "plainkube_drain_discard"))
            refusals += drain_io.webhook_refusals(api) if drained and not marked else []
            kured = api.list_metadata(RESOURCES["DaemonSet"].path(), fieldSelector="metadata.name=kured")
            refusals += [KURED for _daemonset in kured]
        refusals += obstacles.unhealthy_etcd(given["etcd"], len(facts["etcd_endpoints"]))
        refusals += obstacles.unready_nodes(nodes, found.keys() & nodes.keys() - marked)
        refuse("The maintenance", refusals if order else [])
        lines = [f"{name}: {'drain, ' if name in drained else ''}{maintenance.needs(hosts[name])}" for name in order]
        return {
            "changed": False,
            "lines": lines or ["No host has updates or needs a reboot."],
            "hosts": [] if self._task.check_mode else order,
            "drained": drained,
        }
