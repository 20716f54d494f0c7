#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _certificate_report
short_description: "[INTERNAL] Join the certificates of all hosts to one list"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Runs on the controller. It does not fail for a certificate, so that the role can show the table first.
options:
  certificates:
    description: What M(plainkube.cluster.certificate_info) has found on the controller.
    type: list
    elements: dict
    required: true
  registered:
    description: Variables in which the hosts of the play have registered results of that module.
    type: list
    elements: str
    required: true
  cluster_name:
    description: Name of the cluster in reports.
    type: str
    required: true
  minimum_days:
    description: The days that a certificate must have left.
    type: int
    required: true
  ignore:
    description: Patterns of places that cause no failure.
    type: list
    elements: str
    default: []
  json:
    description: File for the JSON report.
    type: path
  metrics:
    description: File for the metrics.
    type: path
attributes:
  check_mode:
    support: full
    description: It writes no reports.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Make the list
  plainkube.cluster._certificate_report:
    certificates: []
    registered: [found]
    cluster_name: production
    minimum_days: 14
  run_once: true
"""

RETURN = r"""
table:
  description: The lines of the table.
  returned: success
  type: list
  elements: str
failure:
  description: Why the run must fail. Empty if it passes.
  returned: success
  type: str
"""
