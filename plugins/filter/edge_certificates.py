# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter edge_certificates: returns the certificate files for the edge load balancer."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils._base import pem
from ..module_utils._base.user_files import FileError, read_bytes

DOCUMENTATION = r"""
name: edge_certificates
short_description: "[INTERNAL] The certificates with which the edge terminates TLS"
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
description:
  - Reads certificates and their keys on the controller, and joins each pair into one file for HAProxy.
  - M(plainkube.cluster.validate_contract) checks the files.
positional: there
options:
  _input:
    description: The services, as P(plainkube.cluster.edge_services#filter) returns them.
    type: list
    elements: dict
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
    items: "{{ cluster_edge_services | plainkube.cluster.edge_certificates }}"
"""

RETURN = r"""
_value:
  description: Items for M(plainkube.cluster.files).
  type: list
  elements: dict
"""


def edge_certificates(services: Sequence[Mapping[str, Any]], there: Sequence[str] = ()) -> list[dict[str, Any]]:
    files = [
        {"path": pair["path"], "content": _joined(pair["certificate"], pair["key"]), "mode": "0600", "secret": True}
        for service in services
        for pair in service["certificates"]
    ]
    wanted = {item["path"] for item in files}
    return files + [{"path": path, "state": "absent"} for path in sorted(there) if path not in wanted]


def _joined(*paths: str) -> str:
    """Return the certificates and keys of several files on the controller, in the form that HAProxy loads."""
    try:
        return "".join(pem.rewritten(read_bytes(path), path) for path in paths)
    except FileError as error:
        raise AnsibleFilterError(f"Cannot use a certificate or key on the controller: {error}") from None


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"edge_certificates": edge_certificates}
