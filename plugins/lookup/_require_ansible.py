# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _require_ansible: refuses an old ansible-core while it still reads the playbook."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _require_ansible
short_description: "[INTERNAL] Fail if ansible-core is too old"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. An old ansible-core cannot parse the playbooks, so no task can explain that. But it evaluates the file
    name of an import before it reads on.
options:
  _terms:
    description: The name of a file.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Check the version of ansible-core
  ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_ansible', 'tasks/none.yml') }}"
"""

RETURN = r"""
_raw:
  description: The same name.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible.release import __version__ as ansible_version

from ..plugin_utils._inputs.ansible_release import refuse_old_ansible


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the terms. Raises AnsibleError."""
        refuse_old_ansible(ansible_version)
        return terms
