# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _hosts: returns the groups for a playbook's first play, without the other hosts of a shared inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _hosts
short_description: "[INTERNAL] The inventory groups of the cluster"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Returns a pattern for C(hosts) of a playbook's first play. On C(all), Ansible would load the variables of
    every host, and fail on a vault that belongs to other hosts.
  - The names of the groups are variables. They are read from the first host that is in a cluster by its own variables.
  - Returns C(all) if there is no such host, so that the play reports what is wrong.
options: {}
"""

EXAMPLES = r"""
- name: Run on the hosts of the cluster
  hosts: "{{ query('plainkube.cluster._hosts') }}"
  tasks: []
"""

RETURN = r"""
_raw:
  description: The names of the groups.
  type: list
  elements: str
"""

import contextlib
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils._contract.groups import GROUP_VARIABLES, MONITORING, group_variables, own_groups
from ..plugin_utils._inputs.selection import host_variables


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the names of the cluster's groups."""
        variables = variables or {}
        groups, hosts = variables["groups"], sorted(variables["ansible_play_hosts_all"])
        # An inventory that is not shared does not have to be read again.
        if {host for role in GROUP_VARIABLES for host in groups.get(role, ())}.issuperset(hosts):
            return ["all"]
        for host in hosts:
            with contextlib.suppress(AnsibleError):
                if found := own_groups(host, self._group_names(host, variables), groups):
                    return found
        return ["all"]

    def _group_names(self, host: str, variables: Mapping[str, Any]) -> dict[str, str]:
        """Return the group of each role according to a host. Raises AnsibleError if its variables cannot be loaded."""
        known = {**variables, **host_variables(self._loader, variables)(host)}
        templar = self._templar.copy_with_new_env(available_variables=known)
        named = group_variables({MONITORING: templar.template(known.get(MONITORING))})
        return {role: str(templar.template(known.get(name, role))) for role, name in named.items()}
