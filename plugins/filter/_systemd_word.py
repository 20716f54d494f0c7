# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _systemd_word: one word of a list in a unit."""

from __future__ import annotations

from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.systemd_text import word

DOCUMENTATION = r"""
name: _systemd_word
short_description: "[INTERNAL] One word of a list in a unit"
version_added: 0.4.0
author: Plainkube contributors (@plainkube)
description:
  - For settings such as C(ReadWritePaths) and C(Environment). Quotes the word only if it needs that.
options:
  _input:
    description: The word.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      ReadWritePaths={{ '/srv/my data' | plainkube.cluster._systemd_word }}
"""

RETURN = r"""
_value:
  description: The word as systemd reads it.
  type: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_systemd_word": word}
