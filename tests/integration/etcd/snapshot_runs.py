# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test helpers that take snapshots with the etcd_snapshot module."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.snapshots_io import LOCK_NAME
from etcd_servers import EtcdServers
from run_module import run_module

SECRET = "correct-horse-battery-staple"


def snapshot(servers: EtcdServers, dest: Path, check: bool = False, **options: Any) -> dict[str, Any]:
    return run_module("etcd_snapshot", servers.arguments(dest=str(dest), **options), check=check)


def visible(folder: Path) -> list[str]:
    """Return the names in a folder, except the lock file."""
    return sorted(path.name for path in folder.iterdir() if path.name != LOCK_NAME)


def current(servers: EtcdServers, member: int = 0) -> dict[str, Any]:
    return servers.member(member).status()


def flip(path: Path, offset: int) -> None:
    with path.open("r+b") as stream:
        stream.seek(offset)
        byte = stream.read(1)[0]
        stream.seek(offset)
        stream.write(bytes([byte ^ 1]))
