# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _api_object: reads or deletes one API object from the controller."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.plugin_utils.answering import AnsweringAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils.task_arguments import validated

ARGUMENTS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "kind": {"type": "str", "required": True, "choices": ["Node", "Service"]},
    "namespace": {"type": "str", "default": ""},
    "name": {"type": "str", "required": True},
    "delete": {"type": "bool", "default": False},
}


class ActionModule(AnsweringAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        api = connect(arguments["kubeconfig"], self._task.check_mode)
        path = RESOURCES[arguments["kind"]].path(arguments["namespace"], arguments["name"])
        # Without a name, the path is that of all objects of the kind.
        found = api.get(path) if api and arguments["name"] else None
        if api is None or found is None:
            return {"changed": False, "resources": []}
        # Controllers keep updating a Node, so the deletion must not depend on the version that was read.
        found["metadata"].pop("resourceVersion", None)
        changed = arguments["delete"] and api.delete(found, dry_run=self._task.check_mode)
        return {"changed": changed, "resources": [found]}
