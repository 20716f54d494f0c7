# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _etcd_first_start: tells its module which etcd hosts have data, and which are not part of this run."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..plugin_utils._run.base_action import BaseAction


def inspected(variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return what the role preflight or etcd has found on a host in this run, empty if neither has looked."""
    preflight: Mapping[str, Any] = variables.get("__preflight_facts", {}).get("inspected", {})
    own: Mapping[str, Any] = variables.get("__etcd_looked", preflight)
    # The role etcd looks only if preflight has not inspected its directory.
    return preflight if preflight.get("etcd_inspected_folder") == own.get("etcd_inspected_folder") else own


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        hostvars = task_vars["hostvars"]
        # Facts may come from a cache. They count only outside the roles, and only for hosts of this play.
        in_role = task_vars.get("ansible_collection_name") == "plainkube.cluster"
        data = {
            name: (inspected(hostvars[name]) if in_role else hostvars[name]["ansible_facts"]).get("etcd_has_data")
            if name in task_vars["ansible_play_hosts_all"]
            else None
            for name in arguments.get("members") or {}
        }
        arguments.setdefault("with_data", [name for name, found in data.items() if found])
        arguments.setdefault("unseen", [name for name, found in data.items() if found is None])
        return self.on_host("_etcd_first_start", arguments, task_vars)
