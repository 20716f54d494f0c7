#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _twin_activation."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _twin_activation
short_description: "[INTERNAL] Start the workloads of a twin"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Creates what refreshes have held, admits pods, and waits until they are ready. See C(docs/twin.md).
options:
  confirm:
    description: The name of the twin.
    type: str
    required: true
  accept_incomplete:
    description: Whether the last refresh may have left something out.
    type: bool
    required: true
  deadline:
    description: Seconds to wait for the pods.
    type: int
    required: true
attributes:
  check_mode:
    support: full
    description: Says what would start.
  diff_mode:
    support: none
    description: There is no diff.
"""

EXAMPLES = r"""
- name: Start the workloads of a twin
  plainkube.cluster._twin_activation:
    confirm: recovery
    accept_incomplete: false
    deadline: 600
"""

RETURN = r"""
report:
  description: Lines for the user.
  returned: success
  type: list
  elements: str
"""
