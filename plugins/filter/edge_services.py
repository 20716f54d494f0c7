# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter edge_services: returns the services of the edge with all defaults."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.edge import services

DOCUMENTATION = r"""
name: edge_services
short_description: "[INTERNAL] The services of the edge with all defaults"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - Adds the defaults to C(plainkube_edge_services), and the servers in the inventory.
positional: topology, api_port, controller
options:
  _input:
    description: The services, as in C(plainkube_edge_services).
    type: list
    elements: dict
    required: true
  topology:
    description: The cluster's hosts, as in C(cluster_facts.topology).
    type: dict
    required: true
  api_port:
    description: Port of the API servers.
    type: int
    required: true
  controller:
    description: The ingress controller, as in C(plainkube_ingress). It determines the path of its health check.
    type: str
    default: traefik
"""

EXAMPLES = r"""
- name: Show the services of the edge
  ansible.builtin.debug:
    msg: "{{ plainkube_edge_services | plainkube.cluster.edge_services(cluster_facts.topology, 6443) }}"
"""

RETURN = r"""
_value:
  description:
    - The services with all keys. In addition, C(mode) for HAProxy, C(listener) (address, port and process), C(dynamic)
      (whether the servers follow the cluster), C(servers) (name, address and port of those in the inventory, with which
      dynamic services start), C(watched) (data for the unit edge-backends), and the C(path) of each certificate on the
      host.
  type: list
  elements: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"edge_services": services}
