# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _wrong_signer."""

from __future__ import annotations

from typing import Any, Callable

DOCUMENTATION = r"""
name: _wrong_signer
short_description: "[INTERNAL] Whether a key rotation has to replace a kubelet's certificate"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Compares a kubelet's client certificate with the signer that issues. Only for the role C(node).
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
    msg: "{{ certificate | plainkube.cluster._wrong_signer(plainkube_state_dir) }}"
"""

RETURN = r"""
_value:
  description: Whether the kubelet must request a new certificate.
  type: bool
"""


def wrong_signer(certificate: str, state_dir: str) -> bool:
    # ansible-doc must be able to list the filters without cryptography.
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.host_signers import has_wrong_signer
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder

    found = x509.load_certificates(certificate.encode())
    return bool(found) and has_wrong_signer(StateFolder(state_dir), found[0])


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_wrong_signer": wrong_signer}
