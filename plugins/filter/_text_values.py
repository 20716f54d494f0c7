# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _text_values: a mapping whose values are all text."""

from __future__ import annotations

from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.yaml_text import text_values

DOCUMENTATION = r"""
name: _text_values
short_description: "[INTERNAL] A mapping whose values are all text"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - The kubelet refuses a number where it expects text, such as the value of a taint or the reserved CPUs.
options:
  _input:
    description: The mapping.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      {{ {'cpu': 1} | plainkube.cluster._text_values }}
"""

RETURN = r"""
_value:
  description: The mapping with its numbers as text.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_text_values": text_values}
