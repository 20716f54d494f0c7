# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads another cluster's backups on a host of its twin.

Nothing is written to the repository, not even a lock. Its password and the cluster's keys stay in memory.
"""

from __future__ import annotations

import base64
import json
import signal
import sys
import zlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError
from .._etcd import secret_keys
from .._etcd_backup import stored as etcd_stored
from .._etcd_backup.backup import SNAPSHOT_NAME
from .._etcd_backup.backup_io import fetch_verified, scratch
from .._etcd_backup.restic_repository import Restic, in_memory, memory_files
from .._etcd_backup.stored import Cluster, Stored
from .scratch_api import contents

# The arguments of the action _twin_refresh.
Source = Mapping[str, Any]
KEYS_ADVICE = "Set twin_state_dir to its current state directory, or twin_encryption_keys to its current keys"


def chosen(source: Source, uid: str) -> dict[str, Any]:
    """Return the description of the backup to copy. uid: of kube-system in the cluster that was copied so far."""
    with memory_files() as file:
        restic = Restic(in_memory(source, file), read_only=True)
        stored = restic.snapshots(etcd_stored.SNAPSHOT_TAG)
        known = etcd_stored.own_lineage(stored, Cluster("", sys.maxsize, uid))
        if known and not etcd_stored.SNAPSHOT_ID.fullmatch(source["snapshot"]):
            stored = [item for item in stored if item in known.snapshots or item.unreadable]
        found = etcd_stored.chosen(stored, source["snapshot"], uid_of=restic.uid_of)
    return {**found.described(), "tags": found.tags}


def newest_time(source: Source, uid: str, seconds: int) -> str:
    """Return when the last backup was taken. restic would wait for minutes if the repository is lost too."""

    def give_up(*_signal: object) -> None:
        raise PlainkubeError(f"the repository does not answer within {seconds} s")

    before = signal.signal(signal.SIGALRM, give_up)
    signal.alarm(seconds)
    try:
        return str(chosen({**source, "snapshot": etcd_stored.NEWEST}, uid)["time"])
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, before)


def read(source: Source, backup: Mapping[str, Any], keys: Mapping[str, str]) -> str:
    """Return the contents of a backup, packed. backup: what chosen() has returned. keys: of its Secrets, by name."""
    stored = Stored(backup["id"], etcd_stored.parse_moment(backup["time"]), tuple(backup["tags"]))
    secretbox = {"keys": [{"name": name, "secret": secret} for name, secret in keys.items()]}
    encryption = {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": [{"secretbox": secretbox}, {"identity": {}}]}],
    }
    with memory_files() as file:
        restic = Restic(in_memory(source, file), read_only=True)
        with scratch(restic.configuration, "plainkube-twin") as directory:
            fetch_verified(restic, stored, directory, copies=2)
            snapshot = str(Path(directory, SNAPSHOT_NAME))
            if missing := sorted(set(secret_keys.in_snapshot(snapshot)) - {secret_keys.OTHER, *keys}):
                raise PlainkubeError(f"the key {missing[0]} of the Secrets of {source['of']} is unknown. {KEYS_ADVICE}")
            found = contents(snapshot, directory, file(json.dumps(encryption)), source["service_cidrs"])
    if reason := found["unreadable"].get("Secret"):
        raise PlainkubeError(f"the Secrets of {source['of']} cannot be decrypted: {reason}. {KEYS_ADVICE}")
    return base64.b64encode(zlib.compress(json.dumps(found).encode())).decode()


def unpacked(text: str) -> Any:
    """Return what read() has packed."""
    return json.loads(zlib.decompress(base64.b64decode(text)))
