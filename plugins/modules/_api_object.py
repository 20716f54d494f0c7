# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _api_object, which only runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _api_object
short_description: Read or delete one Kubernetes API object, for the roles of this collection
version_added: 0.4.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
requirements:
  - kubernetes (Python), on the controller
options:
  kubeconfig:
    description: Kubeconfig on the controller.
    type: path
    required: true
  kind:
    description: Kind of the object.
    type: str
    required: true
    choices: [Node, Service]
  namespace:
    description: Namespace of the object, if its kind has one.
    type: str
    default: ""
  name:
    description: Name of the object.
    type: str
    required: true
  delete:
    description: Delete the object if it exists.
    type: bool
    default: false
attributes:
  check_mode:
    description: Uses a server-side dry run. If there is no API yet, the object counts as missing.
    support: full
  diff_mode:
    description: Shows no diff.
    support: none
"""

EXAMPLES = r"""
- name: Delete the Node object of a lost host
  plainkube.cluster._api_object:
    kubeconfig: "{{ cluster_admin_kubeconfig }}"
    kind: Node
    name: worker3
    delete: true
"""

RETURN = r"""
resources:
  description: The object as it was found. Empty if it does not exist.
  returned: success
  type: list
  elements: dict
"""
