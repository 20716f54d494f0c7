# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installs the missing packages of the distribution on a host."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from functools import partial
from typing import Any

from ...module_utils._artifacts.artifacts import ROOT
from ...module_utils._artifacts.catalogue import ARCHITECTURES
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._changes import prefetch
from ...module_utils._packages.installing import install
from ...module_utils._packages.minimum_versions import REMEDY, too_old
from .._components.artifact_supply import fetched_by_host
from .._components.records import oldest_packages
from .._procedures.task import Task
from .._run import facts_cache
from .._run.rendering import Renderer
from .._run.steps import Result
from .._text.new_things import as_new


def run(
    task: Task, *, packages: list[dict[str, Any]], artifacts: Sequence[dict[str, Any]] = (), machine: str = ""
) -> Result:
    """Install packages. artifacts: those to fetch meanwhile, if the host's machine type is known."""
    ahead = _fetching(task, artifacts, machine, None) if artifacts else []
    facts_cache.forget(task.host)
    # If the host's package lists were empty, preflight could not tell which versions it would get.
    oldest = oldest_packages(Renderer(task.templar, task.variables))
    *_started, names, old = task.call(
        *ahead, partial(install, packages, task.check_mode), partial(too_old, packages, oldest)
    )
    if problems := [one["problem"] for one in old if one["name"] in names]:
        raise PlainkubeError(f"A package is too old: {'; '.join(problems)}. {REMEDY}")
    answer = {"changed": bool(names), "changes": [{"what": f"package {name}", "reasons": ["new"]} for name in names]}
    if names and task.diff:
        answer["diff"] = [as_new(f"package {name}", {"prepared": f"package {name}: new\n"}) for name in names]
    return answer


def fetch_ahead(task: Task, *, artifacts: list[dict[str, Any]], machine: str, pulls: Sequence[str] = ()) -> Result:
    """Let a host with containerd fetch artifacts and images, without waiting for them."""
    if calls := _fetching(task, artifacts, machine, list(pulls)):
        facts_cache.forget(task.host)
        task.call(*calls)
    return {"changed": bool(calls)}


def _fetching(
    task: Task, artifacts: Sequence[dict[str, Any]], machine: str, pulls: list[str] | None
) -> list[partial[Any]]:
    if machine in ARCHITECTURES and not task.check_mode:
        # The task that needs an artifact reports what is wrong with it.
        with contextlib.suppress(PlainkubeError):
            items = fetched_by_host(task.action, task.variables, list(artifacts), ARCHITECTURES[machine])
            return [partial(prefetch.start, ROOT, items, ARCHITECTURES[machine], pulls)]
    return []
