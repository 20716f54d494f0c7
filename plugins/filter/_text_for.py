# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _text_for: a user's value as text in a program's file."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text import config_text, systemd_text, unwritable

DOCUMENTATION = r"""
name: _text_for
short_description: "[INTERNAL] A user's value as text in a program's file"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Quotes a value only if the format needs that, because a file that changes restarts its service.
  - Fails if the format cannot carry the value. For YAML, see the filter C(_yaml_text).
options:
  _input:
    description: The value.
    type: raw
    required: true
  target:
    description: The format.
    type: str
    choices: [coredns, haproxy, in_quotes, keepalived, line, shell, systemd_argument, systemd_setting, systemd_variable,
              systemd_word]
    required: true
  what:
    description: The name of the value in an error.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      ReadWritePaths={{ folder | plainkube.cluster._text_for('systemd_word', 'folder') }}
"""

RETURN = r"""
_value:
  description: The text.
  type: str
"""

WRITERS: dict[str, Callable[[Any, str], str]] = {
    "coredns": config_text.coredns,
    "haproxy": config_text.haproxy,
    "in_quotes": config_text.in_quotes,
    "keepalived": config_text.keepalived,
    "line": unwritable.rest_of_line,
    "shell": config_text.shell,
    "systemd_argument": systemd_text.argument,
    "systemd_setting": systemd_text.setting,
    "systemd_variable": systemd_text.variable,
    "systemd_word": systemd_text.word,
}


def text_for(value: Any, target: str, what: str) -> str:
    return WRITERS[target](value, what)


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_text_for": text_for}
