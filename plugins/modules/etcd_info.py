#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_info
short_description: Read the status of an etcd cluster, and what may be done to it
description:
  - Queries all members at once, including those that are only in etcd's member list. Lists what could not be read under
    RV(unreadable), with the reason. Does not fail if members are down or there is no quorum.
  - Compares the data of the members by HashKV at one revision, and their revisions with the raft log. Healthy members
    can have different data, and nothing else shows that.
  - Reports for each member whether it can be stopped now.
  - Fails only if no endpoint answers, or if the options are wrong.
  - The whole call takes at most O(timeout). Increase it for databases of several gigabytes, because hashing takes about
    half a second per gigabyte.
  - Supports etcd 3.3 to 3.7. Values that an older version does not report are null.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  compare_data:
    description: Whether to compare the members' data. Each member has to read its whole database for that.
    type: bool
    default: true
attributes:
  check_mode:
    support: full
    description: It never changes anything.
  diff_mode:
    support: none
    description: It never changes anything.
"""

EXAMPLES = r"""
- name: Read the status of etcd
  plainkube.cluster.etcd_info:
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379", "https://192.0.2.13:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
  register: etcd

- name: Stop the member on this host only if the cluster stays healthy
  ansible.builtin.assert:
    that: (etcd.members | selectattr('name', '==', inventory_hostname) | first).safe_to_stop
    fail_msg: "{{ (etcd.members | selectattr('name', '==', inventory_hostname) | first).unsafe_reason }}"
"""

RETURN = r"""
healthy:
  description: Whether RV(problems) is empty.
  returned: success
  type: bool
  sample: true
problems:
  description: Everything that is wrong, one sentence each, with what to do.
  returned: success
  type: list
  elements: str
  sample: ["etcd-3 (8e9e05c52164694d) is not healthy: no answer within 2.5 s"]
unreadable:
  description: What could not be read.
  returned: success
  type: list
  elements: dict
  contains:
    what:
      description: status, members, health, cluster version, alarms or hash.
      type: str
    endpoint:
      description: The endpoint that was asked.
      type: str
    why:
      description: The reason.
      type: str
cluster_id:
  description: Hexadecimal ID of the cluster. Empty if the members belong to different clusters.
  returned: success
  type: str
  sample: cdf818194e3a8c32
cluster_version:
  description: The version that all members support together. Empty if it could not be read.
  returned: success
  type: str
  sample: 3.7.0
leader:
  description: Name of the leader, empty if there is none.
  returned: success
  type: str
  sample: etcd-1
learners:
  description: Names of the members without a vote.
  returned: success
  type: list
  elements: str
quorum:
  description: The number of votes.
  returned: success
  type: dict
  contains:
    voters:
      description: Voting members.
      type: int
    healthy:
      description: Healthy voting members.
      type: int
    wanted:
      description: How many of them the cluster needs.
      type: int
    margin:
      description: How many more can fail before the quorum is lost. Negative if it is lost already.
      type: int
    reached:
      description: Whether the cluster can commit.
      type: bool
alarms:
  description: Active alarms.
  returned: success
  type: list
  elements: dict
  contains:
    member:
      description: Name of the member that raised it.
      type: str
    id:
      description: Its hexadecimal ID.
      type: str
    alarm:
      description: NOSPACE or CORRUPT.
      type: str
revision:
  description: The newest revision of all members.
  returned: success
  type: int
  sample: 48213
compact_revision:
  description: The revision up to which history is compacted; null if it was not read or differs.
  returned: success
  type: int
  sample: 45000
hash_revision:
  description: The revision at which the data was compared. Null if it was not.
  returned: success
  type: int
  sample: 48213
data_compared:
  description: Names of the members whose data was compared.
  returned: success
  type: list
  elements: str
data_agree:
  description: Whether all of them have the same data. Null if they could not be compared.
  returned: success
  type: bool
  sample: true
members:
  description: The members, sorted by name. Members that have never started come last.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Its name, empty if it has never started.
      type: str
    id:
      description: Its hexadecimal ID.
      type: str
    endpoint:
      description: The endpoint at which it was asked.
      type: str
    peer_urls:
      description: The URLs at which other members reach it.
      type: list
      elements: str
    client_urls:
      description: The URLs that it announces to clients.
      type: list
      elements: str
    learner:
      description: Whether it is a learner, without a vote.
      type: bool
    leader:
      description: Whether it is the leader.
      type: bool
    answers:
      description: Whether it reported its status.
      type: bool
    healthy:
      description: Whether it can commit.
      type: bool
    health_reason:
      description: The reason if it is not healthy.
      type: str
    version:
      description: Version of its server.
      type: str
    storage_version:
      description: Version of its database schema. Since 3.6.
      type: str
    db_size:
      description: Size of the database file in bytes.
      type: int
    db_size_in_use:
      description: Used part of the file in bytes. Since 3.4.
      type: int
    db_quota:
      description: Maximum size of the file in bytes. Since 3.6.
      type: int
    fragmentation:
      description: Unused part of the file, from 0 to 1.
      type: float
    revision:
      description: Its revision.
      type: int
    compact_revision:
      description: The revision up to which its history is compacted.
      type: int
    raft_term:
      description: Its raft term.
      type: int
    raft_index:
      description: The newest committed raft entry that it knows.
      type: int
    raft_applied_index:
      description: The newest raft entry that it has applied. With 3.3, this is the newest committed entry.
      type: int
    lag:
      description: Raft entries that it has not applied yet.
      type: int
    hash:
      description: HashKV at RV(hash_revision).
      type: int
    unconnected:
      description: The names of the healthy members to which this healthy member has no connection.
      type: list
      elements: str
      version_added: 2.0.0
    safe_to_stop:
      description: Whether the remaining members keep a quorum with the same data if this one stops.
      type: bool
    unsafe_reason:
      description: The reason if it is not safe.
      type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._etcd.cluster_io import survey
from ..module_utils._etcd_members.facts import cluster_facts


def main() -> None:
    module = AnsibleModule(
        argument_spec={**CONNECTION_ARGUMENTS, "compare_data": {"type": "bool", "default": True}},
        supports_check_mode=True,
    )
    try:
        view = survey(connection_from(module.params), hashes=module.params["compare_data"])
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, **cluster_facts(view))


if __name__ == "__main__":
    main()
