# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _record_entries: returns entries of the records of all components on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _record_entries
short_description: "[INTERNAL] Entries of the records of a host's components"
version_added: 1.0.0
description:
  - Reads the records (C(component.yml) in roles) of all components that run on the host.
author:
  - Plainkube contributors (@plainkube)
options:
  _terms:
    description:
      - V(artifacts) returns the names and versions of what they install. V(images) returns the images that they run,
        and V(archives) those that the host imports from archives. V(packages) returns the names of the packages that
        they need, and V(programs) programs from these packages. V(verify) returns the names of their health checks.
        V(certificates) returns the paths of their certificates, also as patterns. V(pulls) returns the references of
        the images that a new node pulls ahead.
      - Two terms do not depend on the host. V(rights) returns the paths of the templates with the RBAC and admission
        rules of the cluster's components. V(users) returns the users of all services, even if the cluster does not
        run them.
    required: true
    choices: [archives, artifacts, certificates, images, packages, programs, pulls, rights, users, verify]
  family:
    description: >-
      For V(packages), the family of the distribution as Ansible names it. Without it, each entry maps the families
      to the packages of one component.
    type: str
  component:
    description: For V(packages), a single component, whether or not it runs on the host.
    type: str
"""

EXAMPLES = r"""
- name: Check the components on this host
  plainkube.cluster.health:
    checks: "{{ query('plainkube.cluster._record_entries', 'verify') }}"
"""

RETURN = r"""
_raw:
  description: The entries of all components, without duplicates.
  type: list
  elements: raw
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._components.records import users
from ..plugin_utils._components import records
from ..plugin_utils._run.rendering import Renderer


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the entries under these keys in all records."""
        self.set_options(var_options=variables, direct=kwargs)
        task = Renderer(self._templar, variables or {})
        try:
            found = [entry for term in terms for entry in self._entries(term, task)]
        except PlainkubeError as error:
            raise AnsibleLookupError(f"components: {error}") from error
        return [entry for number, entry in enumerate(found) if entry not in found[:number]]

    def _entries(self, term: str, task: Renderer) -> list[Any]:
        if term == "users":
            return users()
        if term == "rights":
            return records.rights(task)
        if term == "packages":
            lists = records.packages(task, self.get_option("component"))
            family = self.get_option("family")
            return records.of_family(lists, family) if family else lists
        if term == "certificates":
            found = records.of_host(task, term, "explained")
            return [path for record, known in found for path in records.certificate_paths(record, known)]
        found = records.of_host(task, term)
        return [entry for record, known in found for entry in known.template(record[term])]
