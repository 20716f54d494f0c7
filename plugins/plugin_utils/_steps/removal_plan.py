# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the stages that are left to remove hosts, or fails with all obstacles."""

from __future__ import annotations

from typing import Any

from ...module_utils._lifecycle import drain_io, host_removal, obstacles, redundancy
from .._components.reset_permission import host_to_reset, how_to_confirm, identity_faults
from .._pki.state_directory import StateDirectory
from .._procedures import redundant_services
from .._procedures.task import Task, refuse
from .._run.steps import Registered, Result
from .._volumes import work


def run(
    task: Task,
    *,
    confirm: str,
    lost: bool,
    etcd: dict[str, Any],
    edges: list[dict[str, Any]],
    volumes: dict[str, Any],
    preflight: Registered,
    identity: Registered,
    cluster_name: str,
    state_dir: str,
    discard: list[str],
    accept_risks: list[str],
) -> Result:
    """Return the plan. lost: the hosts are off for good. etcd, identity, volumes: the results of earlier tasks."""
    facts, cluster = task.variable("cluster_facts"), cluster_name
    names = facts["_leaving"]["names"]
    left_out = sorted({*names, *facts["needed_hosts"]} - set(task.variables["ansible_play_hosts"]))
    refuse("The removal", [f"This run leaves out {', '.join(left_out)}. Run it without --limit."] if left_out else [])
    if not etcd.get("quorum", {}).get("reached"):
        refuse("The removal", obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"])))
    members, found = etcd["members"], {name: task.variables["hostvars"][name][identity] for name in names}
    with task.api() as api:
        nodes = drain_io.read_nodes(api)
        hosts = [
            host_to_remove(name, facts["_leaving"], "facts" in found[name], lost, nodes, members) for name in names
        ]
        living = [host.name for host in hosts if host.answers]
        refusals = host_removal.refusals(hosts, members) + volumes.get("refusals", [])
        refusals += drain_io.refusals(api, living, discard, accept_risks)
        refusals += redundancy.refusals(
            living, redundant_services.observe(task, api, preflight, edges), accept_risks, for_good=True
        )
    directory = StateDirectory(state_dir)
    refusals += identity_faults(
        directory, cluster, [host_to_reset(name, found[name]["facts"]) for name in living], advise=False
    )
    refuse("The removal", refusals)
    stages = [stage for stage in host_removal.STAGES if any(stage in host_removal.stages(host) for host in hosts)]
    title, checking = ", ".join(names), task.check_mode
    if confirm != cluster and not checking:
        advice = how_to_confirm(cluster, confirm, "awx_job_id" in task.variables)
        steps = "; ".join([*volumes["lines"], *(host_removal.STAGES[stage] for stage in stages)])
        return {"failed": True, "msg": f"This removes {title} from the cluster {cluster}: {steps}. {advice}"}
    going = [host.member for host in hosts if host.member]
    outcome = host_removal.outcome(hosts, [one for one in members if one not in going])
    restored = [group for group in volumes["groups"] if group["work"] == "restore"]
    outcome = " ".join([*(line for group in restored for line in work.outcome(group)), outcome])
    return {
        "changed": False,
        "lines": volumes["lines"]
        + [f"{host.name}: {host_removal.STAGES[stage]}" for host in hosts for stage in host_removal.stages(host)],
        "stages": [] if checking else stages,
        "members": [member["peer_urls"] for member in going],
        "outcome": f"Nothing stands in the way of removing {title}. Nothing was changed." if checking else outcome,
    }


def host_to_remove(
    name: str, known: dict[str, Any], answers: bool, lost: bool, nodes: dict[str, Any], members: list[dict[str, Any]]
) -> host_removal.HostToRemove:
    """Return what is known about a host. known: what the validation has found out about the hosts that leave."""
    url = f"//{known['addresses'][name]}:"
    member = next((one for one in members if one["name"] == name or url in " ".join(one["peer_urls"])), {})
    is_ready, kinds = obstacles.is_ready(nodes.get(name, {})), known["facts"]["topology"]["kinds"][name]
    has_keys = "etcd" in kinds or "control_plane" in kinds
    return host_removal.HostToRemove(name, answers, lost, name in nodes, is_ready, member, "edge" in kinds, has_keys)
