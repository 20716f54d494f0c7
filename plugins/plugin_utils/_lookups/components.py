# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What follows from the records of a host's components."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._components.records import users
from .._components import host_states, records
from .._run.rendering import Renderer
from .scope import Scope


def entries(scope: Scope, *keys: str, family: str = "", component: str | None = None) -> list[Any]:
    """Return the entries under these keys in the records of the host's components, each once.

    certificates gives their paths. rights (the paths of templates) and users do not depend on the host. packages maps
    families of distributions to names, unless one family is asked for, and a component need not run on the host.
    """
    found = [entry for key in keys for entry in _entries(key, scope.task, family, component)]
    return [entry for number, entry in enumerate(found) if entry not in found[:number]]


def _entries(key: str, task: Renderer, family: str, component: str | None) -> list[Any]:
    if key == "users":
        return users()
    if key == "rights":
        return records.rights(task)
    if key == "packages":
        lists = records.packages(task, component)
        return records.of_family(lists, family) if family else lists
    if key == "certificates":
        found = records.of_host(task, key, "explained")
        return [path for record, known in found for path in records.certificate_paths(record, known)]
    return [entry for record, known in records.of_host(task, key) for entry in known.template(record[key])]


def with_ports(scope: Scope, found: Mapping[str, Any], removed: Collection[str]) -> Any:
    """Return the state of each optional component whose ports count on this host, which has those that were found."""
    return host_states.with_ports(scope.task, {name: own for name, own in found.items() if name not in removed})


def rendered(scope: Scope, name: str) -> Any:
    """Return a variable that consists of many templates, faster than naming it does."""
    if name not in scope.variables:
        raise PlainkubeError(f"{name} is not defined")
    return scope.task.variable(name)
