# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the processes that listen on a host, and the etcd members to which it is connected, from /proc."""

from __future__ import annotations

import contextlib
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .._base.text_files import text_of
from .._base.waiting import attempts
from . import facts as host_facts

# The socket of a process that is ending has no owner until its last thread has gone.
OWNER_SECONDS = 3


def listeners(ports: set[int] | None, protocol: str = "tcp") -> list[dict[str, Any]]:
    """Return the listeners on these ports, or on all ports. The process is empty if it is not visible from here.

    protocol: tcp or udp.
    """
    for _last in attempts(OWNER_SECONDS, 0.2):
        sockets = _sockets(ports, protocol)
        if all(row["process"] for inode, row in sockets.items() if inode.isdecimal()):
            break
    return sorted(sockets.values(), key=lambda row: (row["port"], row["address"]))


def _sockets(ports: set[int] | None, protocol: str) -> dict[str, dict[str, Any]]:
    sockets = {}
    for table in (f"/proc/net/{protocol}", f"/proc/net/{protocol}6"):
        for address, port, inode in host_facts.listening_sockets(text_of(table), sys.byteorder == "little", protocol):
            if ports is None or port in ports:
                # The kernel's own sockets (VXLAN, WireGuard) have no inode.
                key = inode if inode != "0" else f"{table} {address} {port}"
                sockets[key] = {"address": address, "port": port, "process": "", "pid": 0}
    if sockets:
        _find_owners(sockets)
    return sockets


def etcd_peers(port: int) -> list[str]:
    """Return the addresses of the etcd members to which this host's member is connected."""
    tables = [text_of("/proc/net/tcp"), text_of("/proc/net/tcp6")]
    little_endian = sys.byteorder == "little"
    return sorted({address for table in tables for address in host_facts.connected_to(table, port, little_endian)})


def _find_owners(sockets: dict[str, dict[str, Any]]) -> None:
    for process in Path("/proc").glob("[0-9]*"):
        for target in _descriptors_of(process):
            inode = target[len("socket:[") : -1] if target.startswith("socket:[") else ""
            # systemd keeps the socket of a service that it has activated.
            if inode in sockets and (not sockets[inode]["process"] or sockets[inode]["pid"] == 1):
                sockets[inode].update(process=_program_of(process), pid=int(process.name))


def _descriptors_of(process: Path) -> Iterator[str]:
    """Yield the targets of a process's file descriptors, without those that it closes in the meantime."""
    with contextlib.suppress(OSError):
        for entry in os.scandir(process / "fd"):
            with contextlib.suppress(OSError):
                yield os.readlink(entry.path)  # noqa: PTH115 - hot path


def _program_of(process: Path) -> str:
    """Return the base name of a process's program, or nothing if the process is ending."""
    try:
        name = (process / "exe").readlink().name.replace(" (deleted)", "")
    except OSError:
        return ""
    # A script has its own name in comm, but only its first 15 characters.
    return text_of(str(process / "comm")).strip() if name.startswith("python") else name
