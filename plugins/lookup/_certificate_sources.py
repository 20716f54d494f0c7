# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _certificate_sources: returns options of the module certificate_info for a host of the cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _certificate_sources
short_description: "[INTERNAL] Where a host has certificates, besides its files"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Reads the variables of the host, and connects to nothing.
options:
  _terms:
    description:
      - V(ports) returns its TLS ports, and V(texts) the certificates in its variables.
      - V(third_party_names) returns the names of the servers that it uses, and V(third_parties) these servers.
    required: true
    choices: [ports, texts, third_parties, third_party_names]
  shared:
    description: >-
      A fact with the names of the servers that a host can ask. V(third_parties) leaves out those that an earlier host
      of the play has in it.
    type: str
"""

EXAMPLES = r"""
- name: Ask the ports of the host
  plainkube.cluster.certificate_info:
    endpoints: "{{ lookup('plainkube.cluster._certificate_sources', 'ports') }}"
"""

RETURN = r"""
_raw:
  description: One value for each term.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._components import tls_ports
from ..plugin_utils._expiry import sources
from ..plugin_utils._run.rendering import Renderer


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the value of each term."""
        self.set_options(var_options=variables, direct=kwargs)
        task = Renderer(self._templar, variables or {})
        try:
            return [self._value(term, task) for term in terms]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from None

    def _value(self, term: str, task: Renderer) -> Any:
        if term == "ports":
            return list(sources.ports(task.variable, tls_ports.of_host(task)))
        if term == "texts":
            return sources.texts(task.variable)
        left = {endpoint["name"]: endpoint for endpoint in sources.third_parties(task.variable)}
        if term == "third_party_names":
            return list(left)
        for host in task.variables["ansible_play_hosts"]:
            if not left or host == task.variables["inventory_hostname"]:
                break
            for name in task.variables["hostvars"][host].get(self.get_option("shared"), ()):
                left.pop(name, None)
        return list(left.values())
