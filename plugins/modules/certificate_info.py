#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: certificate_info
short_description: List the certificates in files, on TLS ports, in the state directory and in the API
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns every certificate of each bundle and served chain, soonest expiry first. It verifies none of them, so it
    also lists those that have expired.
  - A place that cannot be read becomes an entry with a problem, and does not fail the task.
  - The host reads O(paths) and asks O(endpoints). It sends back only certificates, even if a file also has a key.
    The controller handles the other options, and without these two, does not connect to the host.
options:
  paths:
    description: Absolute paths of PEM files on the host. A pattern with C(*) may match nothing.
    type: list
    elements: str
  endpoints:
    description: TLS servers that the host asks. They may demand a client certificate.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: Name or IP address of the server.
        type: str
        required: true
      port:
        description: Its TCP port.
        type: int
        default: 443
      name:
        description: Its place in the result. By default, address and port.
        type: str
        default: ""
      server_name:
        description: The name for SNI. By default the address, or with several files, the first name in each of them.
        type: str
        default: ""
      proxy:
        description: URL of an HTTP proxy, with credentials if it needs them.
        type: str
        default: ""
      proxy_protocol:
        description: Send a header of the PROXY protocol first.
        type: bool
        default: false
      files:
        description: Files on the host, one of which the server should serve. They are listed too.
        type: list
        elements: str
        default: []
      certificate:
        description: PEM text of the certificate that the server should serve.
        type: str
        default: ""
      self_signed:
        description: Mark its entries, because the server makes up a certificate that no client verifies.
        type: bool
        default: false
  timeout:
    description: Seconds within which an endpoint must answer.
    type: int
    default: 10
  texts:
    description: PEM texts, by their place in the result.
    type: dict
    default: {}
  state_dir:
    description: State directory on the controller, for its CAs, signers and admin kubeconfig.
    type: path
  kubeconfig:
    description:
      - Kubeconfig file on the controller, for the CA bundles of webhooks, APIServices and CustomResourceDefinitions,
        and for the Secrets that Ingresses and Gateways name. Of a Secret, only C(tls.crt) is kept.
      - With the admin kubeconfig of the inventory's cluster, it connects through SSH if the API does not answer the
        controller.
    type: path
attributes:
  check_mode:
    support: full
    description: It changes nothing.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Compare what the API server serves with its file, and ask a registry
  plainkube.cluster.certificate_info:
    endpoints:
      - {address: 192.0.2.11, port: 6443, files: [/etc/kubernetes/pki/apiserver.crt]}
      - {address: registry.example.org}
  register: found

- name: Show the certificate that expires first
  ansible.builtin.debug:
    msg: "{{ found.certificates | first }}"
"""

RETURN = r"""
certificates:
  description: An entry for each certificate in each place, soonest expiry first, and then the problems.
  returned: success
  type: list
  elements: dict
  contains:
    source:
      description: V(file), V(port), V(text), V(state) or V(api).
      type: str
    host:
      description: The host that has the file or has asked the port. Otherwise empty.
      type: str
    place:
      description: The path, the name of the endpoint or the text, or the kind and name of the object.
      type: str
    problem:
      description: Why the place cannot be read. If it is not empty, the entry describes no certificate.
      type: str
    subject:
      description: The common name, or else the first DNS name.
      type: str
    issuer:
      description: The common name of the issuer.
      type: str
    dns_names:
      description: The DNS names in the certificate.
      type: list
      elements: str
    serial:
      description: The serial number, in hexadecimal.
      type: str
    sha256:
      description: The fingerprint.
      type: str
    not_before:
      description: When it became valid, in UTC.
      type: str
    not_after:
      description: When it expires, in UTC.
      type: str
      sample: "2027-03-01T12:00:00Z"
    differs:
      description: For an endpoint, whether it serves another certificate than it should.
      type: bool
    files:
      description: For an endpoint, its option.
      type: list
      elements: str
    self_signed:
      description: For an endpoint, its option.
      type: bool
"""
