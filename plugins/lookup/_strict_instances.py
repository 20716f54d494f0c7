# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _strict_instances: returns the Traefik instances that match paths strictly."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _strict_instances
short_description: "[INTERNAL] Names of the Traefik instances that match paths strictly"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal to the role C(ingress_traefik). Not for playbooks.
  - With V(auto), asks the API how existing instances match paths, and warns about those that are not strict.
options:
  _terms:
    description: The instances, and the value of C(ingress_traefik_path_matching).
    required: true
"""

EXAMPLES = r"""
- name: Show the strict instances
  ansible.builtin.debug:
    msg: "{{ query('plainkube.cluster._strict_instances', cluster_facts.ingress_instances, 'auto') }}"
"""

RETURN = r"""
_raw:
  description: The names.
  type: list
  elements: str
"""

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._kubernetes.api import RESOURCES, Api
from ..module_utils._kubernetes.metadata import is_strict
from ..plugin_utils._api.cluster_api import connect
from ..plugin_utils._api.control_plane_hosts import Login
from ..plugin_utils._run.task_arguments import argument_or_variable

KEPT = (
    "Traefik instance {} keeps its legacy path matching: the Prefix /api also gets requests for /apiary. "
    "plainkube.cluster.audit_ingress lists the requests that strict matching would change. Then set "
    "ingress_traefik_path_matching to strict, or to legacy to keep the routing without this warning."
)


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        instances, wanted = terms
        names = [instance["name"] for instance in instances]
        if wanted not in ("auto", "strict", "legacy"):
            raise AnsibleLookupError(f"ingress_traefik_path_matching is {wanted}. Set it to auto, strict or legacy.")
        if wanted != "auto":
            return names if wanted == "strict" else []
        variables = variables or {}
        try:
            kubeconfig = argument_or_variable(None, "cluster_admin_kubeconfig", "kubeconfig", self._templar, variables)
            namespace = self._templar.template(variables["cluster_ingress_namespace"])
            with connect(kubeconfig, bool(variables.get("ansible_check_mode")), Login(self._templar, variables)) as api:
                kept = [instance["name"] for instance in instances if api and _is_legacy(api, namespace, instance)]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from error
        for name in kept:
            Display().warning(KEPT.format(name))
        return [name for name in names if name not in kept]


def _is_legacy(api: Api, namespace: str, instance: dict[str, Any]) -> bool:
    """Return whether an instance exists and is not strict. Raises ApiErrors.

    The class decides if there is no DaemonSet: it was deleted, or the instance was renamed.
    """
    found = api.get(RESOURCES["DaemonSet"].path(namespace, instance["name"]))
    found = found or api.get(RESOURCES["IngressClass"].path("", instance["class"]))
    return found is not None and not is_strict(found)
