# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which tasks a host would run in a play of site.yml, according to the task files and their conditions.

Only imports, includes and conditions are followed. Whatever else a task says makes it one that Ansible has to run.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._components.records import ROLES
from .._run.own_templates import loaded
from .._run.rendering import Renderer
from .site_roles import KIND, SITE

type Task = Mapping[str, Any]
SELECTING_LOOKUP = "plainkube.cluster._with_work"
IMPORT_ROLE = "ansible.builtin.import_role"
OF_ROLE = (IMPORT_ROLE, "ansible.builtin.include_role")
OF_FILE = ("ansible.builtin.import_tasks", "ansible.builtin.include_tasks")
# They change neither where a task runs nor what it does.
PLAIN_KEYWORDS = {"name", "when", "vars", "register", "run_once"}
# The task that asks already has the variables of this role.
COMMON_ROLE = "cluster"


class Reached(NamedTuple):
    """A task whose conditions are true. module: empty if the task has more than plain keywords."""

    module: str
    arguments: Any
    renderer: Renderer


class _Scope(NamedTuple):
    """The roles around a task, outermost first, and the variables that tasks have set for it."""

    roles: tuple[Path, ...] = ()
    given: Mapping[str, Any] = {}


def selecting_plays() -> list[Task]:
    """Return the plays of site.yml that only run on the hosts on which they have something to change."""
    plays = [play for play in loaded(SITE) if SELECTING_LOOKUP in play.get("hosts", "")]
    return [play for play in plays if "checks=true" not in play["hosts"]]


def kind_of(play: Task) -> str:
    """Return the kind of hosts that a play is for."""
    return str(KIND.findall(play["hosts"])[0])


def preload() -> None:
    """Read the files of the roles in those plays."""
    for play in selecting_plays():
        for role in _imported(play["tasks"]):
            for part in ("defaults", "vars"):
                loaded(role / part / "main.yml")


class PlayReader:
    """One play, for one host."""

    def __init__(self, play: Task, task: Renderer, results: dict[str, Any], assumed: Mapping[str, Any]) -> None:
        """results: what earlier tasks have registered, to which this play adds; assumed: what each task registers."""
        self._play, self._task, self._results, self._assumed = play, task, results, assumed
        self._public = tuple(_imported(play["tasks"]))

    def reached(self) -> Iterator[Reached]:
        """Yield the tasks that the host would run, in order. Raises AnsibleError and PlainkubeError."""
        for found in self._walk(self._play["tasks"], _Scope(given=self._play.get("vars", {}))):
            if (found.module, found.arguments) == ("ansible.builtin.meta", "end_play"):
                return
            yield found

    def _walk(self, tasks: Sequence[Task], outer: _Scope) -> Iterator[Reached]:
        shared = self._renderer(outer) if tasks else self._task
        for task in tasks:
            scope = outer._replace(given={**outer.given, **task.get("vars", {})})
            renderer = self._renderer(scope) if "vars" in task else shared
            renderer.variables.update(self._results)
            conditions = task.get("when", [])
            if not all(map(renderer.holds, conditions if isinstance(conditions, list) else [conditions])):
                continue
            keys = task.keys() - PLAIN_KEYWORDS
            module = keys.pop() if len(keys) == 1 else ""
            if module in OF_ROLE:
                role, file = _role_and_file(task[module])
                yield from self._walk(_tasks_in(file), scope._replace(roles=(*scope.roles, role)))
            elif module in OF_FILE:
                yield from self._walk(_tasks_in(scope.roles[-1] / "tasks" / renderer.template(task[module])), scope)
            else:
                yield Reached(module, task.get(module), renderer)
                if "register" in task:
                    self._results[task["register"]] = dict(self._assumed)

    def _renderer(self, scope: _Scope) -> Renderer:
        """Return a renderer with the variables that Ansible gives a task."""
        roles = [role for role in (*self._public, *scope.roles) if role.name != COMMON_ROLE]
        derived = {**_variables(roles, "vars"), **scope.given}
        # Which one wins depends on where the other was set, and a task cannot see that.
        if both := derived.keys() & self._task.variables.keys():
            raise PlainkubeError(f"{', '.join(sorted(both))} is also set outside its role")
        if scope.roles:
            directories = [*reversed(scope.roles), scope.roles[-1] / "tasks"]
            search_path = [*map(str, directories), *self._task.variables.get("ansible_search_path", [])]
            derived |= {"role_path": search_path[0], "ansible_search_path": search_path}
        return self._task.of_role(_variables(roles, "defaults"), derived)


def _imported(tasks: Sequence[Task]) -> Iterator[Path]:
    """Yield the roles that tasks import. A whole play has their variables."""
    for task in tasks:
        if IMPORT_ROLE in task:
            role, file = _role_and_file(task[IMPORT_ROLE])
            yield role
            yield from _imported(_tasks_in(file))


def _role_and_file(arguments: Mapping[str, str]) -> tuple[Path, Path]:
    role = ROLES / arguments["name"].rpartition(".")[2]
    return role, role / "tasks" / f"{arguments.get('tasks_from', 'main')}.yml"


def _variables(roles: Sequence[Path], part: str) -> dict[str, Any]:
    return {name: value for role in roles for name, value in (loaded(role / part / "main.yml") or {}).items()}


def _tasks_in(file: Path) -> list[Task]:
    tasks = loaded(file)
    if not isinstance(tasks, list):
        raise PlainkubeError(f"{file} is no list of tasks")
    return tasks
