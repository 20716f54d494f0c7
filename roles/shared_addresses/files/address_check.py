# Managed by plainkube.cluster, role shared_addresses.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Exits with 0 if this host can serve a shared address. Takes a URL that must answer 200, or the socket of an HAProxy.

A second URL and a host name may follow: Traefik's sentinel, which answers 302 once the routes are known.
keepalived starts it every two seconds, so it imports as little as it can.
"""

from __future__ import annotations

import socket
import sys

SECONDS = 2.0


def has_servers(path: str) -> bool:
    """Return whether an HAProxy answers, and has a server that passes its check. Raises OSError."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(SECONDS)
        connection.connect(path)
        connection.sendall(b"show stat -1 4 -1\n")
        return b",UP" in connection.makefile("rb").read()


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
    sys.exit(fault_of(*sys.argv[1:]) or 0)
