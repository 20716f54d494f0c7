#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_restore_choice
short_description: "[INTERNAL] Say which backup or file a restore of etcd uses, for the role etcd_restore"
description:
  - Internal. Do not use it in a task.
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
options:
  source:
    description: Where the snapshot is.
    type: str
    choices: [controller, hosts, repository]
    required: true
  snapshot:
    description: Path of the file.
    type: str
    default: ""
  answers:
    description: Name of the variable with what each host has found.
    type: str
    required: true
  members:
    description: Names of the etcd hosts.
    type: list
    elements: str
    required: true
  cluster_ids:
    description: IDs of the clusters that the snapshot may be from.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    support: full
    description: Changes nothing.
  diff_mode:
    support: none
    description: Changes nothing.
"""

EXAMPLES = r"""
- name: Restore etcd, which uses this module
  ansible.builtin.import_role:
    name: plainkube.cluster.etcd_restore
"""

RETURN = r"""
id:
  description: ID of the backup, or SHA-256 of the file. Empty if no host could be asked.
  returned: success
  type: str
holders:
  description: Names of the hosts that can fetch the backup.
  returned: success
  type: list
  elements: str
notes:
  description: Sentences for the operator.
  returned: success
  type: list
  elements: str
"""
