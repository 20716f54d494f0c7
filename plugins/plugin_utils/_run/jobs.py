# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What differs if a run is a job of AWX: its files vanish, and an earlier job of its workflow may have planned it."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

# The revisions of plans, by the prefix of their templates' names, since a workflow may serve several clusters.
PLANNED = "_awx_planned_revisions"
# AWX mounts a directory here, and deletes it after the job.
JOB_DIRECTORY = "/runner"

type Variables = Mapping[str, Any]


def is_job(variables: Variables) -> bool:
    """Return whether AWX has started this run."""
    return "awx_job_id" in variables or "tower_job_id" in variables


def is_in_workflow(variables: Variables) -> bool:
    """Return whether this run is a step of a workflow."""
    return "awx_workflow_job_id" in variables


def is_lost(path: str | Path, variables: Variables) -> bool:
    """Return whether a file on the controller vanishes after this run. In a job, only a volume keeps it."""
    if not is_job(variables):
        return False
    place = Path(path).expanduser().resolve()
    mount = next(directory for directory in (place, *place.parents) if os.path.ismount(directory))
    return mount in (Path(JOB_DIRECTORY), Path("/tmp"), Path.home(), *Path.home().parents)


def loss_warnings(paths: Mapping[str, str | Path], variables: Variables) -> list[str]:
    """Return a warning for each file that this run writes and loses. paths: by their inputs, empty if unused."""
    return [
        f"{path} is deleted when this AWX job ends. To keep it, set {name} to a path on a volume: docs/awx.md."
        for name, path in paths.items()
        if path and is_lost(path, variables)
    ]


def _cluster(variables: Variables) -> str:
    return str(variables.get("awx_job_template_name", "")).rpartition(": ")[0]


def handed_on(variables: Variables) -> dict[str, Any]:
    """Return the part of a result with which a dry run tells the later jobs of its workflow what it has planned."""
    if not (variables.get("ansible_check_mode") and is_in_workflow(variables) and _cluster(variables)):
        return {}
    planned = {**variables.get(PLANNED, {}), _cluster(variables): str(variables.get("awx_project_revision", ""))}
    return {"ansible_stats": {"data": {PLANNED: planned}, "per_host": False, "aggregate": False}}


def revision_fault(variables: Variables) -> str:
    """Return why this job must not run, if it has another revision than the plan of its workflow."""
    own = str(variables.get("awx_project_revision", ""))
    planned = str(variables.get(PLANNED, {}).get(_cluster(variables), own))
    if planned == own:
        return ""
    return (
        f"The plan of this workflow was made for revision {planned[:12]}, but the project has {own[:12]} now. "
        "Nothing was done. Start the workflow again, and read its new plan: docs/awx.md."
    )
