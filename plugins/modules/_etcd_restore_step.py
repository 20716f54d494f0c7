# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action plugin etcd_restore_step, which only runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_restore_step
short_description: "[INTERNAL] Decide on the next step of an etcd restore"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Takes the results of M(plainkube.cluster.etcd_restore_info) from every etcd and control-plane host. Returns the next
    state for M(plainkube.cluster.etcd_restore) and the hosts for this step, or refuses with a reason.
  - Call it again with the results of each step, until RV(over). The next run continues an interrupted one in the same
    way. If a step fails on one host, all hosts are rolled back.
  - Run it once for all hosts (C(run_once)). The role C(etcd_restore) does all this.
options:
  answers:
    description: Name of the variable with the result of M(plainkube.cluster.etcd_restore_info) on each host.
    type: str
    required: true
  results:
    description: Name of the variable with the result of M(plainkube.cluster.etcd_restore) on each host.
    type: str
    required: true
  backups:
    description:
      - Name of the variable with the result of C(etcd-backup find) on each etcd host, after a step with RV(find).
      - Without it, there is no such step, and equal values of O(snapshot) count as the same backup.
    type: str
    default: ""
  preparations:
    description:
      - Names of the variables with the results of the tasks that bring the snapshot to the hosts, in their order.
      - If the snapshot cannot be restored, the first of them that has failed gives the reason.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  memory:
    description: RV(memory) of the previous decision in this run. Empty for the first one.
    type: dict
    default: {}
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  confirm:
    description: Must repeat O(cluster) to confirm the restore. Not needed in check mode.
    type: str
    default: ""
  state_dir:
    description: The state directory of the cluster on the controller. Hosts of another cluster are refused.
    type: str
    required: true
  members:
    description: Names of the etcd hosts.
    type: list
    elements: str
    required: true
  addresses:
    description: Addresses of the etcd hosts. The restore is refused if one of them is connected to another member.
    type: list
    elements: str
    default: []
  control_plane:
    description: Names of the control-plane hosts.
    type: list
    elements: str
    required: true
  nodes:
    description: Names of all nodes of the run.
    type: list
    elements: str
    default: []
  absent:
    description: Names of the etcd members in the cluster's record that the inventory lacks.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  proof:
    description: Name of the variable with the result of the proof that the snapshot's Secrets can be decrypted.
    type: str
    default: ""
    version_added: 2.0.0
  lost_nodes:
    description: Names of the hosts that are lost. They must include all of O(absent).
    type: list
    elements: str
    default: []
  source:
    description: Where O(snapshot) is, as in the variable C(etcd_restore_from) of the role.
    type: str
    choices: [controller, hosts, member, repository, kept]
    default: controller
  snapshot:
    description: Path of the snapshot, its name in the backups, or the token of the restore that kept it.
    type: str
    default: ""
  cluster_id:
    description: ID of the cluster that the snapshot is from, if it is not the running one.
    type: str
    default: ""
  member:
    description: Name of the etcd host whose data is restored on all hosts, with O(source=member).
    type: str
    default: ""
  undo:
    description: Undo the latest restore instead.
    type: bool
    default: false
  again:
    description:
      - Token of the latest finished restore, to restore the same source again. V(true) stands for any token.
      - Without it, a run with that source only starts what is stopped.
    type: str
    default: ""
  folder:
    description: The folder on the hosts that is removed at the end. A snapshot with O(source=hosts) must not be in it.
    type: str
    default: ""
attributes:
  check_mode:
    description: Returns only the first step, and the titles of the following ones.
    support: full
  diff_mode:
    description: Nothing changes.
    support: none
seealso:
  - module: plainkube.cluster.etcd_restore
  - module: plainkube.cluster.etcd_restore_info
"""

EXAMPLES = r"""
- name: Decide on the next step
  plainkube.cluster._etcd_restore_step:
    answers: restore_of_host
    results: step_of_host
    memory: "{{ next.memory | default({}) }}"
    cluster: production
    confirm: production
    state_dir: /home/operator/.plainkube/production
    members: [alpha, beta, gamma]
    control_plane: [alpha, beta, gamma]
    snapshot: /var/backups/etcd.db
  register: next
  run_once: true
"""

RETURN = r"""
over:
  description: Whether nothing is left to do.
  returned: always
  type: bool
notes:
  description: Sentences for the operator, at the start and at the end of a restore.
  returned: success
  type: list
  elements: str
title:
  description: What the step does.
  returned: success
  type: str
  sample: Stop the members
state:
  description: O(plainkube.cluster.etcd_restore#module:state) of the step.
  returned: success
  type: str
  sample: stopped
hosts:
  description: Names of the hosts for this step.
  returned: success
  type: list
  elements: str
  sample: [alpha, beta, gamma]
writers:
  description: Whether the step is for the units that write to etcd, and not for members.
  returned: success
  type: bool
token:
  description: Token of the restore that the step is for.
  returned: always
  type: str
  sample: restore-20261121T030000Z-5f1e
run:
  description: O(plainkube.cluster.etcd_restore#module:run) of the step, empty in check mode.
  returned: success
  type: str
source:
  description: O(plainkube.cluster.etcd_restore#module:source) of the step.
  returned: success
  type: str
giver:
  description: Name of the host whose data is restored on all hosts. Empty if the snapshot comes from elsewhere.
  returned: success
  type: str
kept:
  description: Token of the restore that kept this data. Empty for the live data.
  returned: success
  type: str
revision:
  description: The newest revision on any host.
  returned: success
  type: int
cluster_ids:
  description: IDs of the clusters to which the members belong. Empty if they were restored from the same snapshot.
  returned: success
  type: list
  elements: str
find:
  description: Whether the next decision needs O(backups).
  returned: success
  type: bool
backup:
  description: ID of the backup that was found, in the decision that follows RV(find). Otherwise empty.
  returned: success
  type: str
look:
  description: Whether the next decision needs new information from all hosts, and not only the results of this step.
  returned: success
  type: bool
memory:
  description: The value of O(memory) for the next decision.
  returned: success
  type: dict
taken_over:
  description: Whether a later run controls the hosts now, so that this one must not change them.
  returned: failure
  type: bool
"""
