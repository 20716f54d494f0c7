# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup _edge_certificates: returns the certificate files for the edge load balancer."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _edge_certificates
short_description: "[INTERNAL] The certificates with which the edge terminates TLS"
version_added: 2.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Reads certificates and their keys on the controller, and joins each pair into one file for HAProxy.
options:
  _terms:
    description: The services, as C(cluster_edge_services) has them.
    required: true
  there:
    description: Paths of the certificate files on the host. Those that are no longer used will be removed.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Write the certificates of the edge
  plainkube.cluster.files:
    items: "{{ query('plainkube.cluster._edge_certificates', *cluster_edge_services) }}"
"""

RETURN = r"""
_raw:
  description: Items for M(plainkube.cluster.files).
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base import pem
from ..module_utils._base.user_files import FileError
from ..plugin_utils._pki.pem_files import read


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[Any], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[dict[str, Any]]:
        """Return a file for each pair, and those to remove."""
        pairs = [pair for service in terms for pair in service["certificates"]]
        files = [
            {"path": pair["path"], "content": self._joined(pair), "mode": "0600", "secret": True} for pair in pairs
        ]
        unused = set(kwargs.get("there", ())) - {pair["path"] for pair in pairs}
        return files + [{"path": path, "state": "absent"} for path in sorted(unused)]

    def _joined(self, pair: Mapping[str, str]) -> str:
        try:
            return read(pem.certificates, pair["certificate"], self._loader) + read(pem.key, pair["key"], self._loader)
        except FileError as error:
            raise AnsibleLookupError(f"Cannot use a certificate or key on the controller: {error}") from None
