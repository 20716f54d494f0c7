# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup facts: returns what follows from the inventory and the contract's variables."""

from __future__ import annotations

DOCUMENTATION = r"""
name: facts
short_description: The hosts, addresses and endpoints that follow from the inventory
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Derives the facts that are the same on all hosts from the groups and the C(plainkube_*) variables. Requires the
    defaults of the role C(cluster).
  - Roles read them from the variable C(cluster_facts). In the collection's playbooks,
    the validation computes it once for the whole run. A role that runs alone uses this lookup.
options: {}
"""

EXAMPLES = r"""
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, public: true}

- name: Show the etcd members
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster.facts').topology.etcd }}"
"""

RETURN = r"""
topology:
  description:
    - Lists of hosts with C(name), C(address), C(address_ipv6) and C(zone), sorted by name, under the keys C(etcd),
      C(control_plane), C(workers), C(nodes) (control plane and workers), C(ingress), C(edge), C(monitoring), and C(all)
      (etcd members and nodes).
    - C(kinds) has a list for each host by its name, with some of C(hosts), C(and_edge), C(etcd), C(control_plane),
      C(first_control_plane), C(workers), C(nodes), C(ingress), C(edge) and C(monitoring). C(hosts) are the etcd members
      and nodes, and C(and_edge) has every host. The role C(cluster) adds each host to groups with these names and the
      prefix C(cluster_), except to those that have hosts in the inventory.
  type: dict
needed_hosts:
  description: The names of the etcd and control-plane hosts. No run changes anything while one of them is unreachable.
  type: list
node_labels:
  description: The labels of each node by its name, from the inventory, its zone and its roles.
  type: dict
image_sources:
  description: The values of C(plainkube_image_source) on the nodes. Images from archives have no registry digest.
  type: list
pod_cidrs:
  description: The pod networks, IPv4 first.
  type: list
service_cidrs:
  description: The Service networks, IPv4 first.
  type: list
api_service_ip:
  description: The address of the API's Service, the first in the Service network.
  type: str
dns_service_ip:
  description: The address of the cluster DNS Service, the tenth in the Service network.
  type: str
dns_addresses:
  description: The name servers of pods. The node-local cache comes first.
  type: list
no_proxy:
  description: The networks and domains that hosts reach without the HTTP proxy.
  type: list
dual_stack:
  description: Whether pods and Services have IPv6 addresses in addition to IPv4.
  type: bool
network:
  description: >-
    The pod network's C(kernel_modules), its C(units), its C(overhead) in bytes, and C(overhead_unknown_to_it), the part
    that it does not subtract from the MTU by itself.
  type: dict
enforces_policies:
  description: Whether the collection enforces NetworkPolicies. It does not if you install your own pod network.
  type: bool
runs_kube_router:
  description: Whether kube-router runs, as the pod network, to enforce NetworkPolicies, or both.
  type: bool
network_units:
  description: The systemd units for the pod network and for NetworkPolicies.
  type: list
api_endpoint:
  description: The URL of the proxy on each node that forwards to all API servers.
  type: str
api_servers:
  description: The URLs of the API servers.
  type: list
api_readiness_urls:
  description: The URLs of their readiness checks.
  type: list
etcd_endpoints:
  description: The client URLs of the etcd members.
  type: list
ingress_instances:
  description: The instances of the ingress controller with all defaults, their C(hosts), and C(default).
  type: list
all_edge_services:
  description: The services of all edge hosts, as C(cluster_edge_services) has them.
  type: list
api_behind_edge:
  description: Whether an edge host forwards the API.
  type: bool
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._contract.facts import derived_facts
from ..plugin_utils._inputs import old_names
from ..plugin_utils._run.rendering import Rendered


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the facts as a single mapping."""
        variables = variables or {}
        rendered = Rendered(self._templar, variables)
        # A role that runs alone has no validation.
        names = {str(variables.get("inventory_hostname")): variables}
        if removed := list(old_names.faults(names, rendered.get(old_names.FOREIGN))):
            raise AnsibleLookupError(" ".join(map(str, removed)))
        try:
            return [derived_facts(rendered, variables["hostvars"], variables["groups"])]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from error
