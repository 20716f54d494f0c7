# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _locked_out: returns whether the API servers no longer trust the issuer of a kubelet's certificate."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any, Callable

DOCUMENTATION = r"""
name: _locked_out
short_description: "[INTERNAL] Whether the issuer of a kubelet's certificate is no longer trusted"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Compares a kubelet's client certificate with the CAs that API servers trust. Only for the role C(node).
positional: state_dir
options:
  _input:
    description: The certificate as PEM, or an empty string.
    type: str
    required: true
  state_dir:
    description: The state folder on the controller.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show whether the kubelet needs a new certificate
  ansible.builtin.debug:
    msg: "{{ certificate | plainkube.cluster._locked_out(plainkube_state_dir) }}"
"""

RETURN = r"""
_value:
  description: Whether the kubelet must request a new certificate.
  type: bool
"""


def locked_out(certificate: str, state_dir: str) -> bool:
    # ansible-doc must be able to list the filters without cryptography.
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.host_signers import is_locked_out
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder

    found = x509.load_certificates(certificate.encode())
    return bool(found) and is_locked_out(StateFolder(state_dir), found[0], datetime.now(timezone.utc))


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_locked_out": locked_out}
