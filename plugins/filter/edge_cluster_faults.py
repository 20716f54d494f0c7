# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter edge_cluster_faults: returns what services of the edge need and the cluster does not have."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.edge import missing_in_cluster

DOCUMENTATION = r"""
name: edge_cluster_faults
short_description: "[INTERNAL] Missing Services and ports that the edge needs"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - Checks that the cluster has the Services and ports to which services of the edge send traffic.
positional: found
options:
  _input:
    description: The services, as P(plainkube.cluster.edge_services#filter) returns them.
    type: list
    elements: dict
    required: true
  found:
    description: The Services in the cluster.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Check that the cluster has the Services
  ansible.builtin.assert:
    that: cluster_edge_services | plainkube.cluster.edge_cluster_faults(services_found) | length == 0
"""

RETURN = r"""
_value:
  description: A message for each problem, with what is wrong and what to do.
  type: list
  elements: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"edge_cluster_faults": missing_in_cluster}
