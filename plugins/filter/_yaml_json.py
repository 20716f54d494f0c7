# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _yaml_json: jSON as a value in YAML."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text.yaml_text import from_json

DOCUMENTATION = r"""
name: _yaml_json
short_description: "[INTERNAL] JSON as a value in YAML"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - YAML reads all of JSON, except the way in which it writes characters beyond U+FFFF, such as emoji.
options:
  _input:
    description: The result of C(to_json).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      headers: {{ {'X-Team': 'shop'} | to_json | plainkube.cluster._yaml_json }}
"""

RETURN = r"""
_value:
  description: The YAML.
  type: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_yaml_json": from_json}
