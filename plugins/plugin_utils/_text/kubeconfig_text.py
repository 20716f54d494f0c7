# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kubeconfig of a component on a host. It names its files, so that they can be renewed."""

from __future__ import annotations

from typing import Any

from .yaml_text import scalar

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
    """Return its lines. files: the path of the certificate and the key, without .crt and .key."""
    return KUBECONFIG.format(cluster=scalar(str(cluster)), server=server, user=scalar(user), files=files)
