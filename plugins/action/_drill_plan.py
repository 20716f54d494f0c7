# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _drill_plan: returns the plan of a drill, or fails with all obstacles."""

from __future__ import annotations

import os
from collections import Counter
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain, drain_io, obstacles
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import (
    ProcedureAction,
    refuse,
    registered,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.reset_permission import how_to_confirm
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import experiments, plan
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "name": {"type": "str", "required": True},
    "confirm": {"type": "str", "required": True},
    "target": {"type": "str", "required": True},
    "seconds": {"type": "int", "required": True},
    "urls": {"type": "list", "elements": "str", "required": True},
    "registries": {"type": "list", "elements": "str", "required": True},
    "report_dir": {"type": "path", "required": True},
    "etcd": {"type": "dict", "required": True},
}


class ActionModule(ProcedureAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given, facts = validated(self._task.args, ARGUMENTS), self.variable(task_vars, "cluster_facts")
        experiment = experiments.load(given["name"])
        seconds, draining = given["seconds"] or experiment["action"]["seconds"], "drain" in experiment["action"]
        refuse("The drill", _unhealthy(task_vars, facts, given["etcd"]))
        with self.api(task_vars) as api:
            nodes = drain_io.read_nodes(api)
            pods = drain.to_evict(api.list(RESOURCES["Pod"].path()), nodes) if draining else []
            cluster = self._cluster(task_vars, given, nodes, Counter(pod["spec"]["nodeName"] for pod in pods))
            hit = plan.targets(experiment, cluster, given["target"])
            refusals = plan.refusals(experiment, cluster, hit) + plan.input_refusals(experiment, cluster, seconds)
            if draining:
                refusals += drain_io.refusals(api, hit, self.variable(task_vars, "plainkube_drain_discard"))
                refusals += drain_io.webhook_refusals(api)
        refusals += obstacles.unready_nodes(nodes, cluster.hosts("nodes")) + _unwritable(given["report_dir"])
        refuse("The drill", refusals)
        made, name = plan.make(experiment, cluster, hit, seconds), self.variable(task_vars, "plainkube_cluster_name")
        if given["confirm"] != name and not self._task.check_mode:
            advice = how_to_confirm(name, given["confirm"], "awx_job_id" in task_vars)
            return {"failed": True, "msg": f"This drill would {made['action']} in the cluster {name}. {advice}"}
        lines = [experiment["title"], *(f"{heading}: {text}" for heading, text in plan.description(made).items())]
        return {"changed": False, "plan": made, "lines": [printable(line) for line in lines]}

    def _cluster(self, task_vars: dict[str, Any], given: dict[str, Any], nodes: Any, load: Any) -> plan.Cluster:
        facts, etcd = self.variable(task_vars, "cluster_facts"), self.variable(task_vars, "cluster_ports")["etcd"]
        hosts = [task_vars["hostvars"][name] for name in task_vars["ansible_play_hosts"]]
        # Behind a proxy, nodes send no packets to a registry.
        direct = [] if self.variable(task_vars, "plainkube_http_proxy") else hosts
        api_port = int(self.variable(task_vars, "plainkube_api_port"))
        return plan.Cluster(
            facts=facts,
            domain=self.variable(task_vars, "plainkube_cluster_domain"),
            ports={"api": api_port, "client": etcd["client"], "peer": etcd["peer"]},
            ssh_ports=sorted({22, *(int(host.get("ansible_port") or 22) for host in hosts)}),
            leader=given["etcd"]["leader"],
            nodes=nodes,
            urls=given["urls"],
            registries=given["registries"] or sorted({name for host in direct for name in plan.registries_of(host)}),
            load=load,
        )


def _unhealthy(task_vars: dict[str, Any], facts: dict[str, Any], etcd: dict[str, Any]) -> list[str]:
    health = registered(task_vars, "__drill_health")
    found = obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"]))
    if "cluster_preflight" not in task_vars:
        found.append("Nothing has proven that the hosts belong to this cluster. Run the role preflight first.")
    for name in (host["name"] for host in facts["topology"]["all"]):
        if name not in health:
            found.append(f"{name} does not answer or is left out. A drill needs all hosts: run it without --limit.")
        elif not health[name].get("healthy"):
            failed = "; ".join(f"{one['name']}: {one['seen']}" for one in health[name].get("failures", ()))
            found.append(f"{name} is not healthy ({failed or health[name]['msg']}). Run playbooks/verify_cluster.yml.")
    return found


def _unwritable(folder: str) -> list[str]:
    path = Path(folder).absolute()
    nearest = next(place for place in (path, *path.parents) if os.path.lexists(place))
    fine = nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK)
    return [] if fine else [f"The reports cannot be written to {path}. Choose another drill_report_dir."]
