# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup state_file: returns files of a cluster's state directory on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
name: state_file
short_description: Contents of files in a cluster's state directory on the controller
description:
  - Returns the joined contents of the named files, each from the start of a line.
  - In check mode, returns a placeholder for a missing file, because the first run creates it.
author:
  - Plainkube contributors (@plainkube)
options:
  _terms:
    description: Paths inside the state directory.
    required: true
  state_dir:
    description: The state directory. By default, the variable C(plainkube_state_dir) is used.
    type: str
"""

EXAMPLES = r"""
- name: Write the trust bundle
  plainkube.cluster.files:
    items:
      - path: /etc/kubernetes/pki/ca.crt
        content: "{{ lookup('plainkube.cluster.state_file', 'pki/cluster.crt', state_dir=folder) }}"
        mode: "0644"
  vars:
    folder: /home/operator/.plainkube/lab
"""

RETURN = r"""
_raw:
  description: One text with the contents of all files.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._pki.state_directory import NOT_YET, StateDirectory
from ..plugin_utils._run.task_arguments import argument_or_variable


def joined(contents: list[str]) -> str:
    """Return the contents joined, each from the start of a line."""
    lines = [content if content.endswith("\n") else content + "\n" for content in contents[:-1]]
    return "".join([*lines, *contents[-1:]])


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        variables = variables or {}
        self.set_options(var_options=variables, direct=kwargs)
        try:
            if not terms:
                raise PlainkubeError("the name of a file is missing")
            directory = StateDirectory(
                argument_or_variable(
                    self.get_option("state_dir"), "plainkube_state_dir", "state_dir", self._templar, variables
                )
            )
            check_mode = variables.get("ansible_check_mode", False)
            return [
                joined(
                    [
                        NOT_YET if check_mode and not directory.exists(name) else directory.read(name).decode("utf-8")
                        for name in terms
                    ]
                )
            ]
        except PlainkubeError as error:
            raise AnsibleLookupError(f"state_file: {error}") from error
