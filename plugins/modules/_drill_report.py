#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_report
short_description: "[INTERNAL] Judge a drill and write its reports"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Reads the registered results of the steps, and writes HTML and JSON on the controller.
options:
  plan:
    description: The plan of the drill.
    type: dict
    required: true
  cluster_name:
    description: The name of the cluster.
    type: str
    required: true
  folder:
    description: The folder for the reports.
    type: path
    required: true
attributes:
  check_mode:
    support: none
    description: A dry run ends with the plan.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Judge a drill and write its reports
  plainkube.cluster._drill_report:
    plan: "{{ planned.plan }}"
    cluster_name: production
    folder: reports
"""

RETURN = r"""
message:
  description: The verdict, and the state of the cluster.
  returned: success
  type: str
"""
