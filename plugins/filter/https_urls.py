# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter https_urls: returns the URL of a port on each host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.topology import https_urls

DOCUMENTATION = r"""
name: https_urls
short_description: "[INTERNAL] The URL of a port on each host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns an HTTPS URL with the address of each host.
positional: port, path
options:
  _input:
    description: Hosts with C(name) and C(address), as in the lists of the filter C(topology).
    type: list
    elements: dict
    required: true
  port:
    description: The port.
    type: int
    required: true
  path:
    description: A path to append, such as V(/readyz).
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show the URLs of the API servers
  ansible.builtin.debug:
    msg: "{{ cluster_facts.topology.control_plane | plainkube.cluster.https_urls(plainkube_api_port) }}"
"""

RETURN = r"""
_value:
  description: The URLs by host name, in the order of the hosts.
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"https_urls": https_urls}
