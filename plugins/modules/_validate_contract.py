# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action validate_contract, which runs only on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _validate_contract
short_description: "[INTERNAL] Validate the inventory and variables of a cluster"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Checks the groups and all C(plainkube_*) variables of all hosts of the cluster, and the types of all role variables
    that the inventory or the command line sets. Fails once, with all mistakes.
  - An unknown C(plainkube_*) variable is an error. Warns about unknown variables that start with the name of a role,
    about Kubespray's addresses and networks, and about role variables that replace a C(plainkube_*) variable.
  - Variables that depend on facts or on the role itself are checked later, by the role.
  - Reports for each mistake the host (or C(inventory) if it concerns all hosts), the variable, what was found and
    expected, and what to do.
  - Runs on the controller and connects to no host.
options:
  require_complete:
    description:
      - >-
        Also require that every etcd and control-plane host takes part in the play, so that C(--limit) cannot leave out
        a member of a quorum.
      - Meant for plays on all hosts of the cluster.
    type: bool
    default: false
  certificates:
    description:
      - >-
        Also check the files on the controller with the certificates and keys of the ingress and the edge.
    type: bool
    default: false
attributes:
  check_mode:
    description: Does the same in check mode.
    support: full
  diff_mode:
    description: Nothing changes.
    support: none
"""

EXAMPLES = r"""
- name: Validate the inventory and variables
  plainkube.cluster._validate_contract:
    certificates: true
  run_once: true
"""

RETURN = r"""
msg:
  description: The number of errors, or a message that there are none.
  returned: always
  type: str
topology:
  description: The hosts of the cluster. The result also has all other facts of P(plainkube.cluster.facts#lookup).
  returned: success
  type: dict
faults:
  description: All errors.
  returned: on failure
  type: list
  elements: str
"""
