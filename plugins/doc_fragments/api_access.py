# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Options for access to the Kubernetes API, with the names and environment variables of kubernetes.core."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
requirements:
  - kubernetes (Python)
  - PyYAML
notes:
  - With the admin kubeconfig of the inventory's cluster and without O(host), O(context) and O(proxy), a task on the
    controller ignores the environment's C(K8S_AUTH_*) and proxy variables. If the API does not answer the controller,
    it connects through SSH to a control-plane host.
options:
  kubeconfig:
    description:
      - Kubeconfig file, or its contents as a mapping. The default is E(K8S_AUTH_KUBECONFIG).
      - Otherwise, E(KUBECONFIG) and C(~/.kube/config) are used, and in a pod without these, the pod's service account.
    type: raw
  context:
    description: Context in O(kubeconfig), instead of its current one. The default is E(K8S_AUTH_CONTEXT).
    type: str
  host:
    description: URL of the API, such as C(https://192.0.2.10:6443). The default is E(K8S_AUTH_HOST).
    type: str
  api_key:
    description: Bearer token. The default is E(K8S_AUTH_API_KEY).
    type: str
  ca_cert:
    description: File with the CA of the API's certificate. The default is E(K8S_AUTH_SSL_CA_CERT).
    type: path
    aliases: [ssl_ca_cert]
  client_cert:
    description: File with the client certificate. The default is E(K8S_AUTH_CERT_FILE).
    type: path
    aliases: [cert_file]
  client_key:
    description: File with the key of O(client_cert). The default is E(K8S_AUTH_KEY_FILE).
    type: path
    aliases: [key_file]
  validate_certs:
    description: Verify the API's certificate. The default is E(K8S_AUTH_VERIFY_SSL).
    type: bool
    aliases: [verify_ssl]
  proxy:
    description: URL of a proxy for the API. The default is E(K8S_AUTH_PROXY).
    type: str
"""
