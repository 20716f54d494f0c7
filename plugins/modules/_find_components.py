#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _find_components
short_description: "[INTERNAL] Find the optional components on a host"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
attributes:
  check_mode:
    support: full
    description: Changes nothing.
  diff_mode:
    support: none
    description: Nothing changes.
"""

EXAMPLES = r"""
- name: Find the optional components on the host
  plainkube.cluster._find_components:
"""

RETURN = r"""
components:
  description: The files of each, and whether it runs.
  returned: success
  type: dict
"""
