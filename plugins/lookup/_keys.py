# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lookup _keys."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _keys
short_description: "[INTERNAL] What hosts trust, in the present stage of a key rotation"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Reads the state directory C(plainkube_state_dir). In check mode, returns placeholders for what is missing.
options:
  _terms:
    description:
      - V(cluster), V(etcd), V(front-proxy) or V(service-account) for a PEM bundle.
      - V(encryption) for the keys of the API servers by name, the one that encrypts first.
      - V(number) for the count of stages so far, and V(kubelets) for the last at which tokens changed.
    required: true
"""

EXAMPLES = r"""
- name: Show the CAs that clients of the API trust
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._keys', 'cluster') }}"
"""

RETURN = r"""
_raw:
  description: One value for each term.
  type: list
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._pki.state_directory import NOT_YET, StateDirectory, files_of
from ..plugin_utils._run.task_arguments import argument_or_variable


def value_of(directory: StateDirectory, term: str, check_mode: bool) -> Any:
    """Return what a term stands for. Raises CertificateError if the directory lacks it."""
    if term in ("number", "kubelets"):
        return getattr(directory.generations, term)
    name = files_of(term)["secret" if term == "encryption" else "public"]
    if check_mode and not directory.exists(name):
        return {"key1": NOT_YET.strip()} if term == "encryption" else NOT_YET
    directory.read(name)
    return directory.encryption_keys() if term == "encryption" else directory.bundle(term)


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the value of each term."""
        variables = variables or {}
        try:
            directory = StateDirectory(
                argument_or_variable(None, "plainkube_state_dir", "state_dir", self._templar, variables)
            )
            return [value_of(directory, term, variables.get("ansible_check_mode", False)) for term in terms]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from error
