#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: certificates
short_description: Issue and renew certificates from a CA on the controller
description:
  - Checks all certificates of a host in one round trip, and issues those again that differ from the options.
  - Private keys are created on the host with C(openssl) and never leave it. The keys of the CAs never leave the
    controller.
  - Issues a certificate again, with a new key, if it or its key is missing or damaged, if they do not match, if its
    issuer, subject, SANs or usages differ, if its lifetime is longer than requested, if less than a third of its
    lifetime is left, if it is not valid yet, or if an earlier run was interrupted while issuing it.
  - Lifetimes are reduced by 0 to 10 percent, always by the same amount for the same certificate and host, so that the
    certificates of all hosts do not expire on the same day.
  - The CAs are those that M(plainkube.cluster.authorities) created. In check mode, they can be missing.
author:
  - Plainkube contributors (@plainkube)
attributes:
  check_mode:
    description: Reports what would be issued, and changes nothing.
    support: full
  diff_mode:
    description: Shows the contents of certificates, but never keys.
    support: full
requirements:
  - cryptography (on the controller)
  - openssl (on the host)
options:
  items:
    description: The certificates. Required in a task.
    type: list
    elements: dict
    suboptions:
      name:
        description: Name of this certificate in results, unique on the host.
        type: str
        required: true
      certificate:
        description:
          - Absolute path of the certificate on the host. Missing folders are created with mode 0755.
          - The file also contains the CA's certificate if that is not a root CA.
        type: str
        required: true
      key:
        description: Absolute path of the private key on the host.
        type: str
        required: true
      authority:
        description: Name of the CA that signs the certificate.
        type: str
        required: true
      common_name:
        description: Common name of the subject.
        type: str
        required: true
      organizations:
        description: Organizations of the subject, which Kubernetes uses as groups.
        type: list
        elements: str
        default: []
      dns_names:
        description: DNS names in the SANs.
        type: list
        elements: str
        default: []
      ip_addresses:
        description: IP addresses in the SANs.
        type: list
        elements: str
        default: []
      usages:
        description: Permitted usages of the certificate.
        type: list
        elements: str
        choices: [server, client]
        required: true
      days:
        description: Maximum lifetime in days. By default 365, unless O(items[].minutes) is set.
        type: int
      minutes:
        description: Maximum lifetime in minutes, instead of O(items[].days).
        type: int
      owner:
        description: Owner of both files, as a name or a number.
        type: str
        default: root
      group:
        description: Group of both files, as a name or a number.
        type: str
        default: root
      mode:
        description: Mode of the key. The certificate has 0644.
        type: str
        default: "0600"
  state_dir:
    description: >-
      The state directory of the cluster on the controller. By default, the variable C(plainkube_state_dir) is used.
    type: str
seealso:
  - module: plainkube.cluster.authorities
"""

EXAMPLES = r"""
- name: Issue the certificates of an etcd member
  plainkube.cluster.certificates:
    state_dir: /home/operator/.plainkube/lab
    items:
      - name: etcd-server
        certificate: /etc/etcd/pki/server.crt
        key: /etc/etcd/pki/server.key
        authority: etcd
        common_name: node1
        dns_names: [node1, localhost]
        ip_addresses: [192.0.2.11, 127.0.0.1]
        usages: [server, client]
        owner: etcd
        group: etcd
"""

RETURN = r"""
certificates:
  description: One entry for each item, in the same order.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: The item's name.
      type: str
    changed:
      description: Whether it was changed, or would be in check mode.
      type: bool
    reasons:
      description: The reasons for the change.
      type: list
      elements: str
    not_after:
      description: Expiry date in UTC. In check mode, that of the certificate which would be issued.
      type: str
  sample:
    - {name: etcd-server, changed: true, reasons: [SANs differ], not_after: "2027-10-30T11:55:00Z"}
"""
