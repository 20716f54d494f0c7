# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the stages of an upgrade that are left, or fails with all obstacles."""

from __future__ import annotations

from typing import Annotated, Any, NamedTuple

from ...module_utils._artifacts.versions import kubernetes_versions
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import Api
from ...module_utils._kubernetes.deprecations import deprecated_requests
from ...module_utils._lifecycle import drain, drain_io, obstacles, redundancy, upgrade
from ...module_utils._lifecycle.releases import minor, newest, release_of
from .._components.artifact_supply import catalogue_of
from .._procedures import redundant_services
from .._procedures.task import Task, refuse
from .._run import jobs
from .._run.steps import Registered, Result

# Besides three times the database: the snapshot, its restored copy, and the one before.
SPARE_MIB = 1024
# The services that a new kubelet interrupts.
INTERRUPTED = ("workers", "ingress")


def run(
    task: Task,
    *,
    version: str,
    stop_after: Annotated[str, ("choices", tuple(upgrade.STAGES))],
    roll_back: bool,
    batch_size: int,
    ignore_removed_apis: bool,
    etcd: dict[str, Any],
    preflight: Registered,
    upgrade_facts: Registered,
    running: dict[str, str],
    has_kube_proxy: bool,
    discard: list[str],
    accept_risks: list[str],
) -> Result:
    """Return the plan. version: if empty, that of a paused upgrade. etcd: the result of etcd_info."""
    settings = Settings(running, has_kube_proxy, discard, accept_risks)
    planner = Planner(task, upgrade.Request(version, stop_after, roll_back), preflight, upgrade_facts, settings)
    return planner.checked_plan(etcd, batch_size, ignore_removed_apis)


class Settings(NamedTuple):
    """What the plan needs of the cluster's variables. running: the version of each component."""

    running: dict[str, str]
    has_kube_proxy: bool
    discard: list[str]
    accept_risks: list[str]


class Planner:
    """A request, and what is known about all hosts."""

    def __init__(
        self, task: Task, request: upgrade.Request, preflight: Registered, upgrade_facts: Registered, settings: Settings
    ) -> None:
        self.task, self._request, self._preflight, self._settings = task, request, preflight, settings
        self._facts = {host: result["facts"] for host, result in task.registered(preflight).items()}
        self._found = task.registered(upgrade_facts)
        self._cluster = self.task.variable("cluster_facts")
        self._catalogue = catalogue_of(task.action, task.variables)

    def checked_plan(self, etcd: dict[str, Any], batch_size: int, ignore_removed_apis: bool) -> Result:
        if left_out := sorted(set(self._cluster["needed_hosts"]) - set(self._facts)):
            raise PlainkubeError(f"This run leaves out {', '.join(left_out)}. Run it without --limit.")
        plan = self._plan({})
        # The way back is for a cluster that is not well, so it needs neither etcd nor the API.
        if plan.refusals or upgrade.BACK in plan.stages:
            refuse("The upgrade", plan.refusals)
            return self._result(plan, [], [], [])
        refusals = self._host_refusals(plan, etcd, ignore_removed_apis)
        try:
            with self.task.api() as api:
                nodes = drain_io.read_nodes(api)
                plan = self._plan(nodes)
                # Those of later runs too, so that the control plane does not move for nodes that cannot follow.
                moving = [name for name in self._plan(nodes, "nodes").nodes if self._needs_drain(name, plan, nodes)]
                drained = drain.drainable(moving, nodes)
                refusals += self._api_refusals(api, plan, nodes, drained)
                waiting = drain_io.waiting_pods(api, [name for name in drained if name in plan.nodes])
                shared = [
                    one
                    for one in redundant_services.observe(self.task, api, self._preflight)
                    if one.kind in INTERRUPTED
                ]
        except PlainkubeError as error:
            refuse("The upgrade", [*refusals, str(error)])
        # These come first in the order, and work again when the others have their turn.
        shared = redundancy.with_recovered(
            shared, [name for name in moving if name in nodes and drain.is_marked(nodes[name])]
        )
        refusals += [
            line for name in moving for line in redundancy.refusals([name], shared, self._settings.accept_risks)
        ]
        refuse("The upgrade", refusals)
        canary = plan.stages["canary"].hosts if "canary" in plan.stages else []
        others = redundancy.batch_sizes(
            plan.nodes[len(canary) :], batch_size, lambda batch: not redundancy.refusals({*batch} & {*moving}, shared)
        )
        result = self._result(plan, moving, drained, [1] * len(canary) + others)
        return {**result, "lines": result["lines"] + waiting}

    def _plan(self, nodes: dict[str, Any], stop_after: str = "") -> upgrade.Plan:
        hosts = {
            name: upgrade.NodeRelease(release_of(facts), self._is_unsettled(name, nodes))
            for name, facts in self._facts.items()
        }
        replaced = newest(found.get("replaced", "") for found in self._found.values())
        request = self._request._replace(stop_after=stop_after or self._request.stop_after, replaced=replaced)
        path, host = max((found["snapshot"], host) for host, found in self._found.items())
        return upgrade.plan(request, hosts, kubernetes_versions(self._catalogue), path and f"{path} on {host}")

    def _is_unsettled(self, name: str, nodes: dict[str, Any]) -> bool:
        facts, node = self._facts[name], nodes.get(name)
        versions = {facts["kubernetes_version"], *([_kubelet(node)] if node else [])}
        if self._settings.has_kube_proxy:
            versions.add(facts["kube_proxy_version"])
        return len(versions) > 1 or bool(node and drain.is_marked(node))

    def _needs_drain(self, name: str, plan: upgrade.Plan, nodes: dict[str, Any]) -> bool:
        versions = [self._facts[name]["kubernetes_version"], *([_kubelet(nodes[name])] if name in nodes else [])]
        return any(minor(version) != minor(plan.target) for version in versions)

    def _host_refusals(self, plan: upgrade.Plan, info: dict[str, Any], ignore_removed_apis: bool) -> list[str]:
        etcd = [host["name"] for host in self._cluster["topology"]["etcd"]]
        running, allowed = self._settings.running, self._catalogue["compatibility"]
        found = [refusal for result in self._found.values() for refusal in result["refusals"]]
        found += obstacles.unhealthy_etcd(info, len(etcd))
        found += upgrade.component_refusals(running, allowed[minor(running["kubernetes"])], allowed[minor(plan.target)])
        if any(
            "control_plane_version" in self.task.variables["hostvars"][host] for host in self._cluster["needed_hosts"]
        ):
            found.append("control_plane_version would keep the control plane as it is. Remove it from the inventory.")
        needed = SPARE_MIB + 3 * max((member["db_size"] or 0 for member in info.get("members", ())), default=0) // 2**20
        if "snapshot" in plan.stages and (free := self._found[etcd[0]]["free_for_snapshots_mib"]) < needed:
            found.append(f"{etcd[0]} has {free} MiB free for the snapshot of etcd, which needs {needed}. Make room.")
        servers = {host: result["api"] for host, result in self._found.items() if "api" in result}
        found += [
            f"The API server of {host} is not ready: {server['fault']}. site.yml repairs it, without upgrading."
            for host, server in servers.items()
            if server["fault"]
        ]
        if not ignore_removed_apis:
            requests = [request for server in servers.values() for request in deprecated_requests(server["metrics"])]
            found += obstacles.removed_apis(requests, plan.target)
        return found

    def _api_refusals(self, api: Api, plan: upgrade.Plan, nodes: dict[str, Any], drained: list[str]) -> list[str]:
        settled = [
            name
            for name, facts in self._facts.items()
            if facts["kubernetes_version"] and not self._is_unsettled(name, nodes)
        ]
        return [
            *upgrade.skew_refusals(plan.target, {name: _kubelet(node) for name, node in nodes.items()}),
            *obstacles.unready_nodes(nodes, settled),
            *drain_io.webhook_refusals(api, self._settings.accept_risks),
            *drain_io.refusals(api, drained, self._settings.discard, self._settings.accept_risks),
        ]

    def _result(
        self, plan: upgrade.Plan, moving: list[str], drained: list[str], batch_sizes: list[int]
    ) -> dict[str, Any]:
        """Return the plan for the operator, and as the variables of the stages. In check mode, no stage runs.

        moving: the nodes that get another minor release.
        """
        stages = {
            name: {
                "title": f"{number} of {len(plan.stages)}, {name}: {stage.title}",
                "hosts": stage.hosts,
                "release": stage.release._asdict(),
            }
            for number, (name, stage) in enumerate(plan.stages.items(), start=1)
        }
        lines = [f"Done by an earlier run: {', '.join(plan.done)}"] if plan.done else []
        notes = {name: " (done, and only checked again)" for name in plan.done if name != "snapshot"}
        lines += [
            f"Stage {stage['title']}"
            + (f" ({', '.join(stage['hosts'])})" if name in ("canary", "nodes") else notes.get(name, ""))
            for name, stage in stages.items()
        ]
        if undrained := [name for name in plan.nodes if name not in drained]:
            why = "there is no other node for their pods, or they stay on their minor release"
            lines.append(f"Not drained, since {why}: {', '.join(undrained)}")
        nodes = self._cluster.get("_peers", self._cluster["topology"])["nodes"]
        left_out = [host["name"] for host in nodes if host["name"] not in self._facts]
        masters = [host["name"] for host in self._cluster["topology"]["control_plane"]]
        back = upgrade.back_to(plan.former, masters)
        checking = self.task.check_mode
        return {
            "changed": False,
            "lines": lines,
            "stages": {} if checking else stages,
            "nodes": [] if checking else plan.nodes,
            "batch_sizes": batch_sizes or [1],
            "moving": moving,
            "interrupted": list(INTERRUPTED),
            "patch": plan.target if plan.is_patch and not checking else "",
            "ends": not (plan.later or checking),
            "drained": drained,
            "target": plan.target,
            "snapshot": max(found["snapshot"] for found in self._found.values()),
            "snapshots": self._found[self._cluster["topology"]["etcd"][0]["name"]]["snapshots"],
            "back": {"title": back.title, "hosts": back.hosts, "release": back.release._asdict()},
            "outcome": f"Nothing stands in the way of Kubernetes {plan.target}. Nothing was changed."
            if checking
            else upgrade.outcome(plan, left_out, jobs.is_in_workflow(self.task.variables)),
        }


def _kubelet(node: Any) -> str:
    return str(node["status"].get("nodeInfo", {}).get("kubeletVersion", "")).removeprefix("v")
