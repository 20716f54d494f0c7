# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _ports: returns the fixed ports of all components."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _ports
short_description: "[INTERNAL] The fixed ports of all components"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the ports that have a name in the components' records (C(component.yml) in roles).
  - Templates and health checks read them from the variable C(cluster_ports).
options: {}
"""

EXAMPLES = r"""
- name: Show the port on which etcd members connect to each other
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._ports').etcd.peer }}"
"""

RETURN = r"""
_raw:
  description: A single mapping of components to their ports by name.
  type: list
  elements: dict
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils._components.records import ports


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the ports of all components."""
        return [ports()]
