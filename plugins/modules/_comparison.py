#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _comparison."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _comparison
short_description: "[INTERNAL] Name the differences between two clusters"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Compares versions, settings and objects. See C(docs/compare.md).
options:
  kubeconfigs:
    description: The kubeconfigs of the two clusters.
    type: list
    elements: path
    required: true
  ignore:
    description: Patterns for what is not compared.
    type: list
    elements: str
    required: true
  strict:
    description: Whether to fail if something differs or is unknown.
    type: bool
    required: true
attributes:
  check_mode:
    support: full
    description: It never changes anything.
  diff_mode:
    support: none
    description: There is no diff.
"""

EXAMPLES = r"""
- name: Name the differences between two clusters
  plainkube.cluster._comparison:
    kubeconfigs: [one.conf, other.conf]
    ignore: []
    strict: false
"""

RETURN = r"""
report:
  description: Lines for the user.
  returned: success
  type: list
  elements: str
"""
