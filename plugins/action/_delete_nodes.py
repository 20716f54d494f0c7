# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _delete_nodes: deletes Node objects, from the controller."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import (
    argument_or_variable,
    validated,
)

ARGUMENTS = {"names": {"type": "list", "elements": "str", "required": True}}


class ActionModule(ApiAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        # Without a name, the path would be that of all nodes.
        names = filter(None, validated(self._task.args, ARGUMENTS)["names"])
        nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}} for name in names]
        kubeconfig = argument_or_variable(None, "cluster_admin_kubeconfig", "kubeconfig", self._templar, task_vars)
        check = self._task.check_mode
        with connect(kubeconfig, check, self.login(task_vars)) as api:
            found = [api.get(path_of(node)) if check else api.delete(node) for node in nodes] if api else []
        return {"changed": any(found)}
