# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter ingress_listens, an old name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._old_names.filters import ingress_listens
from ..plugin_utils._inputs.old_names import old_filter

DOCUMENTATION = r"""
name: ingress_listens
short_description: "[OLD NAME] The ports that the ingress needs on a host"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - An old name, which keeps working with a warning.
  - Its successor is C(cluster_facts.ingress_instances), which has the ports and hosts.
  - Says in the words of M(plainkube.cluster.preflight_facts) what will listen on a host.
positional: instances, host
options:
  _input:
    description: V(traefik), V(nginx) or V(none).
    type: str
    required: true
  instances:
    description: What P(plainkube.cluster.ingress_instances#filter) returns.
    type: list
    elements: dict
    required: true
  host:
    description: Name of the host.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the ports
  ansible.builtin.debug:
    msg: "{{ 'traefik' | plainkube.cluster.ingress_listens(cluster_facts.ingress_instances, 'alpha') }}"
"""

RETURN = r"""
_value:
  description: For each port port, address and process.
  type: list
  elements: dict
"""

SUCCESSOR = "cluster_facts.ingress_instances, which has the ports and hosts"


class FilterModule:
    """The filter of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return old_filter("ingress_listens", SUCCESSOR, ingress_listens)
