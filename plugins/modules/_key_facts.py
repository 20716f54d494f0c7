#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _key_facts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _key_facts
short_description: "[INTERNAL] Prove a host's stage of a key rotation, or read its keys"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
options:
  read:
    description:
      - V(proof) waits until the host presents the certificates of the stage, and its pods have the files of it.
      - V(secrets) returns the keys of a control-plane host, so the task needs C(no_log).
      - V(census) counts the Secrets in etcd by their key.
    type: str
    choices: [proof, secrets, census]
    required: true
  deadline:
    description: Seconds to wait for the proof.
    type: int
    default: 180
attributes:
  check_mode:
    support: full
    description: Does the same.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Count the Secrets by their key
  plainkube.cluster._key_facts:
    read: census
"""

RETURN = r"""
stale:
  description: The UIDs of pods that have not been given the files of the stage.
  returned: for the proof
  type: list
  elements: str
counts:
  description: The number of Secrets by the name of their key.
  returned: for the census
  type: dict
files:
  description: The text of the key files by path.
  returned: for the secrets
  type: dict
"""
