# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _confirm_reset: refuses a reset without confirmation, of another cluster, or that breaks etcd's quorum."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._components.reset_permission import (
    announcement,
    host_to_reset,
    how_to_confirm,
    identity_faults,
    owner_fault,
    quorum_fault,
    removal_fault,
)
from ..plugin_utils._pki.state_directory import StateDirectory
from ..plugin_utils._run import jobs
from ..plugin_utils._run.base_action import BaseAction, Faults
from ..plugin_utils._run.task_arguments import validated

ARGUMENTS: dict[str, dict[str, Any]] = {
    "facts": {"type": "str", "required": True},
    "confirm": {"type": "str", "default": ""},
    "cluster_name": {"type": "str", "required": True},
    "state_dir": {"type": "str", "required": True},
    "remove_state": {"type": "bool", "default": False},
    "hosts": {"type": "list", "elements": "str", "required": True},
    "etcd": {"type": "dict", "required": True},
    "unverified_hosts": {"type": "list", "elements": "str", "default": []},
}


class ActionModule(BaseAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        directory = StateDirectory(arguments["state_dir"])
        playing = sorted(task_vars["ansible_play_hosts_all"])
        faults = self._faults(arguments, directory, playing, task_vars["hostvars"])
        cluster, confirm = arguments["cluster_name"], arguments["confirm"]
        in_job = jobs.is_job(task_vars)
        said = announcement(cluster, playing, directory, arguments["remove_state"], in_job)
        if faults:
            survey = " In a job, answer the survey instead of adding -e." if in_job else ""
            raise Faults(f"Nothing was changed.{survey}", faults)
        if confirm != cluster and not self._task.check_mode:
            return {"failed": True, "msg": f"{said} {how_to_confirm(cluster, confirm, in_job)}"}
        return {"changed": False, "msg": said}

    @staticmethod
    def _faults(arguments: dict[str, Any], directory: StateDirectory, playing: list[str], hostvars: Any) -> list[str]:
        """Return all reasons to refuse the reset."""
        cluster, unverified = arguments["cluster_name"], arguments["unverified_hosts"]
        hosts = [host_to_reset(name, hostvars[name][arguments["facts"]]["facts"]) for name in playing]
        faults = identity_faults(directory, cluster, hosts, unverified)
        # If hosts belong to another cluster, the quorum of this one is irrelevant.
        faults = faults or [quorum_fault(arguments["etcd"], hosts, unverified)]
        left = sorted(set(arguments["hosts"]) - set(playing))
        if arguments["remove_state"] and left:
            faults.append(
                f"reset_remove_state removes the keys in {directory.path}, which {', '.join(left)} would still need. "
                "Run this without --limit, or without reset_remove_state."
            )
        if arguments["remove_state"]:
            faults.append(removal_fault(directory))
        return [fault for fault in [owner_fault(directory, cluster), *faults] if fault]
