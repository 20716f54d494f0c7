#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _upgrade_facts
short_description: "[INTERNAL] Find out whether a host can take a new Kubernetes"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Checks artifacts and disk space, and lets the new programs check their command lines. Needs the role preflight.
options:
  version:
    description: The new version. If empty, it only reads the state of the host.
    type: str
    required: true
  snapshots:
    description: The directory for snapshots of etcd.
    type: str
    required: true
attributes:
  check_mode:
    support: full
    description: The programs of a trial are fetched into a temporary directory, which is removed afterwards.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Find out whether a host can take a new Kubernetes
  plainkube.cluster._upgrade_facts:
    version: 1.37.3
    snapshots: /var/lib/etcd-snapshots/upgrade
"""

RETURN = r"""
refusals:
  description: Why the host cannot run the version.
  returned: success
  type: list
  elements: str
"""
