#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _rotation_plan."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _rotation_plan
short_description: "[INTERNAL] Plan a rotation of keys"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Use the role C(rotate_keys), whose inputs the options are.
options:
  only:
    description: The keys to replace, or none for all.
    type: list
    elements: str
    choices: [cluster, etcd, front-proxy, signer, service-account, encryption]
    required: true
  confirm:
    description: The name of the cluster.
    type: str
    required: true
  stop_after:
    description: The last stage of this run.
    type: str
    required: true
  roll_back:
    description: Whether to take the rotation back.
    type: bool
    required: true
  lost:
    description: Whether the old keys come from the hosts.
    type: bool
    required: true
  minimum_age_hours:
    description: Keys that were replaced more recently stay.
    type: float
    required: true
attributes:
  check_mode:
    support: full
    description: Returns the lines, but no stages to run.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Plan the rotation
  plainkube.cluster._rotation_plan:
    {only: [], confirm: lab, stop_after: end, roll_back: false, lost: false, minimum_age_hours: 1}
"""

RETURN = r"""
lines:
  description: The plan as text.
  returned: success
  type: list
  elements: str
stages:
  description: The stages to apply.
  returned: success
  type: list
  elements: str
"""
