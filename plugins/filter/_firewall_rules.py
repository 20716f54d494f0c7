# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _firewall_rules."""

from __future__ import annotations

from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.module_utils._components.firewall_rules import ruleset

DOCUMENTATION = r"""
name: _firewall_rules
short_description: "[INTERNAL] The sets and rules of a host's firewall"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Derives them from the ports in the records of the components.
positional: host, site
options:
  _input:
    description: The settings that determine the ports, C(cluster_traffic).
    type: dict
    required: true
  host:
    description: The name of the host.
    type: str
    required: true
  site:
    description: The lists C(admins), C(clients), C(pod_clients), C(peers) and C(ports).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the rules
  ansible.builtin.debug:
    msg: "{{ cluster_traffic | plainkube.cluster._firewall_rules(inventory_hostname, __host_firewall_site) }}"
"""

RETURN = r"""
_value:
  description: The C(sets), and the lines of the chains C(allowed) and C(forwarded).
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_firewall_rules": ruleset}
