# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter listeners: returns the ports that must be free on a host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._components.host_ports import listeners

DOCUMENTATION = r"""
name: listeners
short_description: "[INTERNAL] Ports that must be free on a host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the ports on which the cluster's programs listen on a host, for M(plainkube.cluster.preflight_facts).
positional: host
options:
  _input:
    description: The settings that determine the ports, C(cluster_traffic).
    type: dict
    required: true
  host:
    description: Name of the host.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the ports
  ansible.builtin.debug:
    msg: "{{ cluster_traffic | plainkube.cluster.listeners(inventory_hostname) }}"
"""

RETURN = r"""
_value:
  description: C(port), C(address) and C(process) of each port.
  type: list
  elements: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"listeners": listeners}
