# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _pem: returns a user's certificates or key in the form that every server loads."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _pem
short_description: "[INTERNAL] The certificates or the key in a file"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Finds and decrypts a file as P(ansible.builtin.file#lookup) does, and returns only its certificates, as
    OpenSSL writes them, without the last line break.
options:
  _terms:
    description: The paths of the files on the controller.
    required: true
  key:
    description: Return only the private key instead.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Show a certificate
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._pem', '/etc/ssl/shop.crt') }}"
"""

RETURN = r"""
_raw:
  description: The text for each file.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base import pem
from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._pki.pem_files import read


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the text for each file."""
        paths = [self.find_file_in_search_path(variables, "files", term, ignore_missing=True) or term for term in terms]
        part = pem.key if kwargs.get("key") else pem.certificates
        try:
            return [read(part, path, self._loader).rstrip() for path in paths]
        except PlainkubeError as error:
            raise AnsibleLookupError(str(error)) from None
