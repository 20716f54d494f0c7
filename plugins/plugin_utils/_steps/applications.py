# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Renders the user's applications on the controller, and applies them from there."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._kubernetes.api import title
from .._api.cluster_api import connect
from .._api.object_set import Outcome
from .._applications import rendering
from .._applications.cluster import Cluster
from .._applications.deployment import BackupNeeded, Deployment
from .._applications.sources import Files, about, is_managed
from .._procedures.task import Task
from .._run.controller_files import content_of
from .._run.steps import PathName, Result
from .._twin import record

DEFAULTS = {"namespace": "default", "deadline": 300}
TYPES: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("name", "namespace"), str),
    **dict.fromkeys(("early", "helm_release", "rollback", "take_over", "unmanaged"), boolean),
    **dict.fromkeys(("delete_data", "plain_http", "skip_crds", "skip_hooks"), boolean),
    "deadline": int,
}


def run(
    task: Task,
    *,
    applications: list[dict[str, Any]],
    kubernetes_version: str = "",
    kubeconfig: PathName | None = None,
    twin: bool = False,
    early: bool = False,
    has_backup: bool = False,
) -> Result:
    """Apply the applications, or only those that come early. Without a kubeconfig, only check their files.

    Without has_backup, it ends with the result needs_backup before it would delete a Secret or a claim.
    """
    check = task.check_mode
    complete = list(map(_complete, applications))
    applications = [one for one in complete if one.get("early") or not early]
    later = [one["name"] for one in complete if one not in applications]
    bases = [task.variables.get("inventory_dir"), task.variables["playbook_dir"], Path.cwd()]
    files = Files([str(base) for base in bases if base], lambda path: content_of(task.loader, path, path))
    managed = list(filter(is_managed, applications))
    if not kubeconfig:
        for application in managed:
            with about(application["name"]):
                rendering.check(application, files)
        return {"changed": False}
    with connect(kubeconfig, check, task.login()) as api:
        known = record.read(api) if api else record.Record()
        is_held = known.state != record.ACTIVE and bool(known.state or twin)
        if is_held and not early:
            return {"changed": False, "skipped": True, "msg": "A twin runs no applications until it is activated."}
        if api is None:
            return _result(task, Outcome(created=rendering.foreseen(managed, files, kubernetes_version)), [])
        cluster = Cluster(api, check)
        deployment = Deployment(cluster, kubeconfig, files, kubernetes_version, is_held, has_backup=has_backup or check)
        try:
            deployment.converge(applications, early, later)
        except BackupNeeded as first:
            return {**_result(task, cluster.outcome, list(dict.fromkeys(cluster.notes))), "needs_backup": str(first)}
        return _result(task, cluster.outcome, list(dict.fromkeys(cluster.notes)))


def _complete(given: dict[str, Any]) -> dict[str, Any]:
    """Return an application with its defaults, and with values of the right types."""
    found = {**DEFAULTS, **{key: value for key, value in given.items() if value is not None}}
    return found | {key: convert(found[key]) for key, convert in TYPES.items() if key in found}


def _reasons(word: str, thing: dict[str, Any]) -> list[str]:
    """Return how an object has changed. For a release, also with which chart and hooks."""
    if thing["apiVersion"] != "helm.sh/v1":
        return [word]
    chart = [f"chart {thing['chart']}"] if "chart" in thing else []
    return ["let go" if thing.get("unmanaged") else word, *chart, *(f"hook {one}" for one in thing.get("hooks", ()))]


def _result(task: Task, outcome: Outcome, warnings: list[str]) -> dict[str, Any]:
    things = {"new": outcome.created, "changed": [new for _old, new in outcome.updated], "removed": outcome.removed}
    # So that a dry run lists each deletion, also without --diff.
    if task.check_mode:
        warnings = [*warnings, *(f"{title(thing)} would be deleted." for thing in outcome.removed)]
    return {
        "changed": outcome.changed,
        "changes": [
            {"what": title(thing), "reasons": _reasons(word, thing)} for word, own in things.items() for thing in own
        ],
        "warnings": warnings,
        **({"diff": outcome.diff} if task.diff else {}),
    }
