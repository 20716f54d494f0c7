# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _systemd_command: a unit's command with a user's extra arguments."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text.systemd_text import command

DOCUMENTATION = r"""
name: _systemd_command
short_description: "[INTERNAL] A unit's command with a user's extra arguments"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Quotes each word that needs it, and puts the extra arguments in place of the word C(EXTRA_ARGUMENTS).
  - An extra argument replaces the flag of the same name.
options:
  _input:
    description: The setting C(ExecStart), with one word on each line and without quotes.
    type: str
    required: true
  extra:
    description: The user's arguments by name, without the dashes.
    type: dict
  adding:
    description: Flags that the program accepts several times, and where ours must stay beside the user's.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      {{ lines | plainkube.cluster._systemd_command({'v': 2}) }}
"""

RETURN = r"""
_value:
  description: The setting.
  type: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_systemd_command": command}
