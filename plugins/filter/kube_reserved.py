# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter kube_reserved: returns the memory to reserve for Kubernetes on a host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.node_resources import kube_reserved_mib

DOCUMENTATION = r"""
name: kube_reserved
short_description: "[INTERNAL] Memory that is reserved for Kubernetes on a host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the memory of a host that the kubelet reserves for Kubernetes.
  - This is 255 MiB, and 11 MiB for each pod, for at most 16 pods per GiB of memory. Control-plane hosts need 768 MiB
    more, and 400 MiB for every 25 nodes. It is never more than a third of the host's memory.
positional: pods, nodes
options:
  _input:
    description: The host's memory in MiB, or V(0) if unknown.
    type: int
    required: true
  pods:
    description: Maximum number of pods on the host.
    type: int
    required: true
  nodes:
    description: Number of nodes in the cluster if the host belongs to the control plane, otherwise V(0).
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Show the reserved memory of a worker with 8 GiB
  ansible.builtin.debug:
    msg: "{{ 8192 | plainkube.cluster.kube_reserved(110, 0) }}"
"""

RETURN = r"""
_value:
  description: The memory in MiB.
  type: int
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"kube_reserved": kube_reserved_mib}
