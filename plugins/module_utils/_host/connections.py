# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The TCP connections of this host and its pods."""

from __future__ import annotations

import ipaddress
import sys
from contextlib import suppress
from pathlib import Path

LISTENING = "0A"


def connections(proc: str = "/proc") -> list[list[str]]:
    """Return the server's and the client's address of the connections in all network namespaces, each pair once.

    The end that closes a connection still shows it for a minute.
    """
    seen: set[int] = set()
    found: set[tuple[str, str]] = set()
    for process in Path(proc).glob("[0-9]*"):
        # A process may end meanwhile, and a host may lack IPv6.
        with suppress(OSError):
            namespace = (process / "ns/net").stat().st_ino
            for table in () if namespace in seen else ("tcp", "tcp6"):
                rows = [line.split()[1:4] for line in (process / "net" / table).read_text().splitlines()[1:]]
                seen.add(namespace)
                ports = {local[-4:] for local, _remote, state in rows if state == LISTENING}
                found |= {
                    (_address(local), _address(remote)) if local[-4:] in ports else (_address(remote), _address(local))
                    for local, remote, state in rows
                    if state != LISTENING
                }
    return [list(pair) for pair in sorted(found)]


def _address(socket: str) -> str:
    """Return an address that the kernel prints as words of 32 bits, followed by a port."""
    words = (int(socket[begin : begin + 8], 16) for begin in range(0, socket.index(":"), 8))
    address = ipaddress.ip_address(b"".join(word.to_bytes(4, sys.byteorder) for word in words))
    return str(getattr(address, "ipv4_mapped", None) or address)
