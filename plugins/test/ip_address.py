# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test ip_address: checks whether a text is an IP address."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.names import is_address

DOCUMENTATION = r"""
name: ip_address
short_description: Test whether a text is an IP address
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Distinguishes addresses from names, for example for the SANs of a certificate.
options:
  _input:
    description: The text to test.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show only the addresses, 192.0.2.10
  ansible.builtin.debug:
    msg: "{{ ['api.example.org', '192.0.2.10'] | select('plainkube.cluster.ip_address') }}"
"""

RETURN = r"""
_value:
  description: Whether the text is an IPv4 or IPv6 address.
  type: bool
"""


class TestModule:
    """Registers the test."""

    __test__ = False  # not a pytest class

    def tests(self) -> dict[str, Callable[[Any], bool]]:
        return {"ip_address": is_address}
