#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _step
short_description: "[INTERNAL] Take a step of a role or a playbook"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Calls a function on the controller. All other options are its arguments, which are checked against its signature.
options:
  do:
    description: A function in C(plugins/plugin_utils/_steps), as C(file.function). C(file) alone means C(file.run).
    type: str
    required: true
attributes:
  check_mode:
    support: full
    description: No step changes anything.
  diff_mode:
    support: partial
    description: It depends on the step.
"""

EXAMPLES = r"""
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
"""

RETURN = r"""
changed:
  description: Whether the step has changed something. The other results depend on the step.
  returned: success
  type: bool
"""
