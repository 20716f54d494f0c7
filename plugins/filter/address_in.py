# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter address_in, an old name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.addresses import address_in
from ..plugin_utils._inputs.old_names import old_filter

DOCUMENTATION = r"""
name: address_in
short_description: "[OLD NAME] An address of a network by its number"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - An old name, which keeps working with a warning.
  - Its successor is C(cluster_facts.api_service_ip) or C(cluster_facts.dns_service_ip).
  - Returns the address with the given number in a network.
positional: number
options:
  _input:
    description: A network such as C(10.96.0.0/16).
    type: str
    required: true
  number:
    description: The number of the address; 0 is the network's own.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Show the API's address inside the cluster, 10.96.0.1
  ansible.builtin.debug:
    msg: "{{ '10.96.0.0/16' | plainkube.cluster.address_in(1) }}"
"""

RETURN = r"""
_value:
  description: The address.
  type: str
"""

SUCCESSOR = "cluster_facts.api_service_ip or cluster_facts.dns_service_ip"


class FilterModule:
    """The filter of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return old_filter("address_in", SUCCESSOR, address_in)
