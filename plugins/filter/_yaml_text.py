# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _yaml_text: returns a name as YAML that is read as text."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text.yaml_text import scalar

DOCUMENTATION = r"""
name: _yaml_text
short_description: "[INTERNAL] A name as YAML that is read as text"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Quotes names such as V(102), V(true) and V(1e3), which Go or Python would read as a number or a boolean.
  - Other names stay as they are. Only for the templates of this collection.
options:
  _input:
    description: The name.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show a host's name as YAML
  ansible.builtin.debug:
    msg: "name: {{ inventory_hostname | plainkube.cluster._yaml_text }}"
"""

RETURN = r"""
_value:
  description: The name, in double quotes if it needs them.
  type: str
"""


def yaml_text(name: Any) -> str:
    return scalar(str(name))


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_yaml_text": yaml_text}
