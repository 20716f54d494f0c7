# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _node_verdicts: explains each node from what the API says and what _node_facts has found."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._explain.node import report, verdict
from ansible_collections.plainkube.cluster.plugins.module_utils._explain.node_io import in_time
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import ProcedureAction, registered
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"kubeconfig": {"type": "path", "required": True}, "registered": {"type": "str", "required": True}}
# The client alone would wait for minutes for an API server whose etcd has no quorum.
API_SECONDS = 15


class ActionModule(ProcedureAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        hosts = registered(task_vars, given["registered"])
        found, problems = self._read_api(given["kubeconfig"], task_vars)
        problem = next(iter(problems.values()), "")
        verdicts = []
        for name, result in hosts.items():
            node = found["nodes"].get(name, {}) if "nodes" in found else None
            verdicts.append(
                verdict(name, result.get("node"), node, found.get("events"), result.get("msg", ""), problem)
            )
        return {"changed": False, "lines": report(verdicts)}

    def _read_api(self, kubeconfig: str, task_vars: dict[str, Any]) -> tuple[dict[str, Any], dict[str, str]]:
        """Return the nodes by name and their events, and why either is missing."""
        try:
            with connect(kubeconfig, False, self.login(task_vars)) as connected:
                api = present(connected)
                reads = {
                    "nodes": lambda: {node["metadata"]["name"]: node for node in api.list("/api/v1/nodes")},
                    "events": lambda: list(api.list("/api/v1/events", fieldSelector="involvedObject.kind=Node")),
                }
                return in_time(reads, API_SECONDS)
        except PlainkubeError as error:
            return {}, {"nodes": str(error)}
