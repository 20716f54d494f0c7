#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _claim
short_description: "[INTERNAL] Claim a host for this run, so that earlier runs stop"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
options:
  step:
    description: All hosts have to V(read) their present claim before the first can V(take) it.
    type: str
    choices: [read, take]
    required: true
attributes:
  check_mode:
    support: full
    description: Claims nothing.
  diff_mode:
    support: none
    description: A claim is not a change.
"""

EXAMPLES = r"""
- name: Read the claims on the hosts
  plainkube.cluster._claim:
    step: read
"""

RETURN = r"""
claim:
  description: The value for the option C(claim) of modules that interrupt something.
  returned: if O(step=take)
  type: str
"""
