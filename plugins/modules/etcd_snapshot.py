#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take a snapshot of etcd and verify it
description:
  - Selects a healthy and up-to-date member, preferably a follower, and downloads its database.
  - Verifies the file before it is visible. The SHA-256 must match, both meta pages must agree, and every used page,
    bucket and revision must be valid. The member must be in the member list of the snapshot, and the revision must not
    be older than the member's.
  - Writes a manifest next to the snapshot, with the same name and C(.json) at the end. A snapshot without a manifest is
    incomplete.
  - Runs that write to the same folder wait for each other. Removes the files of interrupted runs.
  - Snapshots contain all secrets of the cluster. The file always has mode 0600.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment: plainkube.cluster.etcd_connection
options:
  dest:
    description:
      - Folder for the snapshot. It is created with mode 0700 if needed.
        A folder that everybody can write to is refused.
    type: path
    required: true
  name:
    description:
      - File name. C({time}) is the time of the snapshot in UTC, C({revision}) its revision, C({cluster_id}) the ID of
        the cluster, and C({member}) the name of the member.
      - If the name has no placeholders, each verified snapshot replaces the previous one.
    type: str
    default: etcd-{time}-{revision}.db
  min_age:
    description:
      - Maximum age in seconds. If O(dest) has a younger snapshot with the current revision, it is verified again, and
        no other one is taken if it is valid.
    type: int
    default: 0
  min_free:
    description: Minimum free space on the file system of O(dest) after the snapshot, such as C(2G).
    type: bytes
    default: "0"
  verify:
    description:
      - V(file) verifies the file.
      - V(restore) also restores it to a temporary folder, and compares revision, number of keys and HashKV with the
        member. Needs C(etcdutl); before version 3.7 it also needs C(etcd) and C(openssl), and starts a server on
        loopback.
    type: str
    choices: [file, restore]
    default: file
  cluster_id:
    description: Hexadecimal ID of the cluster. Any other cluster is refused.
    type: str
  without_quorum:
    description: If no member is healthy, take the snapshot from the most advanced one.
    type: bool
    default: false
  keep:
    description:
      - Number of verified snapshots to keep in O(dest), with the new one. Older ones are removed after it was verified,
        and so is what interrupted runs left. Files with another name than O(name) are not touched.
      - V(0) keeps all.
    type: int
    default: 0
  deadline:
    description: Timeout in seconds, for waiting for another run and for the snapshot.
    type: float
    default: 600.0
  etcd:
    description: Name or path of the server program, for O(verify=restore) with etcd before 3.7.
    type: str
    default: etcd
attributes:
  check_mode:
    support: full
    description: Reads the cluster, returns the member and the file that it would use, and writes nothing.
  diff_mode:
    support: none
    description: Snapshots are binary files.
notes:
  - The client needs permission to read all keys.
  - The programs on the host compute HashKV, so they should have the version of the cluster.
seealso:
  - module: plainkube.cluster.etcd_snapshot_info
  - module: plainkube.cluster.etcd_restore
"""

EXAMPLES = r"""
- name: Ensure that there is a verified snapshot from the last hour
  plainkube.cluster.etcd_snapshot:
    endpoints: ["https://192.0.2.11:2379", "https://192.0.2.12:2379", "https://192.0.2.13:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    dest: /var/backups/etcd
    min_age: 3600
    min_free: 2G

- name: Also test that it can be restored
  plainkube.cluster.etcd_snapshot:
    endpoints: ["https://192.0.2.11:2379"]
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    dest: /var/backups/etcd
    verify: restore
    cluster_id: 7d8f1c5b6a2e3f40
"""

RETURN = r"""
path:
  description: The snapshot. In check mode, the file that would be written, as far as its name is known.
  returned: success
  type: str
  sample: /var/backups/etcd/etcd-20260102T030405Z-81733.db
manifest_path:
  description: The manifest of the snapshot.
  returned: success
  type: str
  sample: /var/backups/etcd/etcd-20260102T030405Z-81733.db.json
manifest:
  description: The content of the manifest.
  returned: success, unless check mode would take one
  type: dict
  contains:
    file:
      description: Name of the file.
      type: str
    sha256:
      description: SHA-256 of the whole file.
      type: str
    size:
      description: Its size in bytes.
      type: int
    page_size:
      description: Page size of the database in bytes.
      type: int
    revision:
      description: The revision, read from the file.
      type: int
    compact_revision:
      description: The revision up to which the history is compacted.
      type: int
    key_count:
      description: Keys that exist at this revision.
      type: int
    entries:
      description: Number of stored key revisions.
      type: int
    members:
      description: The members with C(id), C(name), C(peer_urls), C(client_urls) and C(learner).
      type: list
      elements: dict
    cluster_version:
      description: Version of the cluster.
      type: str
    storage_version:
      description: Version of the file's schema. Empty before 3.6.
      type: str
    consistent_index:
      description: Raft index of the last entry in the file.
      type: int
    term:
      description: Raft term of that entry.
      type: int
    alarms:
      description: Alarms in the file, with C(member_id) and C(alarm). They are active again after a restore.
      type: list
      elements: dict
    lease_count:
      description: Number of leases.
      type: int
    auth_enabled:
      description: Whether clients must authenticate.
      type: bool
    cluster_id:
      description: Hexadecimal ID of the cluster.
      type: str
    member_id:
      description: ID of the member that the snapshot is from.
      type: str
    member:
      description: Its name.
      type: str
    endpoint:
      description: The endpoint of the member.
      type: str
    etcd_version:
      description: Version of this member.
      type: str
    host:
      description: The host that took the snapshot.
      type: str
    taken_at:
      description: When the snapshot was started, in UTC.
      type: str
    seconds:
      description: Duration, including the verification.
      type: float
    verified:
      description: How it was verified, C(file) or C(restore).
      type: str
    hash_kv:
      description: HashKV of the restored copy and of the member, with its revisions.
      type: dict
source:
  description: The member that is used, or would be.
  returned: in check mode
  type: dict
  contains:
    endpoint:
      description: Its endpoint.
      type: str
    member:
      description: Its name and ID.
      type: str
    version:
      description: Its version.
      type: str
    cluster_id:
      description: Its cluster.
      type: str
    revision:
      description: Its revision.
      type: int
    db_size:
      description: Bytes of its database.
      type: int
space:
  description: Free and required bytes at O(dest).
  returned: in check mode
  type: dict
  contains:
    free:
      description: Free bytes.
      type: int
    wanted:
      description: Required bytes.
      type: int
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._etcd_backup.snapshots import DEFAULT_NAME, FILE, MANIFEST_SUFFIX, VERIFY, SnapshotOptions
from ..module_utils._etcd_backup.snapshots_io import Decision, decide, take_snapshot

ARGUMENTS: dict[str, dict[str, Any]] = {
    **CONNECTION_ARGUMENTS,
    "dest": {"type": "path", "required": True},
    "name": {"type": "str", "default": DEFAULT_NAME},
    "min_age": {"type": "int", "default": 0},
    "min_free": {"type": "bytes", "default": "0"},
    "verify": {"type": "str", "choices": list(VERIFY), "default": FILE},
    "cluster_id": {"type": "str"},
    "without_quorum": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 0},
    "deadline": {"type": "float", "default": 600.0},
    "etcd": {"type": "str", "default": "etcd"},
}


def announce(decision: Decision) -> dict[str, Any]:
    """Return the result for check mode."""
    source, existing = decision.source, decision.existing
    answer: dict[str, Any] = {
        "changed": existing is None,
        "path": decision.path,
        "manifest_path": decision.path + MANIFEST_SUFFIX,
        "source": {
            "endpoint": source.endpoint,
            "member": source.title,
            "version": source.version,
            "cluster_id": f"{source.cluster_id:x}",
            "revision": source.revision,
            "db_size": source.db_size,
        },
        "space": {"free": decision.free, "wanted": decision.needed},
    }
    if existing:
        answer["manifest"] = dict(existing.manifest)
    return answer


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    options = {name: module.params[name] for name in ARGUMENTS if name not in CONNECTION_ARGUMENTS}
    options["cluster_id"] = options["cluster_id"] or ""
    wanted = SnapshotOptions(**options)
    try:
        connection = connection_from(module.params)
        if module.check_mode:
            module.exit_json(**announce(decide(connection, wanted)))
        taken = take_snapshot(connection, wanted)
        if taken.doubt:
            module.warn(f"Two members agree on the snapshot, but {taken.doubt}")
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=taken.changed,
        path=taken.path,
        manifest_path=taken.path + MANIFEST_SUFFIX,
        manifest=taken.manifest,
    )


if __name__ == "__main__":
    main()
