# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The states of the components on one host, with the variables of a task."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils._components.records import object_sets, records
from ...module_utils._components.states import ABSENT, ASKED, KEPT, WANTED, Presence, optional, state_when_off
from .._run.rendering import Renderer
from .records import is_on

type Found = Mapping[str, Presence]


def is_wanted(task: Renderer, name: str) -> bool:
    """Return whether the inventory gives this host a component."""
    return records()[name]["hosts"] in task.variable("cluster_kinds", []) and is_on(task, name)


def when_off(task: Renderer, name: str, found: Found) -> str:
    """Return the state of a component that this host should not have."""
    return state_when_off(records()[name], found.get(name), name in _asked(task))


def of_optional(task: Renderer, found: Found) -> dict[str, str]:
    """Return the state of each optional component that this host has, or should have."""
    states = {name: WANTED if is_wanted(task, name) else when_off(task, name, found) for name in optional()}
    return {name: state for name, state in states.items() if state != ABSENT}


def with_ports(task: Renderer, found: Found) -> dict[str, str]:
    """Return the state of each component with a condition whose ports count: it is on, or this host still has it."""
    names = [
        name
        for name, record in records().items()
        if "when" in record and ("ports" in record or "listeners" in record.get("explained", {}))
    ]
    states = {name: WANTED if is_on(task, name) else when_off(task, name, found) for name in names}
    return {name: state for name, state in states.items() if state != ABSENT}


def of_object_set(task: Renderer, object_set: str) -> list[str] | None:
    """Return the components of a set of API objects that are turned on, or None if the set is kept as it is."""
    names = object_sets()[object_set]
    on = [name for name in names if is_on(task, name)]
    # If the API has nothing of it, there is nothing to do either.
    assumed: Found = {name: {"files": [], "runs": True} for name in names}
    return None if any(when_off(task, name, assumed) == KEPT for name in names if name not in on) else on


def _asked(task: Renderer) -> list[str]:
    given = task.variable(ASKED, [])
    return given.split(",") if isinstance(given, str) else list(given)
