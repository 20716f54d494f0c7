# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a safeguard would cut if it went on now, and how the files of _safeguards look for that."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ...module_utils._kubernetes.api import Api, ApiError
from .task import Task

ROLES = Path(__file__).parents[3] / "roles"


@dataclass(frozen=True)
class Cut:
    """Something in use that a safeguard would end.

    keep: the inputs that keep it, with their whole values. host: whose variables get them, or empty for all hosts.
    """

    what: str
    keep: Mapping[str, Any]
    host: str = ""


@dataclass
class Cluster:
    """The cluster before the run changes it. api: None if there is none yet, or if it does not answer."""

    task: Task
    api: Api | None
    _lists: dict[str, list[Any]] = field(default_factory=dict)

    @cached_property
    def hosts(self) -> dict[str, Any]:
        """What preflight has found on each host that has answered."""
        return {host: result["facts"] for host, result in self.task.registered("__preflight_facts").items()}

    def objects(self, path: str) -> list[Any]:
        """Return the objects of a collection, none if the API lacks their kind. Raises ApiError."""
        if self.api and path not in self._lists:
            try:
                self._lists[path] = list(self.api.list(path))
            except ApiError as error:
                if error.status != 404:
                    raise
        return self._lists.get(path, [])

    def setting(self, role: str, name: str, host: str = "") -> Any:
        """Return an input of a role, for a host or for that of the task."""
        variables = self.task.variables["hostvars"][host] if host else self.task.variables
        if name in variables:
            return self.task.templar.template(variables[name])
        defaults = self.task.loader.load_from_file(str(ROLES / role / "defaults/main.yml"), trusted_as_template=True)
        return self.task.templar.template(defaults[name])


def lines(cuts: Iterable[Cut]) -> list[str]:
    """Return the lines for the inventory that keep all these things, each after the place where it belongs."""
    by_host: dict[str, dict[str, Any]] = {}
    for cut in cuts:
        by_host[cut.host] = _merged(by_host.get(cut.host, {}), cut.keep)
    return [
        f"For {host or 'all hosts'}, set {name}: {json.dumps(value, ensure_ascii=False)}"
        for host, inputs in sorted(by_host.items())
        for name, value in inputs.items()
    ]


def _merged(first: Any, second: Any) -> Any:
    match first, second:
        case {}, {}:
            return {**first, **{key: _merged(first.get(key), value) for key, value in second.items()}}
        case [*_], [*_]:
            return [*first, *(item for item in second if item not in first)]
    return second
