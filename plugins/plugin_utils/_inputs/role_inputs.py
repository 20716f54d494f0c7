# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the inputs of all roles in their argument specifications."""

from __future__ import annotations

from typing import Any

from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._components.records import ROLES, role_names
from ...module_utils._old_names.variables import new_name
from .answers import role_of


class RoleInputs:
    """Finds inputs by name. Reads specifications only when they are needed."""

    def __init__(self) -> None:
        self.roles = role_names()
        self.specifications: dict[str, dict[str, Any]] = {}

    def option(self, name: str) -> dict[str, Any] | None:
        """Return the specification of an input, or None if there is no such input."""
        name = new_name(name)
        role = role_of(name, self.roles)
        if role is None:
            return None
        if role not in self.specifications:
            text = (ROLES / role / "meta" / "argument_specs.yml").read_text(encoding="utf-8")
            self.specifications[role] = load_yaml(text)["argument_specs"]["main"]["options"]
        return self.specifications[role].get(name)
