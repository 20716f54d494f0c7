#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_verdicts
short_description: "[INTERNAL] Explain why nodes are or were NotReady"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Reads the Nodes and their events on the controller. It does not fail if the API or a host does not answer.
options:
  kubeconfig:
    description: Kubeconfig file on the controller.
    type: path
    required: true
  registered:
    description: Name of the variable in which each host has registered the result of C(_node_facts).
    type: str
    required: true
attributes:
  check_mode:
    support: full
    description: It changes nothing.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Explain why nodes are or were NotReady
  plainkube.cluster._node_verdicts:
    kubeconfig: admin.conf
    registered: node_facts
  run_once: true
"""

RETURN = r"""
lines:
  description: The explanation of all nodes, the worst first.
  returned: success
  type: list
  elements: str
"""
