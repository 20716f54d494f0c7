# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The inputs of roles, as their argument specifications declare them. See "Inputs" in docs/design.md."""

from __future__ import annotations

import re
from functools import cache
from typing import Any

from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._components.records import ROLES, role_names
from .answers import role_of

# Ansible's tools refuse keys of our own, and Ansible would render a template. So these lines are comments to them.
MARKER = re.compile(r"(?m)^( *)# \+")


def declarations(role: str) -> str:
    """Return the text of a role's argument specification, with its markers as ordinary keys."""
    return MARKER.sub(r"\1", (ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8"))


@cache
def specification_of(role: str) -> dict[str, Any]:
    """Return the inputs of a role, which must not be changed. Each also has the syntax and marks of the whole role."""
    entry = load_yaml(declarations(role))["argument_specs"]["main"]
    return {
        name: {"syntax": entry.get("syntax", {}), **one, "marks": [*entry.get("marks", ()), *one.get("marks", ())]}
        for name, one in entry["options"].items()
    }


def option_of(name: str) -> dict[str, Any] | None:
    """Return the specification of an input, or None if there is no such input. Only reads that of its role."""
    role = role_of(name, role_names())
    return specification_of(role).get(name) if role else None
