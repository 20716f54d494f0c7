# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _etcd_newcomers: returns the hosts that have yet to join etcd."""

from __future__ import annotations

from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.members import newcomers

DOCUMENTATION = r"""
name: _etcd_newcomers
short_description: "[INTERNAL] The hosts that have yet to join a running etcd"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns a learner first, then the hosts that are not in the member list. Without a quorum, it returns none.
options:
  _input:
    description: The result of M(plainkube.cluster.etcd_info).
    type: dict
    required: true
  peer_urls:
    description: The peer URL of each etcd host, by name.
    type: dict
    required: true
positional: peer_urls
"""

EXAMPLES = r"""
- name: Show who has yet to join
  ansible.builtin.debug:
    msg: "{{ etcd | plainkube.cluster._etcd_newcomers({'etcd-1': 'https://192.0.2.11:2380'}) }}"
"""

RETURN = r"""
_value:
  description: Their names.
  type: list
  elements: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_etcd_newcomers": newcomers}
