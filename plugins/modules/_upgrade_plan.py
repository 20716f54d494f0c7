#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _upgrade_plan
short_description: "[INTERNAL] Plan an upgrade of Kubernetes"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Fails with all obstacles at once. Needs the role preflight and the module _upgrade_facts on all hosts.
options:
  version:
    description: The new version. If empty, that of a paused upgrade.
    type: str
    required: true
  stop_after:
    description: The last stage of this run.
    type: str
    choices: [snapshot, control_plane, soak, finalize, canary, nodes]
    required: true
  roll_back:
    description: Whether the control plane may go back to the older minor release.
    type: bool
    required: true
  batch_size:
    description: How many nodes are upgraded together.
    type: int
    required: true
  ignore_removed_apis:
    description: Whether to go on although clients have used an API that is removed.
    type: bool
    required: true
  etcd:
    description: The result of M(plainkube.cluster.etcd_info).
    type: dict
    required: true
attributes:
  check_mode:
    support: full
    description: Returns the plan as text, and no stage to run.
  diff_mode:
    support: none
    description: It has no diff.
"""

EXAMPLES = r"""
- name: Plan an upgrade of Kubernetes
  plainkube.cluster._upgrade_plan:
    version: 1.37.3
    stop_after: nodes
    roll_back: false
    batch_size: 1
    ignore_removed_apis: false
    etcd: "{{ etcd }}"
"""

RETURN = r"""
lines:
  description: The plan, for the operator.
  returned: success
  type: list
  elements: str
stages:
  description: The title, hosts and release of each stage that is left.
  returned: success
  type: dict
"""
