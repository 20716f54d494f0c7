# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter topology: returns the cluster's hosts by role."""

from __future__ import annotations

from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.topology import topology

DOCUMENTATION = r"""
name: topology
short_description: The hosts of a cluster by role
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Returns lists of hosts from hostvars and groups, so that roles do not have to read variables of other hosts.
  - The address of a host is its C(plainkube_address), else its C(ansible_host), else its name.
positional: groups, etcd_group, control_plane_group, workers_group, ingress_group, edge_group
options:
  _input:
    description: The variables of all hosts (C(hostvars)).
    type: dict
    required: true
  groups:
    description: The groups of the inventory (C(groups)).
    type: dict
    required: true
  etcd_group:
    description: Name of the group with the etcd members.
    type: str
    required: true
  control_plane_group:
    description: Name of the group with the control-plane hosts.
    type: str
    required: true
  workers_group:
    description: Name of the group with the hosts that run workloads.
    type: str
    required: true
  ingress_group:
    description: Name of the group with the nodes that run the ingress controller.
    type: str
    default: ingress
  edge_group:
    description: Name of the group with the edge hosts, which forward traffic to the cluster from outside.
    type: str
    default: edge
"""

EXAMPLES = r"""
- name: Show the etcd members
  ansible.builtin.debug:
    msg: "{{ (hostvars | plainkube.cluster.topology(groups, 'etcd', 'control_plane', 'workers')).etcd }}"
"""

RETURN = r"""
_value:
  description:
    - Lists of hosts with C(name), C(address), C(address_ipv6) and C(zone), sorted by name, under the keys C(etcd),
      C(control_plane), C(workers), C(nodes) (control plane and workers, without duplicates), C(ingress), C(edge), and
      C(all) without the edge hosts.
    - The list is empty if the inventory does not have the group.
    - C(kinds) has a list for each host by its name, with some of C(hosts), C(and_edge), C(etcd), C(control_plane),
      C(first_control_plane), C(workers), C(nodes), C(ingress) and C(edge). Plays run on groups with these names and the
      prefix C(cluster_). An edge host is not one of C(hosts). C(and_edge) has both.
    - C(needed) has the names of the etcd and control-plane hosts, C(image_sources) the values of
      C(plainkube_image_source) on the nodes, and C(api_behind_edge) is true if an edge host forwards the API.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"topology": topology}
