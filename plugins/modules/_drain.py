#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _drain
short_description: "[INTERNAL] Drain nodes, or release them"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Runs on the controller. Only releases nodes that it has cordoned itself.
options:
  nodes:
    description: Names of the nodes.
    type: list
    elements: str
    required: true
  state:
    description: Whether to cordon them and evict their pods, or to uncordon them.
    type: str
    choices: [drained, released]
    required: true
  reason:
    description: What they are drained for, as their annotation says.
    type: str
    default: maintenance
attributes:
  check_mode:
    support: full
    description: Does nothing. The plan of a procedure has the dry run.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Drain nodes, or release them
  plainkube.cluster._drain:
    nodes: [worker-3]
    state: drained
"""

RETURN = r"""
evicted:
  description: The evicted pods.
  returned: success
  type: list
  elements: str
"""
