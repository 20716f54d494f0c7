#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _evidence
short_description: "[INTERNAL] Collect the evidence of a cluster into one archive"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - It reads the inputs of the role C(evidence) from the variables.
options:
  step:
    description:
      - V(api) runs first and once, V(host) on each host, and V(archive) last and once.
    type: str
    choices: [api, host, archive]
    required: true
  registered:
    description: For V(archive), the variable in which the hosts have registered the result of V(host).
    type: str
attributes:
  check_mode:
    support: full
    description: It collects and returns the summary, but writes no archive.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Collect the evidence in the API
  plainkube.cluster._evidence:
    step: api
  run_once: true
"""

RETURN = r"""
summary:
  description: The lines of the short summary.
  returned: by the step archive
  type: list
  elements: str
path:
  description: The archive on the controller. Empty in check mode.
  returned: by the step archive
  type: str
"""
