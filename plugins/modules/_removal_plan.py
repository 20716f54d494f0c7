#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _removal_plan
short_description: "[INTERNAL] Plan the removal of a host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Fails with all obstacles at once, and without a confirmation.
options:
  confirm:
    description: The name of the cluster.
    type: str
    required: true
  lost:
    description: Whether the host is powered off for good.
    type: bool
    required: true
  etcd:
    description: The result of M(plainkube.cluster.etcd_info).
    type: dict
    required: true
attributes:
  check_mode:
    support: full
    description: Returns the plan as text, and no stage to run.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Plan the removal of a host
  plainkube.cluster._removal_plan:
    confirm: production
    lost: false
    etcd: "{{ etcd }}"
"""

RETURN = r"""
lines:
  description: The plan, for the operator.
  returned: success
  type: list
  elements: str
stages:
  description: The stages that are left.
  returned: success
  type: list
  elements: str
"""
