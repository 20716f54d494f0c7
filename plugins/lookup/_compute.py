# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _compute: calls a function of the filter _compute that has no input, or needs the task's variables."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _compute
short_description: "[INTERNAL] Call a function of the collection"
version_added: 2.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. A function whose first parameter is called C(scope) gets the task's variables and files there.
options:
  _terms:
    description: A key of C(FUNCTIONS) in the filter C(_compute), and the arguments.
    required: true
"""

EXAMPLES = r"""
- name: Show the ports of all components
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._compute', 'ports') }}"
"""

RETURN = r"""
_raw:
  description: What the function returns.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from inspect import signature
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..filter._compute import function_named
from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._lookups.scope import Scope


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[Any], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the function's value as the only item, so that `lookup` returns it as it is."""
        name, *arguments = terms
        function = function_named(name)
        scope = [Scope(self, variables or {})] if "scope" in signature(function).parameters else []
        try:
            return [function(*scope, *arguments, **kwargs)]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from None
