# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rendering many values with the variables of one task, and each of those variables only once.

The collection's own templates go through own_templates.py. Ansible renders those of users, decrypts vault values, and
runs other people's lookups. It also gets whatever fails here, so it alone decides what is an error, and explains it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from functools import partial
from typing import Any

from ansible.plugins.loader import lookup_loader
from ansible.template import is_trusted_as_template, trust_as_template

from ...module_utils._base.errors import PlainkubeError
from . import own_templates

# The variables that all roles have from the role cluster.
COMMON = ("cluster_", "__cluster_")
# Registered results have no templates. These grow with the cluster, so nothing goes through them.
RESULTS = ("cluster_facts", "cluster_preflight", "__preflight_facts")
ONLY_IN_ANSIBLE = ("hostvars", "now", "omit", "vars")
LOOKUP_FUNCTIONS = ("lookup", "q", "query")
COMPUTE, STATE_FILE = "plainkube.cluster._compute", "plainkube.cluster.state_file"
# Functions of the lookup _compute that every host uses, and that only need variables.
OWN_LOOKUPS = ("has_restarted", "keys", "lasting_units", "ports", "record_entries", "rendered", "with_ports")
CALL_LOOKUP = trust_as_template("lookup(*__terms, **__options)")
SCALARS = (str, int, float, type(None))


class Rendered(dict[str, Any]):
    """A task's variables, rendered when they are read, so that unused secrets are never looked up."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        super().__init__()
        self.templar, self.variables = templar, variables

    def get(self, name: str, default: Any = None) -> Any:
        """Return a variable. That of dict would only know those that were read before."""
        return self[name] if name in self.variables else default

    def __missing__(self, name: str) -> Any:
        if name not in self.variables:
            raise PlainkubeError(f"{name} is not defined. Import the role plainkube.cluster.cluster first.")
        return self.setdefault(name, self.templar.template(self.variables[name]))


class Renderer:
    """Renders as a templar with these variables does, but keeps the rendered variables in a copy of them."""

    def __init__(self, templar: Any, variables: Mapping[str, Any], task: Renderer | None = None) -> None:
        self.variables = dict(variables)
        self._templar = templar.copy_with_new_env(available_variables=self.variables)
        self._task = task
        self._rendering: set[str] = set()
        # For each variable, what it was given as, and its value.
        self._values: dict[str, tuple[Any, Any]] = {}
        # Lists and mappings that are known to be plain data, by their ID.
        self._plain: dict[int, Any] = task._plain if task else {}

    def of_role(self, defaults: Mapping[str, Any], derived: Mapping[str, Any]) -> Renderer:
        """Return a renderer that also has the variables of a role. It shares the common ones with this one."""
        return Renderer(self._templar, {**defaults, **self.variables, **derived}, self)

    def variable(self, name: str, default: Any = None) -> Any:
        """Return the value of a variable. Raises AnsibleError."""
        with contextlib.suppress(Exception):
            return _copied(self._variable(name) if name in self.variables else self._value(default), {})
        return self._templar.template(self.variables.get(name, default))

    def template(self, value: Any) -> Any:
        """Return a value with all its templates rendered. Raises AnsibleError."""
        with contextlib.suppress(Exception):
            return _copied(self._value(value), {})
        return self._templar.template(value)

    def holds(self, condition: Any) -> bool:
        """Return whether the condition of one of the collection's tasks is true. Raises AnsibleError."""
        with contextlib.suppress(Exception):
            if isinstance(result := self._own(f"{{{{ {condition} }}}}"), bool):
                return result
        return bool(self._templar.evaluate_conditional(condition))

    def file(self, text: str, search_path: tuple[str, ...], *, is_own: bool = False) -> Any:
        """Return the rendered text of a template file. Raises AnsibleError."""
        if is_own:
            with contextlib.suppress(Exception):
                return self._own(text)
        return self._templar.copy_with_new_env(searchpath=list(search_path)).template(text, escape_backslashes=False)

    def _own(self, text: str) -> Any:
        return _copied(own_templates.render(text, _Names(self)), self._plain)

    def _value(self, value: Any) -> Any:
        """Return a value as plain data, which may share parts with other values."""
        if _is_template(value):
            if own_templates.is_own_value(value):
                with contextlib.suppress(Exception):
                    return self._own(value)
        elif isinstance(value, SCALARS) or id(value) in self._plain:
            return value
        elif isinstance(value, dict):
            return {key: self._value(item) for key, item in value.items()}
        elif isinstance(value, list):
            return [self._value(item) for item in value]
        return _copied(self._templar.template(value), {})

    def _variable(self, name: str) -> Any:
        given = self.variables[name]
        if name in self._values and self._values[name][0] is given:
            return self._values[name][1]
        if name in self._rendering:
            raise RecursionError(name)
        if name in RESULTS and id(given) not in self._plain:
            self._note_plain(given, depth=2)
        self._rendering.add(name)
        try:
            is_common = self._task and name.startswith(COMMON) and name in self._task.variables
            value = self._task._variable(name) if self._task and is_common else self._value(given)
        finally:
            self._rendering.remove(name)
        self._note_plain(value, depth=0)
        if _is_template(given):
            # For users' templates and for lookups.
            self.variables[name] = value
        self._values[name] = self.variables[name], value
        return value

    def _note_plain(self, value: Any, depth: int) -> None:
        if isinstance(value, dict | list):
            self._plain[id(value)] = value
        if depth and isinstance(value, dict):
            for item in value.values():
                self._note_plain(item, depth - 1)

    def _lookup(self, name: str, *terms: Any, wantlist: bool = False, **options: Any) -> Any:
        given, options = _copied([terms, options], self._plain)
        if name == "vars" and len(given) == 1 and not (options or wantlist):
            return self._variable(given[0])
        if name == STATE_FILE or (name == COMPUTE and given[0] in OWN_LOOKUPS):
            # If it fails, the whole template goes to Ansible, which knows what to do with errors.
            plugin = lookup_loader.get(name, templar=self._templar)
            found = plugin.run(given, self.variables, **{key: options[key] for key in options if key != "errors"})
            if wantlist or len(found) == 1:
                return _copied(found if wantlist else found[0], self._plain)
        call = {"__terms": [name, *given], "__options": {**options, "wantlist": wantlist}}
        return _copied(self._templar.evaluate_expression(CALL_LOOKUP, local_variables=call), {})


class _Names:
    """What one of our templates can name. A variable is rendered when Jinja asks for it."""

    def __init__(self, renderer: Renderer) -> None:
        self._renderer, self._globals = renderer, own_templates.environment().globals

    def __contains__(self, name: str) -> bool:
        if name in ONLY_IN_ANSIBLE:
            raise NotImplementedError(name)
        return name in self._renderer.variables or name in self._globals or name in LOOKUP_FUNCTIONS

    def __getitem__(self, name: str) -> Any:
        if name in self._renderer.variables:
            return self._renderer._variable(name)
        return self._globals.get(name) or partial(self._renderer._lookup, wantlist=name != "lookup")


def _copied(value: Any, shared: Mapping[int, Any]) -> Any:
    """Return a copy of plain data, except for the shared parts. Raises TypeError for others, such as undefined ones."""
    if isinstance(value, SCALARS) or id(value) in shared:
        return value
    if isinstance(value, dict):
        return {key: _copied(item, shared) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_copied(item, shared) for item in value]
    raise TypeError(type(value).__name__)


def _is_template(value: Any) -> bool:
    return isinstance(value, str) and ("{" in value or value.startswith("#jinja2:")) and is_trusted_as_template(value)
