#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_version_gate
short_description: Check whether a running etcd cluster may change its version
description:
  - Queries all members, and refuses a version change that could lose data, with all reasons at once. Run it before the
    first member gets another binary. The role etcd does that when C(etcd_version) changes.
  - Refuses to skip a minor release, to upgrade to 3.6 from versions before 3.5.32 and to 3.7 from versions before
    3.6.11 (removed members could come back), and to install 3.5.0 to 3.5.2. Also refuses flags that the new version no
    longer has, data in the v2 store before an upgrade to 3.6, learners, members that never started, alarms, and members
    that are down or have different data. Refuses a downgrade unless O(allow_downgrade) is set and etcd supports it.
  - Continues an interrupted upgrade, with members on both versions.
  - Before an allowed downgrade (3.6 and newer), tells the cluster and waits until all members have converted their
    databases to the older format. Only then can members get the older binary.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  version:
    description: The version that all members should run.
    type: str
    required: true
  flags:
    description: Names of additional flags of the members, without dashes.
    type: list
    elements: str
    default: []
  data_dir:
    description:
      - The data folder of this host's member. If it is set, the module checks it for data in the v2 store before an
        upgrade to 3.6, which does not start with such data. A cluster need not answer then if it has never run, or if
        this member's data already has the format of O(version).
    type: path
  allow_downgrade:
    description: Whether to allow a downgrade to an older minor release.
    type: bool
    default: false
  deadline:
    description:
      - Seconds to wait until the cluster knows the version of its members, and until databases are converted to an
        older format.
    type: int
    default: 60
attributes:
  check_mode:
    support: full
    description: Does the same checks, and does not start a downgrade.
  diff_mode:
    support: none
    description: Only the cluster's permission for a downgrade changes, which the result contains.
"""

EXAMPLES = r"""
- name: Check whether etcd can be upgraded
  plainkube.cluster.etcd_version_gate:
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379", "https://192.0.2.13:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    version: 3.7.3
    data_dir: /var/lib/etcd
"""

RETURN = r"""
move:
  description: The kind of version change, C(none), C(patch), C(up) or C(down).
  returned: success
  type: str
  sample: up
versions:
  description: The current versions of the members.
  returned: success
  type: list
  elements: str
  sample: ["3.6.14"]
faults:
  description: Why the version change is refused.
  returned: failure
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import EtcdError, PlainkubeError
from ..module_utils._base.waiting import attempts
from ..module_utils._etcd.bbolt import open_database
from ..module_utils._etcd.client import (
    CONNECTION_ARGUMENTS,
    Connection,
    Etcdctl,
    connection_from,
    last_words,
    run_command,
)
from ..module_utils._etcd.cluster import minor_of
from ..module_utils._etcd.cluster_io import survey
from ..module_utils._etcd_members.versions import (
    Move,
    cluster_faults,
    plan_move,
    ready_for_older,
    settled,
    version_faults,
)

PAUSE_SECONDS = 0.5
STORE_SECONDS = 60.0


def gather(connection: Connection, params: dict[str, Any]) -> tuple[Move, list[str]]:
    """Return the version change, and everything that prevents it."""
    try:
        view = survey(connection)
    except EtcdError:
        # A first run was interrupted before etcd started, and left only the binary.
        if params["data_dir"] and not Path(params["data_dir"], "member").exists():
            return plan_move([], params["version"]), []
        # No member runs, and this one's data already has the format of the wanted version: it may need that to start.
        if params["data_dir"] and data_version(params["data_dir"]) == minor_of(params["version"]):
            return plan_move([], params["version"]), []
        raise
    for _last in attempts(params["deadline"], PAUSE_SECONDS) if not settled(view) else ():
        if settled(view := survey(connection)):
            break
    move = plan_move([seen.status.version for seen in view.answered if seen.status], params["version"])
    if move.kind == "none":
        return move, []
    if not settled(view):
        faults = [
            f"the cluster version is still {view.cluster_version}, {params['deadline']} s after its members were "
            f"changed to {', '.join(move.versions)}: check the leader's log"
        ]
    else:
        faults = []
    faults += version_faults(move, params["flags"], params["allow_downgrade"]) + cluster_faults(view)
    if params["data_dir"] and minor_of(move.target) >= (3, 6) and any(minor_of(v) < (3, 6) for v in move.versions):
        faults += old_store_faults(connection.etcdutl, params["data_dir"])
    return move, faults


def data_version(data_dir: str) -> tuple[int, int] | None:
    """Return the minor release of the cluster according to a stopped member's database, or None if it is unknown."""
    try:
        with open_database(f"{data_dir}/member/snap/db", complete=False) as database:
            return minor_of(database.cluster_version) if database.cluster_version else None
    except (OSError, PlainkubeError):
        return None


def old_store_faults(etcdutl: str, data_dir: str) -> list[str]:
    """Return a fault if a data directory has content in the v2 store, with which 3.6 does not start."""
    finished = run_command([etcdutl, "check", "v2store", f"--data-dir={data_dir}"], STORE_SECONDS)
    if not finished.rc:
        return []
    return [
        f"{data_dir}: {last_words(finished)}. etcd 3.6 does not start with such content. Migrate the keys of /v2/keys "
        "(plainkube.cluster.migrate_etcd) or delete them. Then run the members with --snapshot-count=50 and write "
        "some keys, so that a new snapshot replaces the old entries in the log, including those that etcd 3.4 wrote "
        "itself"
    ]


def step_back_begun(connection: Connection, target: str) -> bool:
    """Return whether the cluster already knows that a downgrade to the older target is intended."""
    for entry in Etcdctl(connection).json("endpoint", "status"):
        told = entry["Status"].get("downgradeInfo") or {}
        if told.get("enabled") and minor_of(told["targetVersion"]) == minor_of(target):
            return True
    return False


def allow_older(connection: Connection, target: str, deadline: int) -> None:
    """Start the downgrade in the cluster, and wait until the members' databases have the older format."""
    minor = ".".join(map(str, minor_of(target)))
    if not step_back_begun(connection, target):
        try:
            Etcdctl(connection).text("downgrade", "enable", minor)
        except EtcdError:
            # All hosts of a run do this at the same time, and only one of them is first.
            if not step_back_begun(connection, target):
                raise
    for _last in attempts(deadline, PAUSE_SECONDS):
        found = [seen.status.storage_version for seen in survey(connection, hashes=False).answered if seen.status]
        if ready_for_older(found, target):
            return
    raise EtcdError(
        f"the members' databases still have the format of {', '.join(map(str, found))} after {deadline} s, "
        f"not {minor}: check the members' logs; `etcdctl downgrade cancel` cancels the downgrade"
    )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "version": {"type": "str", "required": True},
            "flags": {"type": "list", "elements": "str", "default": []},
            "data_dir": {"type": "path"},
            "allow_downgrade": {"type": "bool", "default": False},
            "deadline": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        connection = connection_from(params)
        move, faults = gather(connection, params)
        if faults:
            raise EtcdError(
                f"Cannot change etcd from {', '.join(move.versions)} to {move.target}; nothing was changed:\n"
                + "\n".join(f"- {text}" for text in faults)
            )
        changed = move.kind == "down" and not step_back_begun(connection, move.target)
        if not module.check_mode:
            if move.kind == "down":
                allow_older(connection, move.target, params["deadline"])
            # The members are on both minor releases, and the newer one is the target: a downgrade may have been
            # started.
            elif move.kind == "up" and move.target in move.versions and minor_of(move.target) >= (3, 6):
                Etcdctl(connection).text("downgrade", "cancel")
    except PlainkubeError as error:
        module.fail_json(msg=str(error), faults=str(error).split("\n- ")[1:])
    module.exit_json(changed=changed, move=move.kind, versions=list(move.versions))


if __name__ == "__main__":
    main()
