# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter component_versions: returns compatible versions of all components from plugins/data/catalogue.yml."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._artifacts.versions import shipped_versions

DOCUMENTATION = r"""
name: component_versions
short_description: "[INTERNAL] The component versions for a version of Kubernetes"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the default version of each component from the catalogue C(plugins/data/catalogue.yml).
  - Fails if a version is unknown or not compatible with the version of Kubernetes.
positional: overrides, checksums
options:
  _input:
    description: A version of Kubernetes, such as V(1.37.3). If empty, the newest one in the catalogue.
    type: str
    required: true
  overrides:
    description: Versions to use instead of the defaults, by component.
    type: dict
    default: {}
  checksums:
    description: Checksums that add versions to the catalogue, as in the variable C(plainkube_artifact_checksums).
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Show the version of etcd
  ansible.builtin.debug:
    msg: "{{ ('1.37.3' | plainkube.cluster.component_versions({'etcd': '3.6.14'})).etcd }}"
"""

RETURN = r"""
_value:
  description: >-
    Versions by component: C(kubernetes), C(etcd), C(containerd), C(runc), C(cni-plugins), C(crictl), C(coredns),
    C(pause) and C(agnhost).
  type: dict
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"component_versions": shipped_versions}
