# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter workload_summary: returns the results of the smoke test of a host as text."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..module_utils._checks.workload import summary

DOCUMENTATION = r"""
name: workload_summary
short_description: "[INTERNAL] Summary of the smoke test on a host"
description:
  - Returns the number of passed checks, the number of kube-proxy's rules, and the checks that do not apply to this
    cluster.
author:
  - Plainkube contributors (@plainkube)
version_added: 0.3.0
positional: results
options:
  _input:
    description: Name of the host.
    type: str
    required: true
  results:
    description: The C(results) of M(plainkube.cluster.health).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the results of the smoke test
  ansible.builtin.debug:
    msg: "{{ inventory_hostname | plainkube.cluster.workload_summary(answers.results) }}"
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: list
  elements: str
"""


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"workload_summary": summary}
