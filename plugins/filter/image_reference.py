# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter image_reference: returns the reference of an image from plugins/data/catalogue.yml."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._artifacts.versions import shipped_image

DOCUMENTATION = r"""
name: image_reference
short_description: "[INTERNAL] The reference of an image that the collection runs"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the reference with a digest if nodes pull the image from a registry, so that nobody can replace the image
    behind its tag.
  - Returns it without a digest if a node imports an archive, or if the catalogue C(plugins/data/catalogue.yml) has no
    digest for the version.
positional: version, sources
options:
  _input:
    description: Name of the image in the catalogue, such as V(coredns).
    type: str
    required: true
  version:
    description: Version of the image.
    type: str
    required: true
  sources:
    description: The image sources of the nodes that run it, V(registry) or V(archive), as in C(plainkube_image_source).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the image of CoreDNS
  ansible.builtin.debug:
    msg: "{{ 'coredns' | plainkube.cluster.image_reference('1.14.7', ['registry']) }}"
"""

RETURN = r"""
_value:
  description: The reference.
  type: str
  sample: registry.k8s.io/pause:3.10.2@sha256:f548e0e8e3dc1896ca956272154dde3314e8cc4fde0a57577ee9fa1c63f5baf4
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"image_reference": shipped_image}
