# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Comparing a host with all its components at once, to find the plays of site.yml that have nothing to do there."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._components.states import LEAVING
from .._run.host_calls import HostError
from .._run.rendering import Renderer
from .._run.task_arguments import validated
from . import host_states, site_tasks
from .comparing import ARGUMENTS, UNCHANGED, Comparer, is_wanted

COMPONENT = "plainkube.cluster._component"


def reasons_by_play(comparer: Comparer, task: Renderer, found: host_states.Found) -> Iterator[tuple[str, str]]:
    """Yield the name of each play of a host, with why it has to run there, or with an empty text.

    Ends at the first difference: what later plays have to do may depend on that change.
    found: the optional components on the host.
    """
    results: dict[str, Any] = {}
    for play in site_tasks.selecting_plays():
        if site_tasks.kind_of(play) not in task.variable("cluster_kinds"):
            continue
        try:
            tasks, other = _component_tasks(site_tasks.PlayReader(play, task, results, UNCHANGED))
            difference = next(filter(None, (_difference(comparer, reached, found) for reached in tasks)), "")
        except AnsibleConnectionFailure, HostError:
            raise
        except (AnsibleError, PlainkubeError) as error:
            # The play's own task reports it, after the plays before it have done their work.
            other, difference = f"it cannot be compared: {error}", ""
        yield play["name"], other or difference
        if difference:
            return


def _component_tasks(reader: site_tasks.PlayReader) -> tuple[list[site_tasks.Reached], str]:
    """Return a play's tasks if all of them run components. Otherwise return none, and what else it runs."""
    tasks = []
    for reached in reader.reached():
        if reached.module != COMPONENT:
            return [], f"it runs {reached.module or 'other tasks'}"
        tasks.append(reached)
    return tasks, ""


def _difference(comparer: Comparer, task: site_tasks.Reached, found: host_states.Found) -> str:
    """Return what a task of the module component would change, or an empty text."""
    # The others only say how a change is made.
    given = {key: value for key, value in task.arguments.items() if key in ("name", "state", "only")}
    arguments = validated(task.renderer.template(given), ARGUMENTS)
    wanted = [name for name in arguments["name"] if is_wanted(task.renderer, name, arguments["state"])]
    for name in arguments["name"]:
        if name not in wanted and host_states.when_off(task.renderer, name, found) == LEAVING:
            return f"{name} was turned off"
    if not wanted:
        return ""
    for part in comparer.compare_all(wanted, task.renderer, arguments["only"]):
        if part.change.changed or part.change.pending:
            return f"a difference in {' or '.join(part.names)}"
    return ""
