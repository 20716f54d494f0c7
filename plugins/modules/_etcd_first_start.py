#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_first_start
short_description: "[INTERNAL] Decide how an etcd member without data may start"
description:
  - Returns whether the member creates a new cluster with the others, or joins an existing one that expects it.
  - Refuses if the member has lost its data. It would vote as if it had never seen any data, and two such members of
    three could create an empty cluster.
  - Queries the other members at their peer addresses, where they answer without a quorum too.
  - Assumes that a host that does not answer may have data. Changes nothing.
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
options:
  cluster:
    description: Name of the cluster, for the commands in messages.
    type: str
    required: true
  name:
    description: Name of the member.
    type: str
    required: true
  members:
    description: Peer URL of each etcd member by name, including this one.
    type: dict
    required: true
  with_data:
    description: >-
      Names of the members whose hosts have data. By default, those on which the role C(preflight) or C(etcd) has found
      data in this run. Without these roles, those with the fact C(etcd_has_data).
    type: list
    elements: str
  unseen:
    description: Names of the members whose hosts were not inspected in this run. By default, found in the same way.
    type: list
    elements: str
  environment_file:
    description: File that defines how the member starts without data, as written by the role etcd.
    type: path
    default: /etc/etcd/members.env
  ca_cert:
    description: File with the certificate of the CA that signs the members' certificates.
    type: path
  client_cert:
    description: File with this member's peer certificate.
    type: path
  client_key:
    description: File with the private key of O(client_cert).
    type: path
  timeout:
    description: Timeout in seconds for the answer of a member.
    type: float
    default: 5.0
  deadline:
    description: Seconds to wait for members that have data but do not answer.
    type: int
    default: 60
attributes:
  check_mode:
    support: full
    description: Warns instead of failing, and does not wait.
  diff_mode:
    support: none
    description: Changes nothing.
"""

EXAMPLES = r"""
- name: Decide how the member starts without data
  plainkube.cluster._etcd_first_start:
    cluster: lab
    name: beta
    members: {alpha: "https://192.0.2.11:2380", beta: "https://192.0.2.12:2380", gamma: "https://192.0.2.13:2380"}
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/peer.crt
    client_key: /etc/etcd/pki/peer.key
  register: start
"""

RETURN = r"""
state:
  description: The value of C(--initial-cluster-state), V(new) or V(existing).
  returned: success
  type: str
  sample: new
initial_cluster:
  description: The value of C(--initial-cluster).
  returned: success
  type: str
  sample: alpha=https://192.0.2.11:2380,beta=https://192.0.2.12:2380
"""

import threading
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import EtcdError, PlainkubeError
from ..module_utils._etcd.client import Connection, http_get
from ..module_utils._etcd.cluster import Member
from ..module_utils._etcd.cluster_io import once
from ..module_utils._etcd_members.first_start import (
    EXISTING,
    Evidence,
    MustNotStart,
    Start,
    decide,
    has_started,
    parse_peer_list,
)

PAUSE_SECONDS = 1.0
# A member that has just started replays its log before it knows that its cluster has worked. Until then, it looks like
# one that is founding the cluster.
SETTLED_SECONDS = 10.0


def peer_lists(connection: Connection, peers: dict[str, str]) -> dict[str, tuple[Member, ...]]:
    """Return the member lists of all members that answer their peers, asked in parallel."""
    found: dict[str, tuple[Member, ...]] = {}

    def ask(name: str, url: str) -> None:
        try:
            status, _headers, body = http_get(connection, url, "/members")
            if status == 200:
                found[name] = parse_peer_list(body)
        except EtcdError:
            # What silence means depends on whether the host has data.
            pass

    threads = [threading.Thread(target=ask, args=peer, daemon=True) for peer in peers.items()]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return {name: found[name] for name in peers if name in found}


def has_quorum(connection: Connection, lists: dict[str, tuple[Member, ...]]) -> bool:
    """Return whether any member that has started can commit."""
    urls = sorted({url for members in lists.values() for member in members for url in member.client_urls})
    for url in urls:
        try:
            once(connection, url, lambda api: api.require_quorum())
            return True
        except EtcdError:
            continue
    return False


def gather(params: dict[str, Any], connection: Connection) -> Evidence:
    """Return everything known about the cluster."""
    lists = peer_lists(connection, {name: url for name, url in params["members"].items() if name != params["name"]})
    environment = Path(params["environment_file"])
    return Evidence(
        cluster=params["cluster"],
        own=params["name"],
        members=params["members"],
        with_data=params["with_data"] or [],
        unseen=params["unseen"] or [],
        started=environment.exists() and has_started(environment.read_text(encoding="utf-8")),
        lists=lists,
        quorum=has_quorum(connection, lists),
    )


def wait_for_start(params: dict[str, Any], connection: Connection, seconds: float) -> Start:
    """Return how the member starts, once enough other members have answered. Raises MustNotStart."""
    until = time.monotonic() + seconds
    settled = time.monotonic() + SETTLED_SECONDS
    while True:
        try:
            start = decide(gather(params, connection))
            if start.state == EXISTING or not params["with_data"] or time.monotonic() > settled:
                return start
        except MustNotStart as error:
            if error.final or time.monotonic() > until:
                raise
        time.sleep(PAUSE_SECONDS)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "cluster": {"type": "str", "required": True},
            "name": {"type": "str", "required": True},
            "members": {"type": "dict", "required": True},
            "with_data": {"type": "list", "elements": "str"},
            "unseen": {"type": "list", "elements": "str"},
            "environment_file": {"type": "path", "default": "/etc/etcd/members.env"},
            "ca_cert": {"type": "path"},
            "client_cert": {"type": "path"},
            "client_key": {"type": "path"},
            "timeout": {"type": "float", "default": 5.0},
            "deadline": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    params = module.params
    connection = Connection(
        (), params["ca_cert"], params["client_cert"], params["client_key"], timeout=params["timeout"]
    )
    try:
        start = wait_for_start(params, connection, 0 if module.check_mode else params["deadline"])
    except PlainkubeError as error:
        if not module.check_mode:
            module.fail_json(msg=str(error))
        module.warn(str(error))
        start = Start(EXISTING, "")
    module.exit_json(changed=False, state=start.state, initial_cluster=start.initial_cluster)


if __name__ == "__main__":
    main()
