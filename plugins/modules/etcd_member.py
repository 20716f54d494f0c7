#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member
short_description: Add a member to an etcd cluster, give it its vote, or remove it
description:
  - Changes the member list of the cluster. Does not start or stop a member. Start a new member with RV(initial_cluster)
    and C(--initial-cluster-state=existing).
  - To add a member safely, add it as a learner, start it, and promote it when it has caught up. O(state=promoted) waits
    for that.
  - To replace a lost member, remove it first, then add the new one.
  - Refuses a change that would cost the quorum, a new member while another one is down, and a second learner.
  - Before it removes the leader, the leadership moves to another healthy member.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
  - plainkube.cluster._claim
options:
  state:
    description:
      - "V(present): the member exists, with or without a vote."
      - "V(promoted): the member has a vote."
      - "V(absent): the member does not exist."
      - "V(replaced): a member that is down, or has different data than the others, is removed and added again as a
        learner, so that it can start without data. A healthy member, or one that is already joining, is not changed.
        Nothing changes while another member is down."
    type: str
    choices: [present, promoted, absent, replaced]
    default: present
  name:
    description:
      - The member's name. A new member has none until it starts for the first time.
      - If O(peer_urls) is given too, both must belong to the same member.
    type: str
  peer_urls:
    description: The URLs at which the other members reach it. Required for O(state=present) and O(state=replaced).
    type: list
    elements: str
    default: []
  learner:
    description: Whether O(state=present) adds the member as a learner, without a vote. Needs etcd 3.4 or newer.
    type: bool
    default: true
  wait:
    description:
      - Seconds to wait until a learner has caught up (O(state=promoted)), and until each change is visible.
      - For five seconds after a member started, etcd considers it unhealthy and refuses changes. The module waits for
        that too.
    type: float
    default: 60.0
attributes:
  check_mode:
    support: full
    description: Returns what it would do, or why it is not safe.
  diff_mode:
    support: full
    description: Shows the member list.
"""

EXAMPLES = r"""
- name: Remove the lost member
  plainkube.cluster.etcd_member:
    name: etcd-3
    state: absent
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key

- name: Add the new member as a learner
  plainkube.cluster.etcd_member:
    name: etcd-3
    peer_urls: ["https://192.0.2.13:2380"]
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
  register: added

- name: Promote it once it has caught up, after it was started with added.initial_cluster
  plainkube.cluster.etcd_member:
    peer_urls: ["https://192.0.2.13:2380"]
    state: promoted
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
"""

RETURN = r"""
action:
  description: The change that was made, or would be in check mode - add, promote, remove, replace, or empty.
  returned: success
  type: str
  sample: add
member:
  description: The member after the change, or before its removal. Empty if it does not exist.
  returned: success
  type: dict
  contains:
    name:
      description: Its name, empty if it has not started yet.
      type: str
    id:
      description: Its hexadecimal ID. Empty in check mode if it would be added.
      type: str
    peer_urls:
      description: The URLs at which other members reach it.
      type: list
      elements: str
    learner:
      description: Whether it is a learner, without a vote.
      type: bool
members:
  description: The member list after the change, or as it would be.
  returned: success
  type: list
  elements: str
  sample: ["etcd-1 https://192.0.2.11:2380", "(not started) https://192.0.2.13:2380 learner"]
initial_cluster:
  description: The value of C(--initial-cluster) for the first start of the member.
  returned: success
  type: str
  sample: etcd-1=https://192.0.2.11:2380,etcd-3=https://192.0.2.13:2380
"""

import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import EtcdError, PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, Connection, Refused, connection_from
from ..module_utils._etcd.cluster import Member, Seen, View, data_agree, hexadecimal
from ..module_utils._etcd.cluster_io import Deadline, MemberApi, move_leader, once, survey, wait_for
from ..module_utils._etcd_members.members import (
    ABSENT,
    PRESENT,
    PROMOTED,
    REPLACED,
    Step,
    Wanted,
    describe,
    find_member,
    initial_cluster,
    members_after,
    plan_member,
    promotion_refusal,
    wanted_faults,
)
from ..module_utils._host.run_lock import holding

ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    "claim": {"type": "str"},
    "state": {"type": "str", "choices": [PRESENT, PROMOTED, ABSENT, REPLACED], "default": PRESENT},
    "name": {"type": "str"},
    "peer_urls": {"type": "list", "elements": "str", "default": []},
    "learner": {"type": "bool", "default": True},
    "wait": {"type": "float", "default": 60.0},
}

PASSING = (
    # etcd does not count members that started less than five seconds ago.
    "unhealthy cluster",
    # A new member's ID is derived from its URLs and the current second. If such a member was added and removed within
    # that second, the new one gets the same ID, which etcd never accepts again.
    "member not found",
)


def act(connection: Connection, view: View, step: Step, wanted: Wanted, seconds: float) -> View:
    """Do a step and return the cluster once its members know of it."""
    if step.action == "replace":
        if step.seen and step.seen.member:
            old = Wanted(ABSENT, step.seen.name, step.seen.member.peer_urls)
            view = act(connection, view, Step("remove", step.seen), old, seconds)
        return act(connection, view, Step("add"), replace(wanted, state=PRESENT), seconds)
    if step.action == "remove" and step.seen:
        gone = step.seen
        view = hand_over(connection, view, gone, seconds)
        change(connection, view, wanted, seconds, gone, lambda api: api.remove(gone.id))
        return wait_for(
            connection,
            # After the removal of its leader, a cluster first has to elect another.
            lambda now: (
                "it is still in the member list" if now.find(id=gone.id) else "" if now.has_quorum else "no leader yet"
            ),
            seconds,
            what=f"removing {gone.title}",
        )
    if step.action == "add":
        change(connection, view, wanted, seconds, None, lambda api: api.add(wanted.peer_urls, wanted.learner))
        return wait_for(
            connection,
            lambda now: "" if now.find(peer_urls=wanted.peer_urls) else "it is not in the member list yet",
            seconds,
            what=f"adding {wanted.title}",
        )
    wait_for(connection, lambda now: promotion_refusal(now, wanted), seconds, what=f"promoting {wanted.title}")
    return promote(connection, wanted, seconds)


def change(
    connection: Connection,
    view: View,
    wanted: Wanted,
    seconds: float,
    gone: Seen | None,
    tell: Callable[[MemberApi], Any],
) -> None:
    """Ask the leader to change the member list. Repeats while etcd refuses for a temporary reason and nothing else
    prevents the change."""
    deadline = Deadline(seconds)
    while True:
        try:
            once(connection, asked(view, gone).endpoint, tell)
            return
        except Refused as error:
            if deadline.over or not any(reason in error.reason for reason in PASSING):
                raise
        time.sleep(min(0.2, deadline.left))
        view = survey(connection, hashes=False)
        if not plan_member(view, wanted).action:
            return


def promote(connection: Connection, wanted: Wanted, seconds: float) -> View:
    """Promote a learner, repeating until the leader considers it in sync, and compare its data with the others'."""

    def still_learner(now: View) -> str:
        seen = find_member(now, wanted)
        if seen is None or not seen.learner:
            return ""
        learner = seen
        # Raises the leader's reason for refusing, such as a learner that is not in sync yet.
        once(connection, asked(now).endpoint, lambda api: api.promote(learner.id))
        return "it is still a learner"

    wait_for(connection, still_learner, seconds, what=f"promoting {wanted.title}")

    def unhealthy(now: View) -> str:
        seen = find_member(now, wanted)
        return (
            "" if seen and seen.healthy and seen.hash else (seen.health_reason if seen else "") or "it does not answer"
        )

    view = wait_for(connection, unhealthy, seconds, hashes=True, what=f"checking {wanted.title} after its promotion")
    if data_agree(view) is False:
        raise EtcdError(
            f"{wanted.title} was promoted, but the members hold different data: find the wrong member with etcd_info "
            "and remove it"
        )
    return view


def asked(view: View, but: Seen | None = None) -> Seen:
    """Return the healthy member to send a change to: the leader, unless the change concerns it."""
    able = [seen for seen in view.voters if seen.healthy and not (but and seen.id == but.id)]
    if not able:
        raise EtcdError("no other healthy member can make this change")
    return max(able, key=lambda seen: seen.leads)


def hand_over(connection: Connection, view: View, gone: Seen, seconds: float) -> View:
    """Transfer leadership if the leader is to be removed, so that no election interrupts clients."""
    if view.leader is None or view.leader.id != gone.id:
        return view
    return move_leader(connection, view, asked(view, gone), seconds)


def facts(member: Member | None) -> dict[str, Any]:
    """Return the facts about a member."""
    if member is None:
        return {}
    return {
        "name": member.name,
        "id": hexadecimal(member.id) if member.id else "",
        "peer_urls": list(member.peer_urls),
        "learner": member.learner,
    }


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    params = module.params
    wanted = Wanted(params["state"], params["name"] or "", tuple(params["peer_urls"]), params["learner"])
    try:
        faults = wanted_faults(wanted)
        if faults:
            raise EtcdError("; ".join(faults))
        connection = connection_from(params)
        view = survey(connection, hashes=wanted.state == REPLACED)
        step = plan_member(view, wanted)
        before = tuple(seen.member for seen in view.members if seen.member)
        after = members_after(before, step, wanted)
        if step.action and not module.check_mode:
            with holding(params["claim"]):
                view = act(connection, view, step, wanted, params["wait"])
            after = tuple(seen.member for seen in view.members if seen.member)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    gone = step.seen.member if step.action == "remove" and step.seen else None
    own = [member for member in after if set(member.peer_urls) & set(wanted.peer_urls) or member.name == wanted.name]
    module.exit_json(
        changed=bool(step.action),
        action=step.action,
        member=facts(gone or (own[0] if own else None)),
        members=describe(after),
        initial_cluster=initial_cluster(after, wanted),
        diff={"before": "\n".join([*describe(before), ""]), "after": "\n".join([*describe(after), ""])},
    )


if __name__ == "__main__":
    main()
