#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_facts
short_description: "[INTERNAL] Read what decides whether a node is Ready"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Asks the kubelet, containerd and the API, and reads units, disks, the kubelet's certificate and the journal.
options:
  name:
    description: Name of the Node.
    type: str
    required: true
  api_url:
    description: URL of the API, as the kubelet uses it.
    type: str
    required: true
  health_port:
    description: Port of the kubelet's health endpoint.
    type: int
    required: true
  api_servers:
    description: URL of each API server.
    type: list
    elements: str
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
- name: Read what decides whether a node is Ready
  plainkube.cluster._node_facts:
    name: node1
    api_url: https://127.0.0.1:6443
    health_port: 10248
    api_servers: ["https://192.0.2.11:6443"]
"""

RETURN = r"""
node:
  description: The facts. Its key C(unreadable) says which are missing, and why.
  returned: success
  type: dict
"""
