# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter registry_hosts_files: returns containerd's configuration files for registry mirrors."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.registries import registry_hosts_files

DOCUMENTATION = r"""
name: registry_hosts_files
short_description: "[INTERNAL] Configuration files of containerd for registry mirrors"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Returns items for M(plainkube.cluster.files) with the configuration of registry mirrors for containerd.
options:
  _input:
    description:
      - Base URLs of mirrors by registry name, in the order in which they are tried. V(_default) is for all other
        registries.
      - If the path of a URL contains C(/v2), it is the complete base of the registry API. Proxy projects of Harbor need
        this.
    type: dict
    required: true
  registries:
    description:
      - Credentials and certificates of registries and mirrors, as in C(container_runtime_registries).
    type: list
    elements: dict
    default: []
    version_added: 1.0.0
"""

EXAMPLES = r"""
- name: Show the configuration of a mirror
  ansible.builtin.debug:
    msg: "{{ {'registry.k8s.io': ['https://mirror.example.org/v2/k8s']} | plainkube.cluster.registry_hosts_files }}"
"""

RETURN = r"""
_value:
  description: Items with C(path), C(mode), and C(content) or C(state). Those with credentials or keys have C(secret).
  type: list
  elements: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"registry_hosts_files": registry_hosts_files}
