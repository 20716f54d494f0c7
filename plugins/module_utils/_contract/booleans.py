# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Booleans, which INI files and -e name=value give as text. Templates read them with Ansible's filter bool."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

TRUE = frozenset({"true", "yes", "on"})
FALSE = frozenset({"false", "no", "off"})


def is_true(value: Any) -> bool:
    """Return whether a boolean input is turned on."""
    return str(value).lower() in {*TRUE, "1"}


def with_booleans(values: Mapping[str, Any], specification: Mapping[str, Any]) -> dict[str, Any]:
    """Return inputs with a boolean in place of each text that stands for one."""
    booleans = [name for name in values if specification.get(name, {}).get("type") == "bool"]
    return {**values, **{name: is_true(values[name]) for name in booleans if str(values[name]).lower() in TRUE | FALSE}}
