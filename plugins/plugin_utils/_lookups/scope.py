# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a function gets from the lookup _compute if its first parameter is called scope."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from .._run.rendering import Renderer


class Scope:
    """The variables and files that the calling template can reach."""

    def __init__(self, lookup: Any, variables: Mapping[str, Any]) -> None:
        self.variables, self.templar, self.loader = variables, lookup._templar, lookup._loader
        self.find_file = lookup.find_file_in_search_path
        self.check_mode = bool(variables.get("ansible_check_mode"))

    @cached_property
    def task(self) -> Renderer:
        """Renders each variable once."""
        return Renderer(self.templar, self.variables)

    def text(self, name: str) -> str:
        """Return one variable, without the cost of a renderer. Raises PlainkubeError if it is not set."""
        if name not in self.variables:
            raise PlainkubeError(f"{name} is not defined. Import the role plainkube.cluster.cluster first.")
        return str(self.templar.template(self.variables[name]))
