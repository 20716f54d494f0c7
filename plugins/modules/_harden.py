#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _harden."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _harden
short_description: "[INTERNAL] Harden the operating system of a host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Use the role C(host_hardening).
  - Changes the files of all controls in one transaction, under the lock-out guard. One host goes first.
options:
  skip:
    description: Topics and controls to leave out, or V(all).
    type: list
    elements: str
    default: []
  ssh_groups:
    description: The groups whose members may log in over SSH.
    type: list
    elements: str
    default: []
  conditions:
    description: Whether each condition holds that the inventory decides, such as C(dual_stack).
    type: dict
    default: {}
  confirm_within:
    description: Seconds after which the host rolls back, unless the controller has logged in again.
    type: int
    required: true
  look:
    description: Only find out whether there is work, and fail if the host cannot be hardened.
    type: bool
    default: false
attributes:
  check_mode:
    support: full
    description: Reports what would change.
  diff_mode:
    support: full
    description: One entry for each file.
"""

EXAMPLES = r"""
- name: Harden the host
  plainkube.cluster._harden:
    confirm_within: 60
"""

RETURN = r"""
changes:
  description: C(what) changes, and the C(reasons).
  returned: success
  type: list
  elements: dict
controls:
  description: The controls that apply to this host.
  returned: success
  type: list
  elements: str
left_out:
  description: For each control that does not fit this host, the condition that says why.
  returned: success
  type: dict
findings:
  description: What does not meet a control, and is left to the host's owner.
  returned: success
  type: list
  elements: str
has_work:
  description: Whether something had to change, or an earlier change had to be finished.
  returned: success
  type: bool
"""
