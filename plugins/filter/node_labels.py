# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter node_labels, an old name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._contract.topology import node_labels
from ..plugin_utils._inputs.old_names import old_filter

DOCUMENTATION = r"""
name: node_labels
short_description: "[OLD NAME] The labels of every node"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - An old name, which keeps working with a warning.
  - Its successor is C(cluster_facts.node_labels).
  - Says which labels the inventory gives each node, with its zone and the roles that kubectl shows.
positional: topology_of_hosts
options:
  _input:
    description: The variables of all hosts (C(hostvars)).
    type: dict
    required: true
  topology_of_hosts:
    description: What P(plainkube.cluster.topology#filter) returns.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the labels
  ansible.builtin.debug:
    msg: "{{ hostvars | plainkube.cluster.node_labels(cluster_facts.topology) }}"
"""

RETURN = r"""
_value:
  description: For each node's name a mapping of its labels.
  type: dict
"""

SUCCESSOR = "cluster_facts.node_labels"


class FilterModule:
    """The filter of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return old_filter("node_labels", SUCCESSOR, node_labels)
