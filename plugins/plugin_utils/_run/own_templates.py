# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The templates that the collection ships, in a Jinja environment that compiles each of them once for a run.

Ansible compiles a template again for each use: https://github.com/ansible/ansible/issues/86881. This environment has
Ansible's settings, filters and tests, but no sandbox, so it never gets a user's template. Workers share compiled code
in the run's temporary directory, and never a value.
"""

from __future__ import annotations

import functools
import hashlib
import marshal
from collections.abc import Callable, ItemsView, Iterable, Iterator, KeysView, Mapping, ValuesView
from pathlib import Path
from typing import Any

import jinja2
from ansible import constants as C
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import filter_loader, test_loader
from jinja2.nativetypes import NativeEnvironment

from ...module_utils._components.records import ROLES
from .shared_files import made_once

# Jinja has filters with these names too, but they give other results.
REPLACED_BY_ANSIBLE = ("groupby", "random", "unique")
ACCEPT_UNDEFINED = ("d", "default", "defined", "undefined")

_shipped: set[str] = set()


def is_own_file(path: str | Path) -> bool:
    """Return whether a file belongs to one of the collection's roles or playbooks."""
    resolved = Path(path).resolve()
    return any(resolved.is_relative_to(ROLES.parent / directory) for directory in ("roles", "playbooks"))


def is_own_value(text: str) -> bool:
    """Return whether a template is a value in one of the collection's YAML files that were loaded so far."""
    return text in _shipped


@functools.cache
def loaded(path: Path) -> Any:
    """Return the content of a YAML file, or None if there is none. All callers share it, and must not change it."""
    content = DataLoader().load_from_file(str(path), unsafe=True, trusted_as_template=True) if path.exists() else None
    if is_own_file(path):
        # In a value, unlike in a file, Ansible gives a backslash another meaning than Jinja does.
        _shipped.update(text for text in templates_in(content) if "\\" not in text)
    return content


def templates_in(value: Any) -> Iterator[str]:
    """Yield the templates in a structure."""
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from templates_in(item)
    elif isinstance(value, str) and ("{{" in value or "{%" in value):
        yield value


class _Undefined(jinja2.ChainableUndefined, jinja2.StrictUndefined):
    """Allows a.b.c | default() without a, as Ansible does. Every other use fails."""

    __slots__ = ()
    __repr__ = jinja2.StrictUndefined.__str__


class _Plugins(dict[str, Any]):
    """Filters or tests, which are loaded when a template first names them."""

    def __init__(self, builtin: Mapping[str, Any], loader: Any) -> None:
        super().__init__()
        self._builtin, self._loader = builtin, loader

    def get(self, name: str, _default: Any = None) -> Any:
        return self[name]

    def __missing__(self, name: str) -> Any:
        is_builtin = name in self._builtin and name not in REPLACED_BY_ANSIBLE
        function = self._builtin[name] if is_builtin else self._loader.get(name).j2_function
        return self.setdefault(name, function if name in ACCEPT_UNDEFINED else _as_in_ansible(function))


def _as_in_ansible(function: Callable[..., Any]) -> Callable[..., Any]:
    """Return a filter or test that refuses undefined arguments, and returns lists instead of iterators."""

    @functools.wraps(function)
    def call(*arguments: Any, **options: Any) -> Any:
        if any(isinstance(given, jinja2.Undefined) for given in (*arguments, *options.values())):
            raise jinja2.UndefinedError
        result = function(*arguments, **options)
        return list(result) if isinstance(result, Iterator | ItemsView | KeysView | ValuesView) else result

    return call


class _Environment(NativeEnvironment):
    @staticmethod
    def concat(parts: Iterable[Any]) -> Any:
        """Join the parts of the output. A single one keeps its type, and text is never parsed."""
        found = [part for part in parts if part is not None]
        return "".join(map(str, found)) if len(found) > 1 else next(iter(found), None)


@functools.cache
def environment() -> jinja2.Environment:
    """Return the environment."""
    made = _Environment(
        trim_blocks=True,
        undefined=_Undefined,
        # Both keep Jinja from evaluating constant expressions while it compiles, which would turn them into text.
        optimized=False,
        finalize=jinja2.pass_context(lambda _context, value: value),
    )
    made.filters, made.tests = _Plugins(made.filters, filter_loader), _Plugins(made.tests, test_loader)
    return made


def render(text: str, names: Any) -> Any:
    """Return the value of a template. names: a mapping of all its variables and functions."""
    template = _template(str(text))
    result = _Environment.concat(template.root_render_func(template.new_context(names, shared=True)))
    if isinstance(result, str) and (lost := _final_newlines(text) - _final_newlines(result)) > 0:
        return result + "\n" * lost
    return result


@functools.cache
def _template(text: str) -> jinja2.Template:
    place = Path(C.DEFAULT_LOCAL_TMP, f"template-{hashlib.sha256(text.encode()).hexdigest()}")
    code = marshal.loads(made_once(place, lambda: marshal.dumps(environment().compile(text))))
    return environment().template_class.from_code(environment(), code, environment().globals)


def _final_newlines(text: str) -> int:
    return len(text) - len(text.rstrip("\n"))
