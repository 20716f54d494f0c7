#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_plan
short_description: "[INTERNAL] Plan a drill"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Returns the plan of a drill, or fails with all obstacles.
options:
  name:
    description: A shipped experiment, or the path of a file.
    type: str
    required: true
  confirm:
    description: The name of the cluster.
    type: str
    required: true
  target:
    description: The host or zone to hit, or empty.
    type: str
    required: true
  seconds:
    description: The duration of the fault, or 0 for that of the experiment.
    type: int
    required: true
  urls:
    description: The URLs to probe.
    type: list
    elements: str
    required: true
  registries:
    description: The registries, or none for those of the inventory.
    type: list
    elements: str
    required: true
  report_dir:
    description: The folder for the reports.
    type: path
    required: true
  etcd:
    description: The result of M(plainkube.cluster.etcd_info).
    type: dict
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
- name: Plan a drill
  plainkube.cluster._drill_plan:
    name: zone-lost
    confirm: production
    target: a
    seconds: 0
    urls: []
    registries: []
    report_dir: reports
    etcd: "{{ etcd }}"
"""

RETURN = r"""
plan:
  description: The experiment, the fault of each host, and the probes.
  returned: success
  type: dict
"""
