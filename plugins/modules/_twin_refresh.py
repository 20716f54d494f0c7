#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin _twin_refresh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _twin_refresh
short_description: "[INTERNAL] Copy another cluster's objects from its backup"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Reads passwords and keys from the variables of the role C(twin). See C(docs/twin.md).
options:
  step:
    description: V(check) only looks for reasons to refuse.
    type: str
    choices: [check, copy]
    required: true
  of:
    description: Name of the other cluster.
    type: str
    required: true
  repository:
    description: Its backup repository.
    type: str
    required: true
  snapshot:
    description: The backup to copy.
    type: str
    required: true
  state_dir:
    description: Its state directory.
    type: str
    required: true
  sftp_known_hosts:
    description: Lines of a known_hosts file.
    type: str
    required: true
  directory:
    description: Working directory on the host.
    type: str
    required: true
  service_cidrs:
    description: The twin's Service networks.
    type: str
    required: true
  exclude:
    description: Patterns for objects that are not copied.
    type: list
    elements: str
    required: true
  running_namespaces:
    description: Namespaces in which the twin may have pods.
    type: list
    elements: str
    required: true
attributes:
  check_mode:
    support: full
    description: Names the backup, and does not read it.
  diff_mode:
    support: none
    description: There is no diff.
"""

EXAMPLES = r"""
- name: Copy another cluster's objects from its backup
  plainkube.cluster._twin_refresh:
    step: copy
    of: production
    repository: /srv/backups
    snapshot: newest
    state_dir: ~/.plainkube/production
    sftp_known_hosts: ""
    directory: /var/lib/etcd-backup
    service_cidrs: 10.96.0.0/16
    exclude: []
    running_namespaces: []
"""

RETURN = r"""
report:
  description: Lines for the user.
  returned: success
  type: list
  elements: str
"""
