#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _rotation_step."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _rotation_step
short_description: "[INTERNAL] Take one step of a rotation of keys"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
options:
  step:
    description:
      - V(begin) creates the keys. V(enter) moves to O(stage), V(proven) notes that all hosts are in it, and V(end)
        forgets the keys that are no longer trusted.
      - V(gate) names what depends on the keys that go, V(rewrite) encrypts all Secrets again, and V(published) waits
        until the API hands the keys to pods.
      - After a restore, V(needed) notes which former encryption keys its Secrets have, and V(tidy) removes former CAs.
    type: str
    choices: [begin, gate, rewrite, enter, published, proven, end, needed, tidy]
    required: true
  stage:
    description: The stage that is meant.
    type: str
  number:
    description: For V(proven) and V(end), the RV(number) of the stage. If another run has moved on, they fail.
    type: int
  kinds:
    description: The keys to replace.
    type: list
    elements: str
    default: []
  authorities:
    description: The C(name), C(common_name), C(days) and C(parent) of new CAs and of the signer.
    type: list
    elements: dict
    default: []
  counts:
    description: The number of Secrets in etcd by the name of their key.
    type: dict
  accept:
    description: Whether the gate only warns.
    type: bool
    default: false
  settle:
    description: Seconds that running pods get to read the CA again.
    type: int
    default: 0
  deadline:
    description: Seconds to wait for the API, and for each workload that restarts.
    type: int
    default: 180
attributes:
  check_mode:
    support: full
    description: Does nothing. The plan has the dry run.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Enter a stage
  plainkube.cluster._rotation_step:
    step: enter
    stage: issue
"""

RETURN = r"""
number:
  description: The count of all stages so far.
  returned: success
  type: int
warnings:
  description: What depends on the keys that go, if that is accepted.
  returned: success
  type: list
  elements: str
"""
