# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Returns the stages that are left to remove a host, or fails with all obstacles."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain, drain_io, obstacles, removal
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task, refuse
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.reset_permission import (
    doomed,
    how_to_confirm,
    identity_faults,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Registered, Result


def run(task: Task, *, confirm: str, lost: bool, etcd: dict[str, Any], identity: Registered) -> Result:
    """Return the plan. lost: the host is off for good. etcd, identity: the results of etcd_info and reset_facts."""
    facts = task.variable("cluster_facts")
    cluster, discard = (task.variable(f"plainkube_{name}") for name in ("cluster_name", "drain_discard"))
    name, address = facts["_leaving"]["name"], facts["_leaving"]["address"]
    left_out = sorted({name, *facts["needed_hosts"]} - set(task.variables["ansible_play_hosts"]))
    refuse("The removal", [f"This run leaves out {', '.join(left_out)}. Run it without --limit."] if left_out else [])
    if not etcd.get("quorum", {}).get("reached"):
        refuse("The removal", obstacles.unhealthy_etcd(etcd, len(facts["etcd_endpoints"])))
    members, found = etcd["members"], task.variables["hostvars"][name][identity]
    member: dict[str, Any] = next(
        (one for one in members if one["name"] == name or f"//{address}:" in " ".join(one["peer_urls"])), {}
    )
    with task.api() as api:
        node = drain_io.read_nodes(api).get(name)
        host = removal.Leaving(name, "facts" in found, lost, bool(node), obstacles.is_ready(node or {}), member)
        refusals = removal.refusals(host, members)
        refusals += drain.stranded_volumes(api.list(RESOURCES["PersistentVolume"].path()), name, discard)
        refusals += drain_io.refusals(api, [name], discard) if host.answers else []
    if host.answers:
        folder = StateFolder(task.variable("plainkube_state_dir"))
        refusals += identity_faults(folder, cluster, [doomed(name, found["facts"])])
    refuse("The removal", refusals)
    stages, checking = removal.stages(host), task.check_mode
    lines = [f"{name}: {removal.STAGES[stage]}" for stage in stages]
    if confirm != cluster and not checking:
        advice = how_to_confirm(cluster, confirm, "awx_job_id" in task.variables)
        steps = "; ".join(removal.STAGES[stage] for stage in stages)
        return {"failed": True, "msg": f"This removes {name} from the cluster {cluster}: {steps}. {advice}"}
    outcome = removal.outcome(host, [one for one in members if one is not member])
    return {
        "changed": False,
        "lines": lines,
        "stages": [] if checking else stages,
        "peer_urls": member.get("peer_urls", []),
        "outcome": f"Nothing stands in the way of removing {name}. Nothing was changed." if checking else outcome,
    }
