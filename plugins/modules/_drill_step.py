#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_step
short_description: "[INTERNAL] Run a step of a drill"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Starts the probes, injects the fault, watches it, rolls it back, checks a host, or ends the probes.
options:
  step:
    description: The step.
    type: str
    choices: [probe, inject, watch, undo, check, finish]
    required: true
  plan:
    description: The plan of the drill.
    type: dict
    required: true
  claim:
    description: The claim of this run.
    type: str
    required: true
  checks:
    description: For V(check), the names of the health checks.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    support: none
    description: A dry run ends with the plan.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Run a step of a drill
  plainkube.cluster._drill_step:
    step: inject
    plan: "{{ planned.plan }}"
    claim: "{{ claimed.claim }}"
"""

RETURN = r"""
problem:
  description: What went wrong. Only the step V(probe) fails instead.
  returned: success
  type: str
"""
