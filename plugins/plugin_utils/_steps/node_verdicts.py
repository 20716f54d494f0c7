# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explains each node from what the API says and what node_facts has found."""

from __future__ import annotations

from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.present import present
from ...module_utils._explain.node import report, verdict
from ...module_utils._explain.node_io import in_time
from .._api.cluster_api import connect
from .._procedures.task import Task
from .._run.steps import PathName, Registered, Result

# The client alone would wait for minutes for an API server whose etcd has no quorum.
API_SECONDS = 15


def run(task: Task, *, kubeconfig: PathName, registered: Registered) -> Result:
    """Return the explanations, the worst first. It does not fail if the API or a host does not answer."""
    hosts = task.registered(registered, may_be_skipped=True)
    found, problems = _read_api(task, kubeconfig)
    problem = next(iter(problems.values()), "")
    verdicts = []
    for name, result in hosts.items():
        node = found["nodes"].get(name, {}) if "nodes" in found else None
        verdicts.append(verdict(name, result.get("node"), node, found.get("events"), result.get("msg", ""), problem))
    return {"changed": False, "lines": report(verdicts)}


def _read_api(task: Task, kubeconfig: str) -> tuple[dict[str, Any], dict[str, str]]:
    """Return the nodes by name and their events, and why either is missing."""
    try:
        with connect(kubeconfig, False, task.login(), has_time_limit=True) as connected:
            api = present(connected)
            reads = {
                "nodes": lambda: {node["metadata"]["name"]: node for node in api.list("/api/v1/nodes")},
                "events": lambda: list(api.list("/api/v1/events", fieldSelector="involvedObject.kind=Node")),
            }
            return in_time(reads, API_SECONDS)
    except PlainkubeError as error:
        return {}, {"nodes": str(error)}
