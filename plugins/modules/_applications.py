#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _applications."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _applications
short_description: "[INTERNAL] Apply the user's applications"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Renders manifests, kustomize directories and Helm charts on the controller, applies them in order, waits until they
    are ready, and prunes what they no longer contain. See C(docs/applications.md).
options:
  applications:
    description: The applications, as in C(plainkube_applications).
    type: list
    elements: dict
    required: true
  kubernetes_version:
    description: The version that charts see.
    type: str
    default: ""
  kubeconfig:
    description: Kubeconfig on the controller. Without it, only the files are checked.
    type: path
  twin:
    description: Whether the inventory describes a twin. Nothing is applied until it is activated.
    type: bool
    default: false
attributes:
  check_mode:
    support: full
    description: Uses server-side dry runs.
  diff_mode:
    support: full
    description: One entry for each object that changes, without the contents of Secrets.
"""

EXAMPLES = r"""
- name: Check the files of the applications
  plainkube.cluster._applications:
    applications: "{{ plainkube_applications }}"
"""

RETURN = r"""
changes:
  description: The objects that are new, changed or removed.
  returned: with O(kubeconfig)
  type: list
  elements: dict
"""
