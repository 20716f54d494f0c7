#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: authorities
short_description: Create the CAs, shared secrets and admin kubeconfig of a cluster on the controller
description:
  - Creates the CAs, shared secrets and the admin kubeconfig in the controller's state directory. Connects to no host.
  - The folder has mode 0700, and secret files have mode 0600. Files are replaced atomically, and the next run completes
    an interrupted one. Concurrent runs wait for each other.
  - Never replaces an existing CA or shared secret. If one is damaged or incomplete, the task fails. Restore it from a
    backup of the folder.
  - With O(hosts), creates nothing new for an existing cluster. CA certificates are recovered from the hosts. For
    secrets, see the role C(authorities).
  - Replaces the signer when less than a third of its lifetime is left. C(pki/trusted-clients.crt) contains the CAs that
    API servers accept for clients, including previous signers as long as a kubelet can have a certificate from them.
  - With O(hosts), a folder that is older than the cluster's signer takes over the signers of the hosts. Each needs a
    proof in the hosts' list of trusted CAs, or its SHA-256 in C(pki/accepted-signers). Otherwise, the task fails.
  - Renews the admin kubeconfig if its server, CA, user or organizations differ, or if less than a third of its lifetime
    is left.
  - A CA, signer or admin kubeconfig that is not valid yet is renewed like one that has expired.
  - The files are C(pki/NAME.crt), C(pki/NAME.key), C(secrets/service-account.key), C(secrets/service-account.pub),
    C(secrets/encryption-key), C(admin.conf), C(cluster-name), and previous signers in C(pki/former).
  - Warns about a CA if less than a year, or less than a third of its lifetime, is left.
author:
  - Plainkube contributors (@plainkube)
attributes:
  check_mode:
    description: Reports what would be created, and creates nothing.
    support: full
  diff_mode:
    description: Shows names, dates and fingerprints, but never keys.
    support: full
requirements:
  - cryptography (on the controller)
options:
  state_dir:
    description: >-
      Absolute path of the state directory on the controller. By default, the variable C(plainkube_state_dir) is used.
    type: str
  cluster_name:
    description:
      - Name of the cluster. By default, the variable C(plainkube_cluster_name) is used.
      - The task fails if the folder belongs to another cluster.
    type: str
  authorities:
    description: The CAs. Their keys are P-256.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the CA and of its files.
        type: str
        required: true
      common_name:
        description: Common name of its subject.
        type: str
        required: true
      days:
        description: Lifetime of a new CA in days.
        type: int
        default: 3650
      parent:
        description:
          - Whether your own CA signs a new CA. The task then writes C(parent-request.csr) into the folder, and fails
            until C(parent-answer.pem) has the certificate and its chain. For one of the CAs at most.
        type: bool
        default: false
        version_added: 1.0.0
  signer:
    description:
      - The CA for the kubelets' client certificates, C(pki/signer.crt). Its key is used on control-plane hosts, so it
        cannot sign server certificates. Requires the CA C(cluster) in O(authorities).
    type: dict
    suboptions:
      common_name:
        description: Common name of its subject.
        type: str
        required: true
      days:
        description: Lifetime of a new signer in days, at least 300.
        type: int
        default: 365
  service_account_key:
    description: Whether to create the key that signs service-account tokens (RSA, 3072 bits).
    type: bool
    default: false
  encryption_key:
    description: Whether to create the key for encryption at rest, 32 random bytes in base64.
    type: bool
    default: false
  admin_kubeconfig:
    description: A kubeconfig with embedded credentials, and a context named after the cluster.
    type: dict
    suboptions:
      path:
        description: Its path on the controller. By default, C(admin.conf) in the state directory.
        type: str
      server:
        description: URL of the API server.
        type: str
        required: true
      servers:
        description:
          - URLs of single API servers by host. Each gets a context C(CLUSTER@HOST), in case the default server is lost.
          - You can change the current context and the namespaces of contexts with C(kubectl config). Runs keep them.
        type: dict
        default: {}
      user:
        description: Common name of the client certificate.
        type: str
        default: kubernetes-admin
      organizations:
        description: Groups of the user.
        type: list
        elements: str
        default: ["system:masters"]
      days:
        description: Maximum lifetime of the client certificate in days.
        type: int
        default: 365
      authority:
        description: Name of the CA that signs the client certificate. The kubeconfig trusts the same CA.
        type: str
        default: cluster
  hosts:
    description:
      - Names of all hosts that may already belong to the cluster. New CAs and secrets are only created if all hosts
        were checked and none belongs to a cluster.
      - Without this and O(facts), everything that is missing is created.
    type: list
    elements: str
  facts:
    description: Name of the variable in which each host has the facts of the role C(preflight).
    type: str
seealso:
  - module: plainkube.cluster.certificates
  - plugin: plainkube.cluster.state_file
    plugin_type: lookup
"""

EXAMPLES = r"""
- name: Create the cluster's CAs
  plainkube.cluster.authorities:
    cluster_name: lab
    state_dir: /home/operator/.plainkube/lab
    authorities:
      - {name: etcd, common_name: lab etcd}
      - {name: cluster, common_name: lab cluster}
    signer: {common_name: lab signer}
    service_account_key: true
    encryption_key: true
    admin_kubeconfig:
      server: https://192.0.2.11:6443
  run_once: true
"""

RETURN = r"""
files:
  description: One entry for each file, starting with the state directory.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Path inside the state directory, or an absolute path.
      type: str
    changed:
      description: Whether it was changed, or would be in check mode.
      type: bool
    reasons:
      description: The reasons for the change.
      type: list
      elements: str
    not_after:
      description: Expiry date in UTC, or none if the file has no certificate.
      type: str
    fingerprint:
      description: SHA-256 of a CA's certificate.
      type: str
  sample:
    - name: pki/etcd.crt
      changed: true
      reasons: [missing]
      not_after: "2036-11-18T11:55:00Z"
      fingerprint: 3a7bd3e2360a3d29eea436fcfb7e44c735d117c42d1c1835420b6b9942dd4f1b
"""
