#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _soak
short_description: "[INTERNAL] Check that units stay healthy"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Fails if a unit crashes, or a check does not recover, before the units have run for the given time.
options:
  units:
    description: The units.
    type: list
    elements: str
    required: true
  checks:
    description: Names of their health checks.
    type: list
    elements: str
    required: true
  seconds:
    description: For how long they must have run, counted from their start.
    type: int
    required: true
  deadline:
    description: Seconds until the checks must pass for the first time.
    type: int
    default: 120
attributes:
  check_mode:
    support: full
    description: It changes nothing.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Check that units stay healthy
  plainkube.cluster._soak:
    units: [kubelet.service]
    checks: [kubelet]
    seconds: 10
"""

RETURN = r"""
changed:
  description: Always false.
  returned: success
  type: bool
"""
