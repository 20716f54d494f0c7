# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the definitions of checks from the components' records, an argument or the variable cluster_checks."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils._checks.checks import CheckError, pick, require_valid
from .._run.rendering import Renderer
from . import records

VARIABLE = "cluster_checks"


def named_definitions(
    argument: dict[str, Any] | None, names: list[str], templar: Any, task_vars: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the rendered definitions of the named checks. Raises CheckError.

    The argument, or else the variable, adds to the checks of the records and overrides them. Other definitions are not
    rendered: they may use variables that are not defined.
    """
    if not names:
        return {}
    definitions = argument
    if definitions is None:
        definitions = task_vars.get(VARIABLE, {})
        if isinstance(definitions, str):
            definitions = templar.template(definitions)
        if not isinstance(definitions, Mapping):
            raise CheckError(f"{VARIABLE} is of type {type(definitions).__name__}, not a dict of definitions by name")
    available = records.checks(Renderer(templar, task_vars))
    available.update({name: (definition, templar) for name, definition in definitions.items()})
    picked = {name: known.template(definition) for name, (definition, known) in pick(available, names).items()}
    require_valid(picked)
    return picked
