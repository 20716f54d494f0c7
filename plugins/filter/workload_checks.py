# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter workload_checks: returns the checks of the smoke test workload as definitions for the module health."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._checks.workload import workload_checks

DOCUMENTATION = r"""
name: workload_checks
short_description: "[INTERNAL] Definitions of the checks of the smoke test workload"
description:
  - Returns definitions for M(plainkube.cluster.health) on a host, from the result of
    M(plainkube.cluster.verify_workload).
author:
  - Plainkube contributors (@plainkube)
version_added: 0.1.0
positional: view
options:
  _input:
    description: The result of the module, with C(pods), C(service_ip) and C(node_port).
    type: dict
    required: true
  view:
    description:
      - C(node), the name of this host's node. C(nodes) with name and address. C(left_out), the names of unreachable
        nodes. C(service_name), C(dns_ip), C(namespace) and C(host_port). C(outside), a list of host:port. C(ingress),
        the instances in C(cluster_facts.ingress_instances).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the checks
  ansible.builtin.debug:
    msg: "{{ running | plainkube.cluster.workload_checks(view) }}"
"""

RETURN = r"""
_value:
  description: Definitions of checks by name.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"workload_checks": workload_checks}
