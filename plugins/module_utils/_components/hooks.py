# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The functions that records name under `validators` and `preflight`. Runs only on the controller."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from importlib import import_module
from inspect import signature
from typing import Any

from .records import records

# A record names a function by its dotted path in the collection.
COLLECTION = "ansible_collections.plainkube.cluster"


def function_at(path: str) -> Callable[..., Any]:
    """Import and return the function that a record names."""
    module, _dot, name = path.rpartition(".")
    found: Callable[..., Any] = getattr(import_module(f"{COLLECTION}.{module}"), name)
    return found


def functions(key: str, hook: str) -> list[Callable[..., Any]]:
    """Return the functions of all records for one hook, whether their components are turned on or not."""
    return [function_at(record[key][hook]) for record in records().values() if hook in record.get(key, {})]


def call(function: Callable[..., Any], **offered: Any) -> Any:
    """Call a function with those of the offered arguments that it has parameters for."""
    return function(**{name: offered[name] for name in signature(function).parameters})


def findings(hook: str, **offered: Any) -> Iterator[Any]:
    """Yield what the validators of this kind find."""
    for function in functions("validators", hook):
        yield from call(function, **offered)
