# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter ingress_requests: returns the requests that check the ingress on a host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.ingress_instances import requests

DOCUMENTATION = r"""
name: ingress_requests
short_description: "[INTERNAL] Requests that check the ingress of a host"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the requests that check whether each instance on a host is alive and has loaded its routes.
positional: host, controller
options:
  _input:
    description: The instances, as in C(cluster_facts.ingress_instances).
    type: list
    elements: dict
    required: true
  host:
    description: The host, with C(name) and C(address).
    type: dict
    required: true
  controller:
    description: The ingress controller, as in C(plainkube_ingress).
    type: str
    default: traefik
"""

EXAMPLES = r"""
- name: Show the requests
  ansible.builtin.debug:
    msg: "{{ cluster_facts.ingress_instances | plainkube.cluster.ingress_requests(cluster_facts.topology.ingress[0]) }}"
"""

RETURN = r"""
_value:
  description: C(url) and expected C(status) of each request, and C(host) if it needs another host name.
  type: list
  elements: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"ingress_requests": requests}
