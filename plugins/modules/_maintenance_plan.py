#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _maintenance_plan
short_description: "[INTERNAL] Plan the maintenance of hosts"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Fails with all obstacles at once. Needs the module _updates on all hosts.
options:
  reboot:
    description: When to reboot a host.
    type: str
    choices: [due, always, never]
    required: true
  etcd:
    description: The result of M(plainkube.cluster.etcd_info).
    type: dict
    required: true
attributes:
  check_mode:
    support: full
    description: Returns the plan as text, and no host to maintain.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Plan the maintenance of hosts
  plainkube.cluster._maintenance_plan:
    reboot: due
    etcd: "{{ etcd }}"
"""

RETURN = r"""
lines:
  description: The plan, for the operator.
  returned: success
  type: list
  elements: str
hosts:
  description: The hosts in their order.
  returned: success
  type: list
  elements: str
"""
