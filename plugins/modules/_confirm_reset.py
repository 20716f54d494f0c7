#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action confirm_reset, which runs only on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _confirm_reset
short_description: "[INTERNAL] Refuse a reset of the wrong hosts"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Evaluates what M(plainkube.cluster._reset_info) read on all hosts of the play, before anything is removed. Fails
    with all reasons against the reset.
  - The hosts must belong to the cluster whose CAs are in the state directory. The name in the inventory is not
    sufficient.
  - The remaining etcd members must keep their quorum, according to etcd's own member list. This does not matter if all
    etcd hosts are reset.
  - Refuses if something is unknown, unless the hosts are listed in O(unverified_hosts).
options:
  facts:
    description: Name of the variable in which the facts of each host were registered.
    type: str
    required: true
  confirm:
    description: Name of the cluster, as a confirmation. Not needed in check mode.
    type: str
    default: ""
  cluster_name:
    description: Name of the cluster in the inventory.
    type: str
    required: true
  state_dir:
    description: The controller's state directory of the cluster.
    type: str
    required: true
  remove_state:
    description: Whether the state directory will be removed too. This requires all hosts in the play.
    type: bool
    default: false
  hosts:
    description: Names of all hosts of the cluster.
    type: list
    elements: str
    required: true
  etcd:
    description: Addresses of all etcd hosts by name.
    type: dict
    required: true
  unverified_hosts:
    description:
      - Hosts to reset although it is unknown whether they belong to this cluster, or whether etcd keeps its quorum
        without them. Hosts of a cluster with another name are refused anyway.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    description: Does the same, but does not require O(confirm).
    support: full
  diff_mode:
    description: Nothing changes.
    support: none
"""

EXAMPLES = r"""
- name: Check that this cluster may be removed
  plainkube.cluster._confirm_reset:
    facts: facts_of_host
    confirm: production
    cluster_name: production
    state_dir: /home/operator/.plainkube/production
    hosts: [node-1]
    etcd: {node-1: 192.0.2.11}
  run_once: true
"""

RETURN = r"""
msg:
  description: What will be removed, or that nothing was changed.
  returned: always
  type: str
faults:
  description: All reasons to refuse the reset.
  returned: if there are any
  type: list
  elements: str
"""
