# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _rendered: returns variables that consist of many templates, faster than naming them does."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _rendered
short_description: "[INTERNAL] The values of large variables"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Returns the same as P(ansible.builtin.vars#lookup), but renders the variables that many parts of a value
    share only once.
options:
  _terms:
    description: The names of the variables.
    required: true
"""

EXAMPLES = r"""
- name: Show what determines the open ports of a host
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._rendered', 'cluster_traffic') }}"
"""

RETURN = r"""
_raw:
  description: The values of the variables.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._run.rendering import Renderer


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the values of the named variables."""
        renderer = Renderer(self._templar, variables or {})
        if unknown := [name for name in terms if name not in renderer.variables]:
            raise AnsibleLookupError(f"{', '.join(unknown)} is not defined")
        return [renderer.variable(name) for name in terms]
