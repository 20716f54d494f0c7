#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _lost_secrets
short_description: "[INTERNAL] Recover shared secrets that the controller's state directory has lost"
version_added: 1.0.0
description:
  - Recovers the key for encryption at rest and the service-account key from a control-plane host if they are missing in
    the state directory of an existing cluster.
  - If the hosts have a newer signer than the folder, with the proof that it is this cluster's, recovers its key for
    M(plainkube.cluster.authorities).
  - Otherwise, does nothing and connects to no host.
  - Run it on all control-plane hosts. The first one that has a secret provides it.
  - Fails if something is missing that no host has, such as the key of a CA, or if the folder belongs to another
    cluster.
author:
  - Plainkube contributors (@plainkube)
attributes:
  check_mode:
    description: Reports what would be recovered.
    support: full
  diff_mode:
    description: Secrets are never shown.
    support: none
requirements:
  - cryptography (on the controller)
options:
  state_dir:
    description: >-
      Absolute path of the state directory on the controller. By default, the variable C(plainkube_state_dir) is used.
    type: str
  cluster_name:
    description: Name of the cluster. By default, the variable C(plainkube_cluster_name) is used.
    type: str
  hosts:
    description: Names of all hosts of the cluster.
    type: list
    elements: str
    required: true
  facts:
    description: Name of the variable in which each host has the result of M(plainkube.cluster._preflight_info).
    type: str
    required: true
seealso:
  - module: plainkube.cluster.authorities
"""

EXAMPLES = r"""
- name: Recover shared secrets that the state directory has lost
  plainkube.cluster._lost_secrets:
    hosts: "{{ groups['all'] }}"
    facts: facts_of_host
"""

RETURN = r"""
files:
  description: Files of the state directory that were recovered from this host.
  returned: success
  type: list
  elements: str
  sample: [secrets/encryption-key]
"""
