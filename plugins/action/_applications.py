# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _applications: renders the user's applications on the controller, and applies them from there."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import Outcome
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import rendering
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.deployment import (
    Deployment,
    about,
    render_all,
    served_apis,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.controller_files import content_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import record

ARGUMENTS: dict[str, Any] = {
    "applications": {"type": "list", "elements": "dict", "required": True},
    "kubernetes_version": {"type": "str", "default": ""},
    "kubeconfig": {"type": "path"},
    "twin": {"type": "bool", "default": False},
}
DEFAULTS = {"namespace": "default", "deadline": 300}


class ActionModule(ApiAction):
    """Without a kubeconfig, only checks the files."""

    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        arguments, check = validated(self._task.args, ARGUMENTS), self._task.check_mode
        applications = [{**DEFAULTS, **given, "name": str(given["name"])} for given in arguments["applications"]]
        bases = [task_vars.get("inventory_dir"), task_vars["playbook_dir"], Path.cwd()]
        files = rendering.Files(
            [str(base) for base in bases if base], lambda path: content_of(self._loader, path, path)
        )
        if not arguments["kubeconfig"]:
            for application in applications:
                with about(application):
                    rendering.check(application, files)
            return {"changed": False}
        with connect(arguments["kubeconfig"], check, self.login(task_vars)) as api:
            known = record.read(api) if api else record.Record()
            if known.state != record.ACTIVE and (known.state or arguments["twin"]):
                return {"changed": False, "skipped": True, "msg": "A twin runs no applications until it is activated."}
            apis = served_apis(api) if api else frozenset(["v1"])
            contents = render_all(applications, files, rendering.Capabilities(arguments["kubernetes_version"], apis))
            if api is None:
                return self._result(Outcome(created=[thing for things in contents for thing in things]), [])
            deployment = Deployment(api, check)
            return self._result(deployment.converge(applications, contents), deployment.kept)

    def _result(self, outcome: Outcome, warnings: list[str]) -> dict[str, Any]:
        things = {"new": outcome.created, "changed": [new for _old, new in outcome.updated], "removed": outcome.removed}
        return {
            "changed": outcome.changed,
            "changes": [{"what": title(thing), "reasons": [word]} for word, own in things.items() for thing in own],
            "warnings": warnings,
            **({"diff": outcome.diff} if self._task.diff else {}),
        }
