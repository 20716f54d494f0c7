#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_restore_info
short_description: Read the progress of an etcd restore on a host
description:
  - Reads the journal that M(plainkube.cluster.etcd_restore) writes, the data of the member, and the state of the
    services.
  - RV(next) says how to continue an interrupted restore.
  - The role C(etcd_restore) decides on the next step from the results of all hosts.
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
options:
  kept:
    description:
      - Token of a restore whose kept data is read for RV(kept_revision). This takes seconds per gigabyte. V(latest) is
        the restore RV(finished_token).
      - If it is empty, nothing is read.
    type: str
    default: latest
  others:
    description: Names of the members that should run on other hosts. The module fails if this host runs one of them.
    type: list
    elements: str
    default: []
  peer_port:
    description: The port on which etcd members connect to each other, for RV(peers). Without it, nothing is read.
    type: int
  snapshot:
    description: A file on this host, for RV(other_snapshot) and RV(snapshot_sha256).
    type: path
    default: ""
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
  - plainkube.cluster.etcd_restore_standing
attributes:
  check_mode:
    support: full
    description: It changes nothing.
  diff_mode:
    support: none
    description: Nothing changes.
seealso:
  - module: plainkube.cluster.etcd_restore
"""

EXAMPLES = r"""
- name: Check for an interrupted restore
  plainkube.cluster.etcd_restore_info:
  register: restore

- name: Show what to do
  ansible.builtin.debug:
    var: restore.next
"""

RETURN = r"""
next:
  description: What to do about an unfinished restore. Empty if there is none.
  returned: always
  type: str
  sample: >-
    The restore restore-20261121T030000Z has not finished (swapped). Run plainkube.cluster.restore_etcd again as
    before to finish it, or with -e '{"etcd_restore_undo": true}' to undo it.
phase:
  description:
    - Progress of the latest restore on this host, C(staged), C(swapping), C(swapped), C(finished), C(rolling-back) or
      C(rolled-back). Empty if there was none.
  returned: always
  type: str
  sample: swapped
token:
  description: The token of that restore.
  returned: always
  type: str
  sample: restore-20261121T030000Z
source:
  description: The source of that restore.
  returned: always
  type: str
  sample: member alpha
finished_token:
  description: The token of the latest finished restore. A later unfinished one does not count.
  returned: always
  type: str
  sample: restore-20261120T030000Z
finished_source:
  description: The source of the restore RV(finished_token). Empty if it is unknown.
  returned: always
  type: str
  sample: member alpha
finished_sha256:
  description: SHA-256 of the snapshot of the restore RV(finished_token). Empty if it is unknown.
  returned: always
  type: str
cancelled:
  description: Whether an undo asked for the rollback of the latest restore before it had finished.
  returned: always
  type: bool
  sample: false
restored_revision:
  description: The revision of the data from the latest restore, including the bump. 0 if there was none.
  returned: always
  type: int
  sample: 1000000021
kept:
  description: Folder of the data that was live before the latest restore, empty if there is none.
  returned: always
  type: str
  sample: /var/lib/etcd.before-restore-20261121T030000Z
undone:
  description:
    - Folder of restored data that was live until the old data was restored. Empty if there is none. It is only kept if
      clients may have written to it.
  returned: always
  type: str
  sample: ""
kept_revision:
  description:
    - The revision of the data that the restore O(kept) kept. 0 if the data is missing or damaged, or was not
      requested.
  returned: always
  type: int
  sample: 4711
has_copy:
  description: Whether the restored copy of the latest restore is next to the live data.
  returned: always
  type: bool
  sample: false
has_data:
  description: Whether there is a live database.
  returned: always
  type: bool
  sample: true
running:
  description: Whether a server has the live database open, or the unit is running or starting.
  returned: always
  type: bool
  sample: true
answers:
  description: Whether the member at the first of O(endpoints) answers.
  returned: always
  type: bool
  sample: true
cluster_id:
  description: ID of the cluster to which this member belongs. Empty if it does not answer.
  returned: always
  type: str
  sample: cb60b6e72d5d2f42
revision:
  description: The revision of the live data. 0 if it is unknown.
  returned: always
  type: int
  sample: 1000001024
other_snapshot:
  description: Whether O(snapshot) is another file than the one that an unfinished restore is restoring.
  returned: always
  type: bool
  sample: false
snapshot_sha256:
  description: SHA-256 of O(snapshot). Empty if the file does not exist, or if there was no restore to compare it with.
  returned: always
  type: str
written:
  description:
    - Whether clients wrote to restored data before its restore had finished. Only known while the member is stopped.
  returned: always
  type: bool
  sample: false
writing:
  description: The units in O(writers) that are running or about to start.
  returned: always
  type: list
  elements: str
  sample: [kube-apiserver.service]
run:
  description: The run that controls this host. Empty if there was none.
  returned: always
  type: str
  sample: 000001 restore-20261121T030000Z
peers:
  description: The addresses of the members to which this member is connected.
  returned: always
  type: list
  elements: str
  sample: [192.0.2.12, 192.0.2.13]
identity:
  description: Which cluster the host belongs to.
  returned: always
  type: dict
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._base.http_client import Tls
from ..module_utils._base.text_files import text_of
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._etcd.proofs import digest_of
from ..module_utils._etcd_members.member_condition import connected_members
from ..module_utils._etcd_restore import host_control as host
from ..module_utils._etcd_restore import restore_io as io
from ..module_utils._etcd_restore.member_data import replace_refusal
from ..module_utils._etcd_restore.restore_journal import OPEN, RestoreError
from ..module_utils._host.identity import identity

ARGUMENTS: dict[str, dict[str, Any]] = {
    "kept": {"type": "str", "default": "latest"},
    "others": {"type": "list", "elements": "str", "default": []},
    "peer_port": {"type": "int"},
    "snapshot": {"type": "path", "default": ""},
    **host.LOOK_ARGUMENTS,
    **CONNECTION_ARGUMENTS,
}


def compared(snapshot: str, data_dir: str) -> dict[str, Any]:
    """Return the digest of a file, and whether an unfinished restore on this host is restoring another one."""
    journal = io.read_journal(io.find_layout(data_dir, host.NO_TOKEN)) if snapshot else None
    if journal is None or not Path(snapshot).is_file():
        return {"snapshot_sha256": "", "other_snapshot": False}
    digest = digest_of(snapshot).file
    return {"snapshot_sha256": digest, "other_snapshot": journal.phase in OPEN and digest != journal.sha256}


def peers(params: dict[str, Any]) -> list[str]:
    """Return the addresses of the members to which this host's member is connected."""
    tls = Tls(params["ca_cert"], params["client_cert"], params["client_key"])
    return connected_members(params["peer_port"], params["endpoints"][0], tls)


def gather(params: dict[str, Any]) -> dict[str, Any]:
    """Return the state of this host. Raises PlainkubeError."""
    answer = host.restore_state(params)
    refusal = replace_refusal(params["data_dir"], params["others"]) if params["member"] else ""
    if refusal:
        raise RestoreError(refusal)
    token = answer["finished_token"] if params["kept"] == "latest" else params["kept"]
    kept = io.find_layout(params["data_dir"], token).kept_member if token else ""
    said = host.ask(connection_from(params)) if answer["running"] else {}
    return {
        **answer,
        "kept_revision": io.revision_of(kept) if kept else 0,
        "answers": bool(said),
        "cluster_id": said.get("cluster_id", ""),
        **compared(params["snapshot"] if params["member"] else "", params["data_dir"]),
        "revision": 0 if answer["running"] else host.revision_of(params["data_dir"]),
        **said,
        "peers": peers(params) if params["member"] and params["peer_port"] else [],
        "identity": identity(text_of),
    }


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    try:
        answer = gather(module.params)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, **answer)


if __name__ == "__main__":
    main()
