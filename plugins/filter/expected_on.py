# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter expected_on: returns the ports and units that a host should have."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._components.host_ports import expected_on

DOCUMENTATION = r"""
name: expected_on
short_description: "[INTERNAL] The ports and units that a host should have"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the expected ports and units of a host from the components' records, for M(plainkube.cluster.host_info).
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
- name: Inspect the host
  plainkube.cluster.host_info:
    name: "{{ inventory_hostname }}"
    address: "{{ plainkube_address }}"
    cluster: "{{ cluster_traffic }}"
    expected: "{{ cluster_traffic | plainkube.cluster.expected_on(inventory_hostname) }}"
"""

RETURN = r"""
_value:
  description: >-
    C(ports) with the clients of each, and C(units) with the purpose of each. C(idle) lists the units that need not run.
    C(tables), C(chains), C(interfaces), C(mounts), C(certificates) and C(listeners) are names or patterns, each with
    its component and purpose.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"expected_on": expected_on}
