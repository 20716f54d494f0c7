#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_defragment
short_description: Defragment etcd members one at a time
description:
  - A member does not answer while it is defragmented, for about 5 seconds per gigabyte. So this module only defragments
    members with a large file that is mostly unused, one at a time, followers first. Before it is the leader's turn, the
    leadership moves to a member that is finished.
  - Starts only if all voting members are healthy, up to date and have the same data. Checks again before each member,
    and compares the data at the end. Skips learners.
  - A cluster with a single member does not answer in the meantime.
  - Use it occasionally, not in every run. It works during a NOSPACE alarm, but does not disarm it.
  - Needs etcd 3.4 or newer, because 3.3 does not report how much of a file is in use.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
  - plainkube.cluster._claim
options:
  min_fragmentation:
    description: Minimum unused part of the file, from 0 to 1.
    type: float
    default: 0.45
  min_size:
    description: Minimum size of the file in bytes.
    type: int
    default: 104857600
  compact_if_full:
    description:
      - During a NOSPACE alarm, first drop all old revisions, and defragment all voting members whatever the minimums
        are. Clients that watch from an older revision must read their keys again.
    type: bool
    default: false
    version_added: 1.2.0
  defragment_timeout:
    description: Timeout in seconds for one member.
    type: float
    default: 600.0
  wait:
    description: Seconds to wait after each member until the cluster is healthy again.
    type: float
    default: 60.0
attributes:
  check_mode:
    support: full
    description: Returns the members that it would defragment.
  diff_mode:
    support: none
    description: The result contains the sizes.
"""

EXAMPLES = r"""
- name: Free unused space in etcd's databases
  plainkube.cluster.etcd_defragment:
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379", "https://192.0.2.13:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
  run_once: true
"""

RETURN = r"""
members:
  description: All members that answer, in the order of defragmentation.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Its name.
      type: str
    defragmented:
      description: Whether it was defragmented, or would be in check mode.
      type: bool
    reason:
      description: Why it was skipped.
      type: str
    fragmentation:
      description: Unused part of the file before, from 0 to 1.
      type: float
    size_before:
      description: Size of the file before, in bytes.
      type: int
    size_after:
      description: Size of the file afterwards, in bytes. An estimate in check mode.
      type: int
    seconds:
      description: How long it took.
      type: float
compacted:
  description: Whether old revisions were dropped, or would be in check mode.
  returned: success
  type: bool
  version_added: 1.2.0
leader_moved_to:
  description: Name of the new leader if leadership moved, or would move in check mode. Otherwise empty.
  returned: success
  type: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import EtcdError, PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, Connection, connection_from
from ..module_utils._etcd.cluster import View
from ..module_utils._etcd.cluster_io import move_leader, once, survey, wait_for
from ..module_utils._etcd_members.members import Candidate, candidates, defragment_refusal, next_leader
from ..module_utils._host.run_lock import holding

ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    "claim": {"type": "str"},
    "min_fragmentation": {"type": "float", "default": 0.45},
    "min_size": {"type": "int", "default": 100 * 1024 * 1024},
    "compact_if_full": {"type": "bool", "default": False},
    "defragment_timeout": {"type": "float", "default": 600.0},
    "wait": {"type": "float", "default": 60.0},
}


def facts(one: Candidate) -> dict[str, Any]:
    """Return the facts about a member before any change."""
    status = one.seen.status
    in_use = status.db_size_in_use if status else None
    return {
        "name": one.seen.name,
        "defragmented": not one.left_alone,
        "reason": one.left_alone,
        "fragmentation": round(one.part, 4),
        "size_before": one.size,
        "size_after": one.size if one.left_alone or in_use is None else in_use,
        "seconds": 0.0,
    }


def defragment(
    connection: Connection, view: View, one: Candidate, params: dict[str, Any], told: dict[str, Any]
) -> View:
    """Defragment one member, after moving leadership away from it, and return the cluster once it is healthy again."""
    wait = params["wait"]
    if view.leader and view.leader.id == one.seen.id and len(view.voters) > 1:
        view = move_leader(connection, view, next_leader(view), wait)
    if params["compact_if_full"] and view.is_full:
        # The API server cannot do this, because its compaction begins with a write.
        once(connection, one.seen.endpoint, lambda api: api.compact(view.revision or 0, params["defragment_timeout"]))
    begin = time.monotonic()
    once(connection, one.seen.endpoint, lambda api: api.defragment(params["defragment_timeout"]))
    told["seconds"] = round(time.monotonic() - begin, 3)
    view = wait_for(connection, defragment_refusal, wait, what=f"defragmenting {one.seen.title}")
    seen = view.find(id=one.seen.id)
    if seen and seen.status:
        told["size_after"] = seen.status.db_size
    return view


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    params = module.params
    members: list[dict[str, Any]] = []
    done: list[str] = []
    moved_to = ""
    try:
        if not 0 <= params["min_fragmentation"] < 1:
            raise EtcdError(
                f"min_fragmentation: must be at least 0 and less than 1, not {params['min_fragmentation']:g}"
            )
        connection = connection_from(params)
        view = survey(connection)
        compacts = params["compact_if_full"] and view.is_full
        # Until later writes, members count the pages that a compaction has freed as used.
        found = candidates(view, *((0, 0) if compacts else (params["min_fragmentation"], params["min_size"])))
        members = [facts(one) for one in found]
        due = [(one, told) for one, told in zip(found, members) if not one.left_alone]
        refusal = defragment_refusal(view) if due else ""
        if refusal:
            names = ", ".join(one.seen.title for one, _told in due)
            raise EtcdError(f"cannot defragment {names} now: {refusal}")
        leader = view.leader
        if leader and len(view.voters) > 1 and any(one.seen.id == leader.id for one, _told in due):
            moved_to = next_leader(view).name
        if not module.check_mode:
            for one, told in due:
                with holding(params["claim"]):
                    view = defragment(connection, view, one, params, told)
                done.append(one.seen.name)
            if due:
                wait_for(
                    connection,
                    defragment_refusal,
                    params["wait"],
                    hashes=True,
                    what="comparing the members",
                )
    except PlainkubeError as error:
        module.fail_json(msg=str(error), changed=bool(done), defragmented=done)
    module.exit_json(changed=bool(due), members=members, compacted=compacts and bool(due), leader_moved_to=moved_to)


if __name__ == "__main__":
    main()
