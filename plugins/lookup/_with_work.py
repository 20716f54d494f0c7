# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _with_work: returns the hosts on which a play of site.yml may have something to do."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _with_work
short_description: "[INTERNAL] The hosts on which a play may have work"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Returns a pattern for C(hosts) of a play in site.yml. It leaves out the hosts for which this run has found
    that the play has nothing to do, unless they have changed since.
options:
  _terms:
    description: The group of the play.
    type: list
    elements: str
    required: true
  together:
    description: Leave out all hosts or none.
    type: bool
    default: false
  checks:
    description: The play checks health. Leave out the hosts that were healthy, unless the run has changed anything.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Run the nodes
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_nodes') }}"
  tasks: []
"""

RETURN = r"""
_raw:
  description: Patterns of hosts.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._run.idle_plays import is_healthy, is_idle

# Ansible refuses an empty list, and warns about a name that matches nothing.
NO_HOST = "all:!all"


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the hosts of the play."""
        variables = variables or {}
        [group] = terms
        hosts = variables["groups"].get(group, [])
        play = variables["ansible_play_name"]
        busy = [host for host in hosts if not (is_healthy(host) if kwargs.get("checks") else is_idle(host, play))]
        if not busy:
            return [NO_HOST]
        return [group] if kwargs.get("together") or len(busy) == len(hosts) else busy
