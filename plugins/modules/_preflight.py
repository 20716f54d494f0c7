# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action preflight, which runs only on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _preflight
short_description: "[INTERNAL] Check all hosts of the play before anything is changed on them"
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Evaluates what M(plainkube.cluster._preflight_info) read on all hosts of the play, and fails once with all problems.
  - Reports for each problem the host, what was found and expected, and what to do. Less serious problems are warnings.
  - Also compares the hosts with each other, so run it once for all of them (C(run_once)).
  - Fails if a host of the play has no facts. An unreachable host that is not in O(needed) only causes a warning.
  - With O(hosts), also compares the controller's state directory with the cluster of the hosts. Fails if a host belongs
    to another cluster, or if something is missing in the folder that no host has.
  - With O(hosts), also fails if the cluster has another control-plane host, and warns about other nodes that are not in
    the list.
options:
  facts:
    description: Name of the variable in which the facts of each host were registered.
    type: str
    required: true
  needed:
    description: Names of the hosts that must be reachable. By default, all hosts.
    type: list
    elements: str
  hosts:
    description: Names of all hosts of the cluster, including those that are not in this play.
    type: list
    elements: str
  cluster_name:
    description: Name of the cluster. Required with O(hosts).
    type: str
  state_dir:
    description: The controller's state directory of the cluster. Required with O(hosts).
    type: str
  kubernetes_version:
    description:
      - The requested Kubernetes version, to get RV(versions). If empty, a running cluster keeps its versions of
        Kubernetes, etcd and containerd, and a warning shows newer ones. A new cluster gets the newest.
      - If these versions are unknown, or no longer in the catalogue, that is an error.
    type: str
    version_added: 1.0.0
  component_versions:
    description: Requested versions of other components, as in C(plainkube_versions).
    type: dict
    default: {}
    version_added: 1.0.0
  checksums:
    description: Checksums that add versions to the catalogue, as in C(plainkube_artifact_checksums).
    type: dict
    default: {}
    version_added: 1.0.0
  controller_packages:
    description: Python packages that later tasks need on the controller.
    type: list
    elements: str
    default: []
    version_added: 1.0.0
  _keep_versions:
    description: Internal. A running cluster keeps its versions, whatever the other options say.
    type: bool
    default: false
    version_added: 1.1.0
  _left_out:
    description: Internal. The versions of the hosts of O(needed) that are not in the play.
    type: list
    elements: dict
    default: []
    version_added: 1.1.0
attributes:
  check_mode:
    description: Does the same in check mode.
    support: full
  diff_mode:
    description: Nothing changes.
    support: none
"""

EXAMPLES = r"""
- name: Check the requirements on all hosts
  plainkube.cluster._preflight:
    facts: facts_of_host
  run_once: true
"""

RETURN = r"""
versions:
  description: The version of each component, empty without O(kubernetes_version).
  returned: success
  type: dict
complete_hosts:
  description: The hosts that lack no package, user or artifact.
  returned: success
  type: list
  elements: str
  version_added: 1.0.0
msg:
  description: The number of errors, or of checked hosts.
  returned: always
  type: str
faults:
  description: All errors.
  returned: on failure
  type: list
  elements: str
warnings:
  description: Problems that do not prevent the installation. Ansible shows each of them.
  returned: always
  type: list
  elements: str
"""
