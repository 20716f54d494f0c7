# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _api_object: returns an object from the cluster's API."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _api_object
short_description: "[INTERNAL] An object from the cluster's API"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Reads objects on the controller, with the kubeconfig in C(cluster_admin_kubeconfig).
  - Returns an empty mapping for an object that does not exist, and in check mode if there is no API yet.
options:
  _terms:
    description: Kind and name of an object, such as V(Service shop/web). Kinds without namespaces need only a name.
    required: true
"""

EXAMPLES = r"""
- name: Show the address of a Service
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._api_object', 'Service shop/web').spec.clusterIP }}"
"""

RETURN = r"""
_raw:
  description: The objects.
  type: list
  elements: dict
"""

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._kubernetes.api import RESOURCES
from ..plugin_utils._api.cluster_api import connect
from ..plugin_utils._api.control_plane_hosts import Login
from ..plugin_utils._run.task_arguments import argument_or_variable


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[dict[str, Any]]:
        if not terms:
            return []
        variables = variables or {}
        try:
            kubeconfig = argument_or_variable(None, "cluster_admin_kubeconfig", "kubeconfig", self._templar, variables)
            with connect(kubeconfig, bool(variables.get("ansible_check_mode")), Login(self._templar, variables)) as api:
                return [(api.get(_path(term)) or {}) if api else {} for term in terms]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from error


def _path(term: str) -> str:
    kind, _space, name = term.partition(" ")
    if kind not in RESOURCES or not name:
        raise PlainkubeError(f"'{term}' is not an object: write its kind and name, such as 'Service shop/web'")
    namespace, _slash, name = name.rpartition("/")
    return RESOURCES[kind].path(namespace, name)
