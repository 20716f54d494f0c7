# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _require_versions: refuses an old Python or ansible-core while Ansible still reads the playbook.

What it refuses must be able to run it, so it keeps to Python 3.9 and imports nothing of the collection.
"""

from __future__ import annotations

DOCUMENTATION = r"""
name: _require_versions
short_description: "[INTERNAL] Fail if Python or ansible-core is too old"
version_added: 2.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. An old ansible-core cannot parse the playbooks, and an old Python cannot parse the plugins, so no task can
    explain that. But Ansible evaluates the file name of an import before it reads on.
options:
  _terms:
    description: The name of a file.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Check the versions of Python and ansible-core
  ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'tasks/none.yml') }}"
"""

RETURN = r"""
_raw:
  description: The same name.
  type: list
  elements: str
"""

import platform
import re
from collections.abc import Mapping
from importlib.util import find_spec
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.release import __version__ as ansible_version

# As in .python-version and meta/runtime.yml. For the latter, Ansible itself only prints a warning.
PYTHON, ANSIBLE = "3.15", "2.22"

# Only backups and restores import these, which is too late to find out that they are missing.
LATE_IMPORTS = ("cryptography.cobblestone", "nacl")


def refuse_old(python: str, ansible: str) -> None:
    """Raise an error that Ansible shows as it is, if one of these versions is too old."""
    if _numbers(python) < _numbers(PYTHON) or _numbers(ansible) < _numbers(ANSIBLE):
        raise AnsibleLookupError(
            f"Install Python {PYTHON} and ansible-core {ANSIBLE} or newer on the controller: "
            f"plainkube.cluster does not run on Python {python} with ansible-core {ansible}."
        )


def refuse_missing(modules: tuple[str, ...]) -> None:
    """Raise an error that Ansible shows as it is, if one of these modules is not installed."""
    if missing := [name for name in modules if not find_spec(name)]:
        raise AnsibleLookupError(
            "Install the packages in the collection's meta/ee-requirements.txt on the controller: "
            f"its Python has no {' and no '.join(missing)}."
        )


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"[0-9]+", version)]


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the terms. Raises AnsibleError."""
        refuse_old(platform.python_version(), ansible_version)
        refuse_missing(LATE_IMPORTS)
        return terms
