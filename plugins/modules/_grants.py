#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _grants
short_description: "[INTERNAL] Issue, end and list people's grants"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Use the role C(grant_access), whose inputs these options are.
  - Runs on the controller. Every run also removes the grants that have expired.
options:
  kubeconfig:
    description: The kubeconfig of an administrator.
    type: str
    required: true
  cluster_name:
    description: The name of the cluster in the new kubeconfig.
    type: str
    required: true
  person:
    description: Who gets a grant.
    type: str
    default: ""
  role:
    description: The ClusterRole to grant.
    type: str
    default: ""
  namespaces:
    description: The namespaces in which the role applies.
    type: list
    elements: str
    default: []
  whole_cluster:
    description: Whether the role applies everywhere instead.
    type: bool
    default: false
  hours:
    description: The lifetime of the grant.
    type: int
    default: 8
  file:
    description: Where to write the new kubeconfig.
    type: str
    default: ""
  server:
    description: The URL of the API in the new kubeconfig.
    type: str
    default: ""
  end:
    description: The grant to end, or the person whose grants end.
    type: str
    default: ""
attributes:
  check_mode:
    support: full
    description: Reports what would be issued and ended.
  diff_mode:
    support: none
    description: The report names the changes.
"""

EXAMPLES = r"""
- name: End all grants of a person
  plainkube.cluster._grants:
    kubeconfig: "{{ cluster_admin_kubeconfig }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    end: alice
"""

RETURN = r"""
report:
  description: The changes, the path of the kubeconfig, and the grants that are valid. It never contains a token.
  returned: success
  type: dict
"""
