# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _old_variable: returns a value that earlier releases derived in a variable of its own."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _old_variable
short_description: "[INTERNAL] The value of a derived variable of an earlier release"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Computes the value as C(plugins/data/renamed.yml) says, and warns about the old name.
options:
  _terms:
    description: Names of the variables.
    required: true
"""

EXAMPLES = r"""
- name: Show the hosts by their role
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._old_variable', 'cluster_topology') }}"
"""

RETURN = r"""
_raw:
  description: The values.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..module_utils._old_names.notice import notice
from ..module_utils._old_names.variables import TABLE


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the value of each variable."""
        table = self._loader.load_from_file(str(TABLE), trusted_as_template=True)
        return [self._value(name, table) for name in terms]

    def _value(self, name: str, table: Mapping[str, Any]) -> Any:
        if name in table["derived"]:
            Display().warning(notice(name, table["derived"][name]))
            return self._templar.evaluate_expression(table["derived"][name])
        Display().warning(notice(name, table["converted"][name]["successor"]))
        return self._templar.template(table["converted"][name]["value"])
