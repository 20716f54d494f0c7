#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _updates
short_description: "[INTERNAL] List or install the distribution's updates"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Never removes a package, and keeps configuration files that were changed.
options:
  state:
    description: Whether to fetch the package lists and list the updates, or to install these.
    type: str
    choices: [listed, installed]
    required: true
attributes:
  check_mode:
    support: full
    description: Uses the package lists that the host has.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: List or install the distribution's updates
  plainkube.cluster._updates:
    state: listed
"""

RETURN = r"""
packages:
  description: The packages that have or had an update.
  returned: success
  type: list
  elements: str
reboot:
  description: Why the host needs a reboot, or empty.
  returned: success
  type: str
"""
