#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _old_names
short_description: "[INTERNAL] Warn about names from earlier releases"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
options:
  old:
    description: The old name of a playbook or role.
    type: str
  new:
    description: Its successor.
    type: str
  inputs_of:
    description:
      - A role whose inputs may be set under their old names. Fails if one has another value under its new name.
    type: str
attributes:
  check_mode:
    support: full
    description: Does the same.
  diff_mode:
    support: none
    description: Nothing changes.
"""

EXAMPLES = r"""
- name: Warn about variables with an old name
  plainkube.cluster._old_names:
    inputs_of: quota
"""

RETURN = r"""
warnings:
  description: One warning for each old name.
  returned: success
  type: list
  elements: str
"""
