# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Renders the user's applications on the controller, and applies them from there."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import Outcome
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import rendering
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.deployment import (
    Deployment,
    about,
    render_all,
    served_apis,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.controller_files import content_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import PathName, Result
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import record

DEFAULTS = {"namespace": "default", "deadline": 300}


def run(
    task: Task,
    *,
    applications: list[dict[str, Any]],
    kubernetes_version: str = "",
    kubeconfig: PathName | None = None,
    twin: bool = False,
) -> Result:
    """Apply the applications. Without a kubeconfig, only check their files."""
    check = task.check_mode
    applications = [{**DEFAULTS, **given, "name": str(given["name"])} for given in applications]
    bases = [task.variables.get("inventory_dir"), task.variables["playbook_dir"], Path.cwd()]
    files = rendering.Files([str(base) for base in bases if base], lambda path: content_of(task.loader, path, path))
    if not kubeconfig:
        for application in applications:
            with about(application):
                rendering.check(application, files)
        return {"changed": False}
    with connect(kubeconfig, check, task.login()) as api:
        known = record.read(api) if api else record.Record()
        if known.state != record.ACTIVE and (known.state or twin):
            return {"changed": False, "skipped": True, "msg": "A twin runs no applications until it is activated."}
        apis = served_apis(api) if api else frozenset(["v1"])
        contents = render_all(applications, files, rendering.Capabilities(kubernetes_version, apis))
        if api is None:
            return _result(task, Outcome(created=[thing for things in contents for thing in things]), [])
        deployment = Deployment(api, files, check)
        return _result(task, deployment.converge(applications, contents), deployment.kept)


def _result(task: Task, outcome: Outcome, warnings: list[str]) -> dict[str, Any]:
    things = {"new": outcome.created, "changed": [new for _old, new in outcome.updated], "removed": outcome.removed}
    # So that a dry run lists each deletion, also without --diff.
    if task.check_mode:
        warnings = [*warnings, *(f"{title(thing)} would be deleted." for thing in outcome.removed)]
    return {
        "changed": outcome.changed,
        "changes": [{"what": title(thing), "reasons": [word]} for word, own in things.items() for thing in own],
        "warnings": warnings,
        **({"diff": outcome.diff} if task.diff else {}),
    }
