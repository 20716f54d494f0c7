#!/usr/bin/python3
# Managed by plainkube.cluster, role cluster.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists and watches objects in the Kubernetes API, and notifies systemd. For programs that run on the cluster's hosts.

It is installed next to the programs that use it.
"""

from __future__ import annotations

import http.client
import json
import os
import socket
import ssl
import urllib.parse
from collections.abc import Iterator, Sequence
from typing import Any

# A watch ends after this time. The programs then also revert changes that somebody made on the host.
WATCH_SECONDS = 45
HEADERS = {"Accept": "application/json", "Connection": "close", "Content-Type": "application/merge-patch+json"}

Objects = dict[str, dict[str, Any]]


def apply_event(items: Objects, event: dict[str, Any]) -> str | None:
    """Apply a watch event to the objects. Return its resource version, or None if the list must be read again."""
    item = event["object"]
    if event["type"] == "ERROR":
        return None
    name = item["metadata"].get("name")
    if event["type"] == "DELETED":
        items.pop(name, None)
    elif event["type"] in ("ADDED", "MODIFIED"):
        items[name] = item
    version: str = item["metadata"]["resourceVersion"]
    return version


class Api:
    """The API servers: JSON over HTTPS with a client certificate."""

    def __init__(self, servers: Sequence[str], ca: str, certificate: str, key: str) -> None:
        self.servers = [urllib.parse.urlsplit(server) for server in servers]
        self.files = (ca, certificate, key)

    def get(self, path: str, timeout: float, turn: int = 0, patch: Any = None) -> http.client.HTTPResponse:
        """Return a server's response to a GET request, or to a merge patch. turn selects the server.

        Raises OSError or http.client.HTTPException.
        """
        ca, certificate, key = self.files
        # A new context for each request, so that renewed certificates are used without a restart.
        context = ssl.create_default_context(cafile=ca)
        context.load_cert_chain(certificate, key)
        server = self.servers[turn % len(self.servers)]
        connection = http.client.HTTPSConnection(server.hostname or "", server.port, timeout=timeout, context=context)
        try:
            connection.connect()
            # Detect a server that has lost its power: the kernel sends probes after 10 s without data.
            for option, value in ((socket.TCP_KEEPIDLE, 10), (socket.TCP_KEEPINTVL, 5), (socket.TCP_KEEPCNT, 3)):
                connection.sock.setsockopt(socket.IPPROTO_TCP, option, value)
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            verb, body = ("GET", None) if patch is None else ("PATCH", json.dumps(patch))
            connection.request(verb, path, body, HEADERS)
            response = connection.getresponse()
            if response.status != http.client.OK:
                raise OSError(f"{verb} {path}: {response.status} {response.reason}: {response.read(300)!r}")
        except BaseException:
            connection.close()
            raise
        return response

    def collection(self, path: str, turn: int = 0) -> tuple[Objects, str]:
        """Return the objects at a path by name, and the version for a watch. The path must end with ? or &."""
        with self.get(f"{path}resourceVersion=0", 30, turn) as response:
            answer = json.load(response)
        return {item["metadata"]["name"]: item for item in answer["items"]}, answer["metadata"]["resourceVersion"]

    def changes(self, path: str, version: str, turn: int = 0) -> Iterator[dict[str, Any]]:
        """Yield the watch events after this version, until the watch ends."""
        query = f"watch=1&allowWatchBookmarks=true&resourceVersion={version}&timeoutSeconds={WATCH_SECONDS}"
        with self.get(path + query, WATCH_SECONDS + 15, turn) as response:
            for line in response:
                yield json.loads(line)


def notify(state: str) -> None:
    """Send a state to systemd (sd_notify(3)). Do nothing if systemd does not expect it."""
    path = os.environ.get("NOTIFY_SOCKET", "")
    if not path:
        return
    address = "\0" + path[1:] if path.startswith("@") else path
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifier:
        notifier.sendto(state.encode(), address)
