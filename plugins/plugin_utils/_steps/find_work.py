# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Notes which plays of site.yml have nothing to do on a host."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from .._components import records
from .._components.check_definitions import named_definitions
from .._components.comparing import Comparer
from .._components.finding_work import reasons_by_play
from .._procedures.task import Task
from .._run import facts_cache, idle_plays
from .._run.rendering import Renderer
from .._run.steps import Result


def run(task: Task, *, complete: bool, found: dict[str, Any]) -> Result:
    """Compare the host. complete: it has all packages and users; found: its optional components."""
    # A playbook that imports site.yml may have changed the host since it was last read.
    facts_cache.forget(task.host)
    idle_plays.forget(task.host)
    if not complete:
        return {"changed": False, "work": {"all plays": "packages or users are missing"}}
    renderer = Renderer(task.templar, task.variables)
    comparer = Comparer(task.action, task.variables, _health_checks(task, renderer))
    reasons = dict(reasons_by_play(comparer, renderer, found))
    idle = [play for play, reason in reasons.items() if not reason]
    idle_plays.keep(task.host, [*idle, idle_plays.HEALTH] if comparer.is_healthy else idle)
    return {"changed": False, "work": {play: reason for play, reason in reasons.items() if reason}}


def _health_checks(task: Task, renderer: Renderer) -> dict[str, Any]:
    """Return the checks that the role verify would run. If one cannot be rendered, that role reports it."""
    if "hosts" not in renderer.variable("cluster_kinds"):
        return {}
    try:
        found = records.of_host(renderer, "verify")
        names = [name for record, known in found for name in known.template(record["verify"])]
        return named_definitions(None, names, task.templar, renderer.variables)
    except AnsibleError, PlainkubeError:
        return {}
