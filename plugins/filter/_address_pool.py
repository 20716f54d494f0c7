# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _address_pool."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.load_balancer import pool

DOCUMENTATION = r"""
name: _address_pool
short_description: "[INTERNAL] The addresses in a list of addresses, ranges and networks"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Expands C(plainkube_load_balancer_addresses).
options:
  _input:
    description: IPv4 addresses, ranges and networks.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show eight addresses
  ansible.builtin.debug:
    msg: "{{ ['192.0.2.8/29'] | plainkube.cluster._address_pool }}"
"""

RETURN = r"""
_value:
  description: The addresses.
  type: list
  elements: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"_address_pool": pool}
