# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter network_traits, an old name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._old_names.filters import network_traits
from ..plugin_utils._inputs.old_names import old_filter

DOCUMENTATION = r"""
name: network_traits
short_description: "[OLD NAME] The properties of a pod network"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - An old name, which keeps working with a warning.
  - Its successor is C(cluster_facts.network).
  - Says how many bytes a network adds to packets between hosts, which kernel modules it needs, which units it runs on
    a node and by which named checks those are known to be well.
positional: backend, dual_stack
options:
  _input:
    description: The network, as in C(plainkube_network).
    type: str
    required: true
  backend:
    description: How flannel carries packets, as in C(plainkube_network_backend).
    type: str
    required: true
  dual_stack:
    description: Whether pods have IPv6 addresses too.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Show how many bytes a tunnel costs
  ansible.builtin.debug:
    msg: "{{ ('flannel' | plainkube.cluster.network_traits('vxlan')).overhead }}"
"""

RETURN = r"""
_value:
  description: >-
    A mapping with C(overhead) in bytes, C(overhead_unknown_to_it), those of them that the network leaves no room for
    by itself, and lists of C(kernel_modules), C(units) and C(checks).
  type: dict
"""

SUCCESSOR = "cluster_facts.network"


class FilterModule:
    """The filter of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return old_filter("network_traits", SUCCESSOR, network_traits)
