# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deletes Node objects, from the controller."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Result
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import (
    argument_or_variable,
)


def run(task: Task, *, names: list[str]) -> Result:
    """Delete those of the nodes that exist."""
    # Without a name, the path would be that of all nodes.
    nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}} for name in names if name]
    kubeconfig = argument_or_variable(None, "cluster_admin_kubeconfig", "kubeconfig", task.templar, task.variables)
    check = task.check_mode
    with connect(kubeconfig, check, task.login()) as api:
        found = [api.get(path_of(node)) if check else api.delete(node) for node in nodes] if api else []
    return {"changed": any(found)}
