#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_host
short_description: "[INTERNAL] Remove everything but its data from a former monitoring host"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
attributes:
  check_mode:
    support: full
    description: Changes nothing.
  diff_mode:
    support: full
    description: Shows everything that is removed.
"""

EXAMPLES = r"""
- name: Release the host
  plainkube.cluster._release_host:
"""

RETURN = r"""
removed:
  description: As in M(plainkube.cluster.reset).
  returned: success
  type: list
  elements: dict
"""
