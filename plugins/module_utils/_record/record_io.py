# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record on a host, and what else the host shows of its cluster."""

from __future__ import annotations

import contextlib
import hashlib
import json
import shutil
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base.atomic_files import TEMPORARY_SUFFIX, hash_file, write_atomically
from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from .._etcd_members import member_condition
from .._host import identity
from .._kubernetes.own_server import ask_api
from . import regular_run
from .options import SETTINGS, TRACES

RECORD = "/var/lib/plainkube/cluster.json"
# Not below /var/lib/plainkube, which a former monitoring host loses.
KEPT_SETTINGS = "/var/lib/plainkube-kept"
ROLE_LABELS = {"control_plane": "control-plane", "workers": "worker", "ingress": "ingress"}


def nodes(directory: str = "/etc/kubernetes") -> dict[str, dict[str, Any]]:
    """Return the nodes that this host's API server knows, as hosts of a record. Empty without an answer."""
    with contextlib.suppress(OSError, ValueError):
        items = json.loads(ask_api("/api/v1/nodes", directory)[1]).get("items") or ()
        return {item["metadata"]["name"]: _host(item) for item in items}
    return {}


def _host(node: Mapping[str, Any]) -> dict[str, Any]:
    labels = node["metadata"].get("labels") or {}
    own = [one["address"] for one in node.get("status", {}).get("addresses", ()) if one["type"] == "InternalIP"]
    roles = [role for role, label in ROLE_LABELS.items() if f"node-role.kubernetes.io/{label}" in labels]
    return {
        "address": next((address for address in own if ":" not in address), ""),
        "address_ipv6": next((address for address in own if ":" in address), ""),
        "zone": labels.get("topology.kubernetes.io/zone", ""),
        # A node gets its labels late in its first run.
        "roles": roles or ["workers"],
    }


def shown(etcd_endpoint: str, has_api_server: bool) -> dict[str, Any]:
    """Return the host's record, the options that it has traces of, and the cluster's members. Read-only.

    etcd_endpoint: that of its own member, if it has one.
    """
    return {
        "record": text_of(RECORD),
        "options": [
            name
            for name, traces in TRACES.items()
            if any(Path(path).is_file() and words in text_of(path) for path, words in traces)
        ],
        "nodes": nodes() if has_api_server else {},
        "members": member_condition.listed_members(etcd_endpoint) if etcd_endpoint else [],
        **({"has_regular_run": bool(regular_run.read())} if etcd_endpoint else {}),
    }


def inspect(etcd_endpoint: str, has_api_server: bool) -> dict[str, Any]:
    """Return those facts of preflight that the comparison needs, for runs that do not gather all of them."""
    return {
        "machine_id": text_of("/etc/machine-id").strip(),
        "identity": identity.of_this_host(identity.AUTHORITIES),
        "_cluster": shown(etcd_endpoint, has_api_server),
    }


def write(text: str) -> bool:
    """Store the record, and return whether it has changed. Raises PlainkubeError."""
    if text_of(RECORD) == text:
        return False
    try:
        Path(RECORD).parent.mkdir(exist_ok=True)
        write_atomically(RECORD, text.encode(), 0o600)
    except OSError as error:
        raise PlainkubeError(f"Cannot write the cluster's record {RECORD}: {error.strerror}.") from error
    return True


def keep_settings(paths: Sequence[str] = SETTINGS, parent: str = KEPT_SETTINGS) -> bool:
    """Copy the host's settings, unless there is a copy with the same content. Return whether it has copied them.

    Raises PlainkubeError.
    """
    present = [path for path in map(Path, paths) if path.exists()]
    temporary = Path(parent, TEMPORARY_SUFFIX)
    try:
        files = sorted(file for path in present for file in (path, *path.rglob("*")) if file.is_file())
        digest = hashlib.sha256(repr([(str(file), hash_file(str(file))) for file in files]).encode()).hexdigest()[:8]
        if any(Path(parent).glob(f"*-{digest}")):
            return False
        Path(parent).mkdir(mode=0o700, exist_ok=True)
        shutil.rmtree(temporary, ignore_errors=True)
        temporary.mkdir()
        for path in present:
            if path.is_dir():
                shutil.copytree(path, temporary / path.name, symlinks=True)
            else:
                shutil.copy2(path, temporary)
        temporary.rename(Path(parent, f"{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}-{digest}"))
    except OSError as error:
        raise PlainkubeError(f"Cannot keep a copy of the host's settings in {parent}: {error}.") from error
    return True
