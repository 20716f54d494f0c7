# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps of a reset: read the hosts, refuse or confirm it, and remove everything from each host."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from ...module_utils._base.errors import printable
from ...module_utils._components.records import authority_files, cleanups
from ...module_utils._etcd.client import CONNECTION_ARGUMENTS
from ...module_utils._host.facts import REMOVE_NETWORK
from ...module_utils._preflight.preflight_io import foreign_networks
from ...module_utils._reset import removals
from .._components import reset_permission as permission
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run import jobs
from .._run.base_action import Faults
from .._run.steps import Registered, Result
from .._run.task_arguments import validated


def inspect(task: Task, *, ask_etcd: bool = False, connection: dict[str, Any] | None = None) -> Result:
    """Return which cluster the host belongs to, and its etcd member. connection: as for the etcd modules."""
    given = validated(connection or {}, CONNECTION_ARGUMENTS) if ask_etcd else None
    [facts] = task.call(partial(removals.inspect, authority_files(), given))
    return {"changed": False, "facts": facts}


def confirm(
    task: Task,
    *,
    facts: Registered,
    answer: str = "",
    cluster_name: str,
    state_dir: str,
    remove_state: bool = False,
    hosts: Sequence[str],
    etcd: dict[str, str],
    unverified_hosts: Sequence[str] = (),
) -> Result:
    """Refuse a reset without confirmation, of another cluster, or that breaks etcd's quorum.

    hosts: all of the cluster, also those outside the limit. etcd: the addresses of its members by name.
    """
    directory, playing = StateDirectory(state_dir), sorted(task.variables["ansible_play_hosts_all"])
    seen = [permission.host_to_reset(name, task.variables["hostvars"][name][facts]["facts"]) for name in playing]
    faults = permission.identity_faults(directory, cluster_name, seen, unverified_hosts)
    # If hosts belong to another cluster, the quorum of this one is irrelevant.
    faults = faults or [permission.quorum_fault(etcd, seen, unverified_hosts)]
    if remove_state and (left := sorted(set(hosts) - set(playing))):
        faults.append(
            f"reset_remove_state removes the keys in {directory.path}, which {', '.join(left)} would still need. "
            "Run this without --limit, or without reset_remove_state."
        )
    if remove_state:
        faults.append(permission.removal_fault(directory))
    faults = [fault for fault in [permission.owner_fault(directory, cluster_name), *faults] if fault]
    in_job = jobs.is_job(task.variables)
    said = permission.announcement(cluster_name, playing, directory, remove_state, in_job)
    if faults:
        survey = " In a job, answer the survey instead of adding -e." if in_job else ""
        raise Faults(f"Nothing was changed.{survey}", faults)
    if answer != cluster_name and not task.check_mode:
        return {"failed": True, "msg": f"{said} {permission.how_to_confirm(cluster_name, answer, in_job)}"}
    return {"changed": False, "msg": said}


def run(task: Task, *, claim: str, network: str) -> Result:
    """Remove what the records say that components leave on the host. Warn about a pod network of the user's own."""
    [result] = task.call(partial(removals.remove_all, cleanups(), claim, task.check_mode, task.diff))
    if network == "none" and not result.get("failed") and (names := task.call(partial(foreign_networks))[0]):
        stays = f"A reset does not remove your own pod network ({', '.join(names)}) from a host."
        result["warnings"] = [printable(f"{stays} {REMOVE_NETWORK}")]
    return dict(result)
