# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the plan of a drill, or fails with all obstacles."""

from __future__ import annotations

import os
from collections import Counter
from pathlib import Path
from typing import Any

from ...module_utils._base.errors import printable
from ...module_utils._components.records import ports
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle import drain, drain_io, obstacles, redundancy
from .._components.reset_permission import how_to_confirm
from .._drills import experiments, plan
from .._procedures import redundant_services
from .._procedures.task import Task, refuse
from .._run.steps import PathName, Registered, Result


def run(
    task: Task,
    *,
    name: str,
    confirm: str,
    target: str,
    seconds: int,
    urls: list[str],
    registries: list[str],
    report_dir: PathName,
    etcd: dict[str, Any],
    health: Registered,
    cluster_name: str,
    domain: str,
    api_port: int,
    has_proxy: bool,
    discard: list[str],
    accept_risks: list[str],
) -> Result:
    """Return the plan. seconds: 0 for those of the experiment. etcd: the result of etcd_info."""
    facts = task.variable("cluster_facts")
    experiment = experiments.load(name)
    seconds, draining = seconds or experiment["action"]["seconds"], "drain" in experiment["action"]
    refuse("The drill", _unhealthy(task, facts, etcd, task.registered(health)))
    with task.api() as api:
        nodes = drain_io.read_nodes(api)
        pods = drain.to_evict(api.list(RESOURCES["Pod"].path()), nodes) if draining else []
        load = Counter(pod["spec"]["nodeName"] for pod in pods)
        hosts = [task.variables["hostvars"][name] for name in task.variables["ansible_play_hosts"]]
        # Behind a proxy, nodes send no packets to a registry.
        direct = [] if has_proxy else hosts
        cluster = plan.Cluster(
            facts=facts,
            domain=domain,
            ports={"api": api_port, "client": ports()["etcd"]["client"], "peer": ports()["etcd"]["peer"]},
            ssh_ports=sorted({22, *(int(host.get("ansible_port") or 22) for host in hosts)}),
            leader=etcd["leader"],
            nodes=nodes,
            urls=urls,
            registries=registries or sorted({name for host in direct for name in plan.registries_of(host)}),
            load=load,
        )
        hit = plan.targets(experiment, cluster, target)
        refusals = plan.refusals(experiment, cluster, hit) + plan.input_refusals(experiment, cluster, seconds)
        takes_hosts = draining or experiment["action"].get("drop") == "cluster"
        outages = redundancy.outages_without(hit, redundant_services.observe(task, api, "") if takes_hosts else [])
        if draining:
            refusals += drain_io.refusals(api, hit, discard, accept_risks)
            refusals += drain_io.webhook_refusals(api, accept_risks)
    refusals += obstacles.unready_nodes(nodes, cluster.hosts("nodes")) + _unwritable(report_dir)
    refuse("The drill", refusals)
    made = plan.make(experiment, cluster, hit, seconds)
    if confirm != cluster_name and not task.check_mode:
        advice = how_to_confirm(cluster_name, confirm, "awx_job_id" in task.variables)
        return {"failed": True, "msg": f"This drill would {made['action']} in the cluster {cluster_name}. {advice}"}
    lines = [experiment["title"], *(f"{heading}: {text}" for heading, text in plan.description(made).items())]
    # The point of a drill can be to show just that, so this is no refusal.
    lines += [f"Warning: without {', '.join(hit)}, {outage}." for outage in outages]
    return {"changed": False, "plan": made, "lines": [printable(line) for line in lines]}


def _unhealthy(task: Task, facts: dict[str, Any], etcd: dict[str, Any], health: dict[str, Any]) -> list[str]:
    found = obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"]))
    if "cluster_preflight" not in task.variables:
        found.append("Nothing has proven that the hosts belong to this cluster. Run the role preflight first.")
    for name in (host["name"] for host in facts["topology"]["all"]):
        if name not in health:
            found.append(f"{name} does not answer or is left out. A drill needs all hosts: run it without --limit.")
        elif not health[name].get("healthy"):
            failed = "; ".join(f"{one['name']}: {one['seen']}" for one in health[name].get("failures", ()))
            found.append(
                f"{name} is not healthy ({failed or health[name]['msg']}). Run plainkube.cluster.verify_cluster."
            )
    return found


def _unwritable(directory: str) -> list[str]:
    path = Path(directory).absolute()
    nearest = next(place for place in (path, *path.parents) if os.path.lexists(place))
    fine = nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK)
    return [] if fine else [f"The reports cannot be written to {path}. Choose another drill_report_dir."]
