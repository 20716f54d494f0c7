# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _kubeconfig: the kubeconfig of a component on a host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils._text.yaml_text import scalar

DOCUMENTATION = r"""
name: _kubeconfig
short_description: "[INTERNAL] The kubeconfig of a component on a host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - The file refers to the CA, the certificate and the key by their paths, so that they can be renewed.
options:
  _input:
    description: The name of the cluster.
    type: str
    required: true
  server:
    description: The URL of the API.
    type: str
    required: true
  user:
    description: The name of the user.
    type: str
    required: true
  files:
    description: The path of its certificate and key, without C(.crt) and C(.key).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      {{ 'lab' | plainkube.cluster._kubeconfig(
           server='https://127.0.0.1:6443', user='system:kube-proxy', files='/etc/kubernetes/pki/kube-proxy') }}
"""

RETURN = r"""
_value:
  description: The lines.
  type: str
"""

KUBECONFIG = """\
apiVersion: v1
kind: Config
clusters:
  - name: {cluster}
    cluster:
      server: {server}
      certificate-authority: /etc/kubernetes/pki/ca.crt
users:
  - name: {user}
    user:
      client-certificate: {files}.crt
      client-key: {files}.key
contexts:
  - name: {cluster}
    context:
      cluster: {cluster}
      user: {user}
current-context: {cluster}"""


def kubeconfig(cluster: Any, server: str, user: str, files: str) -> str:
    return KUBECONFIG.format(cluster=scalar(str(cluster)), server=server, user=scalar(user), files=files)


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_kubeconfig": kubeconfig}
