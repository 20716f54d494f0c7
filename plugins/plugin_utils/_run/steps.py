# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the function of a step by its name, and deriving the specification of its arguments."""

from __future__ import annotations

import builtins
import types
import typing
from collections import abc
from collections.abc import Callable
from importlib import import_module
from inspect import signature
from typing import Annotated, Any, TypeAliasType, get_args, get_origin

from ...module_utils._base.errors import PlainkubeError

PACKAGE = "ansible_collections.plainkube.cluster.plugins.plugin_utils._steps"
type Result = dict[str, Any]
# The pairs in Annotated are entries of the argument spec.
# A path on the controller, in which ~ and environment variables are expanded.
type PathName = Annotated[str, ("type", "path")]
# The name of the variable in which hosts have registered a result.
type Registered = Annotated[str, ("type", "str")]
TYPES = {str: "str", int: "int", float: "float", bool: "bool", dict: "dict"}


def function_named(name: str) -> Callable[..., Result]:
    """Return the step `file.function`, and import only its file. `file` means `file.run`. Raises PlainkubeError."""
    file, _dot, function = name.partition(".")
    try:
        found: Callable[..., Result] | None = getattr(import_module(f"{PACKAGE}.{file}"), function or "run", None)
    except ModuleNotFoundError as error:
        if error.name != f"{PACKAGE}.{file}":
            raise
        found = None
    if found is None or getattr(found, "__annotations__", {}).get("task") != "Task" or function.startswith("_"):
        raise PlainkubeError(f"There is no step {name!r}. Set `do` to a function in plugins/plugin_utils/_steps.")
    return found


def specification(function: Callable[..., Result]) -> dict[str, Any]:
    """Return Ansible's argument spec for the parameters that follow the task."""
    found = {}
    for name, parameter in list(signature(function, eval_str=True).parameters.items())[1:]:
        found[name], default = _option(parameter.annotation), parameter.default
        if default is parameter.empty:
            found[name]["required"] = True
        elif default is not None:
            found[name]["default"] = list(default) if isinstance(default, tuple) else default
    return found


def _option(annotation: Any) -> dict[str, Any]:
    if isinstance(annotation, TypeAliasType):
        return _option(annotation.__value__)
    match get_origin(annotation), get_args(annotation):
        case typing.Annotated, (inner, *entries):
            return {**_option(inner), **dict(entries)}
        case typing.Union, (inner, types.NoneType):
            return _option(inner)
        case typing.Literal, choices:
            return {"type": "str", "choices": list(choices)}
        case builtins.list | abc.Sequence, (element,):
            return {"type": "list", "elements": _option(element)["type"]}
    return {"type": TYPES[get_origin(annotation) or annotation]}
