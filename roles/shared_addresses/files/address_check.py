# Managed by plainkube.cluster, role shared_addresses.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tells keepalived whether this node can serve its shared addresses.

Usage: address-check --serve DIRECTORY "NAME TARGET" ...
       address-check TARGET

A target is the socket of an HAProxy, or a URL that must answer 200. A second URL and a host name may follow: the
sentinel, which answers 302 once the routes are known. The second form checks once. A keepalived with the configuration
of release 1.1 uses it until its reload.
"""

from __future__ import annotations

import socket
import sys
from pathlib import Path

# Python's option -I leaves this directory out.
sys.path.insert(0, str(Path(__file__).parent))

from check_pipes import serve

SECONDS = 2.0


def has_servers(path: str) -> bool:
    """Return whether an HAProxy answers, and has a server that it has not given up. Raises OSError."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(SECONDS)
        connection.connect(path)
        connection.sendall(b"show stat -1 4 -1\n")
        states = connection.makefile("rb").read()
    # NOLB: the server keeps its connections while it waits for etcd. A move of the address would break them.
    return b",UP" in states or b",NOLB" in states


def answers(url: str, host: str = "", *, status: bytes = b"200") -> bool:
    """Return whether http://address:port/path has this status. Raises OSError."""
    server, _slash, path = url.removeprefix("http://").partition("/")
    address, _colon, port = server.partition(":")
    with socket.socket() as connection:
        connection.settimeout(SECONDS)
        connection.connect((address, int(port)))
        connection.sendall(f"GET /{path} HTTP/1.0\r\nHost: {host or server}\r\n\r\n".encode())
        return connection.makefile("rb").readline().split()[1:2] == [status]


def fault_of(target: str, *sentinel: str) -> str:
    """Return why this host cannot serve the address, or an empty text."""
    try:
        works = answers(target) if target.startswith("http://") else has_servers(target)
        works = works and (not sentinel or answers(*sentinel, status=b"302"))
    except OSError as error:
        return f"{target}: {error}"
    return "" if works else f"{target} is not ready"


if __name__ == "__main__":
    if sys.argv[1] == "--serve":
        serve(sys.argv[2], sys.argv[3:], fault_of)
    else:
        sys.exit(fault_of(*sys.argv[1:]) or 0)
