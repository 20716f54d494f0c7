#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _delete_nodes
short_description: "[INTERNAL] Delete the Node objects of lost hosts"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Runs on the controller, with the kubeconfig in C(cluster_admin_kubeconfig).
options:
  names:
    description: Names of the nodes. Those that do not exist are ignored.
    type: list
    elements: str
    required: true
attributes:
  check_mode:
    support: full
    description: Reports whether one of the nodes exists.
  diff_mode:
    support: none
    description: The task names the nodes.
"""

EXAMPLES = r"""
- name: Delete the Node object of a lost host
  plainkube.cluster._delete_nodes:
    names: [worker-3]
"""

RETURN = r"""
changed:
  description: Whether one of the nodes existed.
  returned: success
  type: bool
"""
