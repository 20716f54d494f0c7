# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter ingress_leftovers, an old name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._old_names.filters import ingress_leftovers
from ..plugin_utils._inputs.old_names import old_filter

DOCUMENTATION = r"""
name: ingress_leftovers
short_description: "[OLD NAME] Objects of ingress instances that are no longer wanted"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - An old name, which keeps working with a warning.
  - Its successor is the role of the ingress controller, which removes these objects itself.
  - Compares IngressClasses of this collection with the instances that the inventory wants.
positional: instances, namespace, controller
options:
  _input:
    description: IngressClasses that the API has, of this collection and this controller.
    type: list
    elements: dict
    required: true
  instances:
    description: What P(plainkube.cluster.ingress_instances#filter) returns.
    type: list
    elements: dict
    required: true
  namespace:
    description: Namespace that the instances are in.
    type: str
    required: true
  controller:
    description: Whose instances they are.
    type: str
    choices: [traefik, nginx]
    default: traefik
"""

EXAMPLES = r"""
- name: Show what is to go
  ansible.builtin.debug:
    msg: "{{ classes | plainkube.cluster.ingress_leftovers(cluster_facts.ingress_instances, 'plainkube-ingress') }}"
"""

RETURN = r"""
_value:
  description: Objects to be removed, each with C(apiVersion), C(kind) and C(metadata), in the order of their removal.
  type: list
  elements: dict
"""

SUCCESSOR = "the role of the ingress controller, which removes these objects itself"


class FilterModule:
    """The filter of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return old_filter("ingress_leftovers", SUCCESSOR, ingress_leftovers)
