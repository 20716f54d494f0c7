#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_export
short_description: "[INTERNAL] Export experiments for Chaos Toolkit"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Writes a file for each experiment on the controller.
options:
  name:
    description: A shipped experiment, the path of a file, or empty for all shipped ones.
    type: str
    required: true
  folder:
    description: The folder for the files.
    type: path
    required: true
attributes:
  check_mode:
    support: full
    description: It reports whether a file would change.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Export experiments for Chaos Toolkit
  plainkube.cluster._drill_export:
    name: zone-lost
    folder: chaos
"""

RETURN = r"""
paths:
  description: The files.
  returned: success
  type: list
  elements: str
"""
