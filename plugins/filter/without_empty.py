# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter without_empty: removes the entries of a mapping that have no value."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text.yaml_text import without_empty

DOCUMENTATION = r"""
name: without_empty
short_description: "[INTERNAL] A mapping without its empty entries"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - With this filter, an inventory can remove a default from a mapping by setting it to an empty value.
options:
  _input:
    description: The mapping.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Remove empty entries
  ansible.builtin.debug:
    msg: "{{ {'vm.swappiness': '', 'vm.overcommit_memory': 0} | plainkube.cluster.without_empty }}"
"""

RETURN = r"""
_value:
  description: The mapping without entries whose value is null or an empty string. Zero and false stay.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"without_empty": without_empty}
