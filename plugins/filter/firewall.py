# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter firewall: returns the traffic that each host's firewall must allow."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._components.host_ports import firewall

DOCUMENTATION = r"""
name: firewall
short_description: "[INTERNAL] The traffic that each host's firewall must allow"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - Returns for each host of the inventory which ports it must open, for which clients and why. See C(docs/ports.md).
options:
  _input:
    description: The settings that determine the ports, C(cluster_traffic).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the ports that firewalls must allow
  ansible.builtin.debug:
    msg: "{{ cluster_traffic | plainkube.cluster.firewall }}"
  run_once: true
"""

RETURN = r"""
_value:
  description: Lines of text by host.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"firewall": firewall}
