# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validating the arguments of action plugins, with variables of the contract as defaults."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.errors import PlainkubeError


def validated(arguments: Mapping[str, Any], specification: dict[str, Any], **rules: Any) -> dict[str, Any]:
    """Return arguments with their types and defaults. Raises PlainkubeError with all faults at once.

    rules: further rules of Ansible's ArgumentSpecValidator, such as required_together.
    """
    # Ansible tags strings with their origin, which YAML and cryptography do not accept, and which takes long to copy.
    plain = json.loads(json.dumps(dict(arguments), default=str))
    result = ArgumentSpecValidator(specification, **rules).validate(plain)
    if result.error_messages:
        raise PlainkubeError("; ".join(result.error_messages))
    found: dict[str, Any] = result.validated_parameters
    return found


def argument_or_variable(
    value: str | None, variable: str, option: str, templar: Any, task_vars: Mapping[str, Any]
) -> str:
    """Return an argument, or the variable that is its default. Raises PlainkubeError if neither is set."""
    if value:
        return value
    if variable not in task_vars:
        raise PlainkubeError(
            f"{option} is not set, and neither is its default, the variable {variable}: set one of them"
        )
    return str(templar.template(task_vars[variable]))
