#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot_info
short_description: Read the contents of an etcd snapshot
description:
  - Verifies a snapshot file and reports its contents, without a server and without a restore.
  - Reads single keys, or all keys with a prefix, and compares two snapshots key by key.
  - Values can be secrets of the cluster. They are only returned with O(values). Set C(no_log) on the task in this case.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
options:
  path:
    description: The snapshot, from C(etcdctl snapshot save) or M(plainkube.cluster.etcd_snapshot).
    type: path
    required: true
  keys:
    description: Keys to read.
    type: list
    elements: str
    default: []
  prefix:
    description:
      - Read all keys with this prefix. An empty prefix reads all keys.
      - With O(compare_with), compare only these keys.
    type: str
  values:
    description: Also return the values of the keys.
    type: bool
    default: false
  compare_with:
    description: An older snapshot. Returns the keys that were added, removed and changed since then.
    type: path
attributes:
  check_mode:
    support: full
    description: Does the same, because it only reads.
  diff_mode:
    support: none
    description: It never changes anything.
seealso:
  - module: plainkube.cluster.etcd_snapshot
"""

EXAMPLES = r"""
- name: Check that a snapshot is valid
  plainkube.cluster.etcd_snapshot_info:
    path: /var/backups/etcd/etcd-20260102T030405Z-81733.db
  register: looked
  failed_when: not looked.sound

- name: Read a lost object from a snapshot
  plainkube.cluster.etcd_snapshot_info:
    path: /var/backups/etcd/etcd-20260102T030405Z-81733.db
    keys: [/registry/configmaps/default/settings]
    values: true
  register: lost
  no_log: true

- name: List what was deleted between two snapshots
  plainkube.cluster.etcd_snapshot_info:
    path: /var/backups/etcd/etcd-20260103T030405Z-90011.db
    compare_with: /var/backups/etcd/etcd-20260102T030405Z-81733.db
    prefix: /registry/deployments/
  register: compared
"""

RETURN = r"""
exists:
  description: Whether the file exists.
  returned: always
  type: bool
sound:
  description: Whether it is a complete snapshot, and matches its manifest if it has one.
  returned: always
  type: bool
fault:
  description: Everything that is wrong with it.
  returned: always
  type: str
snapshot:
  description: The contents of the file. The names are those of RV(plainkube.cluster.etcd_snapshot#module:manifest).
  returned: when it is sound
  type: dict
  contains:
    sha256:
      description: SHA-256 of the whole file.
      type: str
    size:
      description: Its bytes.
      type: int
    revision:
      description: Its revision.
      type: int
    key_count:
      description: Keys that exist at this revision.
      type: int
manifest:
  description: The content of the manifest. Empty if there is none.
  returned: when it is sound
  type: dict
encryption_keys:
  description:
    - The number of Kubernetes Secrets by the name of the key that has encrypted them. A restore needs these keys.
    - V(other) counts those that are not encrypted, or by another provider than C(secretbox).
  returned: when it is sound
  type: dict
  version_added: 1.0.0
  sample: {key1: 12}
entries:
  description: The requested keys, sorted.
  returned: with O(keys), or O(prefix) without O(compare_with)
  type: list
  elements: dict
  contains:
    key:
      description: The key. Bytes that are not UTF-8 are written as C(\xff).
      type: str
    key_base64:
      description: The key.
      type: str
    size:
      description: Bytes of the value.
      type: int
    value:
      description: The value, if it is UTF-8. With O(values).
      type: str
    value_base64:
      description: The value. With O(values).
      type: str
    create_revision:
      description: The revision at which it was created.
      type: int
    mod_revision:
      description: The revision at which it was last written.
      type: int
    version:
      description: How often it was written since its creation.
      type: int
    lease:
      description: Its lease, 0 if it has none.
      type: int
missing:
  description: Keys in O(keys) that do not exist.
  returned: with O(keys)
  type: list
  elements: str
difference:
  description: The changes from O(compare_with) to O(path).
  returned: with O(compare_with)
  type: dict
  contains:
    added:
      description: New keys.
      type: list
      elements: str
    removed:
      description: Removed keys.
      type: list
      elements: str
    changed:
      description: Keys with a different value or lease.
      type: list
      elements: str
    equal:
      description: Whether there is no difference.
      type: bool
"""

import base64
import contextlib
import os
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._etcd.bbolt import open_database
from ..module_utils._etcd.pages import KeyValue
from ..module_utils._etcd.proofs import verify_snapshot
from ..module_utils._etcd.secret_keys import in_snapshot
from ..module_utils._etcd_backup.snapshots import content_of, difference
from ..module_utils._etcd_backup.snapshots_io import prove_with_manifest


def shown(name: bytes) -> str:
    """Return bytes as readable text."""
    return name.decode("utf-8", "backslashreplace")


def key_facts(key: KeyValue, values: bool) -> dict[str, Any]:
    """Return the facts about a key."""
    facts: dict[str, Any] = {
        "key": shown(key.key),
        "key_base64": base64.b64encode(key.key).decode(),
        "size": len(key.value),
        "create_revision": key.create_revision,
        "mod_revision": key.mod_revision,
        "version": key.version,
        "lease": key.lease,
    }
    if values:
        facts["value_base64"] = base64.b64encode(key.value).decode()
        with contextlib.suppress(UnicodeDecodeError):
            facts["value"] = key.value.decode()
    return facts


def read_keys(path: str, names: list[str], prefix: str | None, values: bool) -> dict[str, Any]:
    """Return the requested keys of a snapshot."""
    wanted = {name.encode() for name in names}
    start = None if prefix is None else prefix.encode()

    def asked(key: bytes) -> bool:
        return key in wanted or (start is not None and key.startswith(start))

    with open_database(path) as database:
        found = list(database.select(asked))
    answer: dict[str, Any] = {"entries": [key_facts(key, values) for key in found]}
    if names:
        there = {key.key for key in found}
        answer["missing"] = [name for name in names if name.encode() not in there]
    return answer


def compare(path: str, older: str, prefix: str) -> dict[str, Any]:
    """Return what changed from one snapshot to another."""
    with open_database(older) as database:
        first = {key.key: content_of(key) for key in database.keys(prefix.encode())}
    with open_database(path) as database:
        found = difference(first, ((key.key, content_of(key)) for key in database.keys(prefix.encode())))
    told = {name: [shown(key) for key in keys] for name, keys in asdict(found).items()}
    return {**told, "equal": not any(told.values())}


def gather(options: dict[str, Any]) -> dict[str, Any]:
    """Return the result. Raises PlainkubeError, OSError."""
    path = options["path"]
    asks = bool(options["keys"] or options["compare_with"]) or options["prefix"] is not None
    answer: dict[str, Any] = {"changed": False, "exists": os.path.lexists(path), "sound": False, "fault": ""}
    try:
        proof, manifest = prove_with_manifest(path)
    except (PlainkubeError, OSError) as error:
        # An unusable file is a valid answer by itself, but other questions about it cannot be answered.
        if asks:
            raise
        return {**answer, "fault": str(error)}
    facts = asdict(proof)
    answer.update(sound=True, snapshot={"sha256": facts.pop("digest"), **facts}, manifest=manifest or {})
    answer["encryption_keys"] = in_snapshot(path)
    if options["compare_with"]:
        verify_snapshot(options["compare_with"])
        answer["difference"] = compare(path, options["compare_with"], options["prefix"] or "")
    if options["keys"] or (options["prefix"] is not None and not options["compare_with"]):
        prefix = None if options["compare_with"] else options["prefix"]
        answer.update(read_keys(path, options["keys"], prefix, options["values"]))
    return answer


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "keys": {"type": "list", "elements": "str", "default": [], "no_log": False},
            "prefix": {"type": "str"},
            "values": {"type": "bool", "default": False},
            "compare_with": {"type": "path"},
        },
        supports_check_mode=True,
    )
    try:
        answer = gather(module.params)
    except (PlainkubeError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
