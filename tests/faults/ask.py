# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs on a node: probes a target twice a second until standard input closes, then prints the results as JSON.

Arguments: kind (api, dns or http), target (an API path, prefixed with //SERVER:PORT unless on loopback; SERVER/NAME; or
a URL), tries (maximum attempts per probe; retries are immediate and use a new connection), patience (timeout per
attempt in seconds), and the maximum run time in seconds.
"""

from __future__ import annotations

import http.client
import json
import select
import socket
import ssl
import struct
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Callable

OWN = "/var/lib/kubelet/pki/kubelet-client-current.pem"
PAUSE = 0.5


class Api:
    """Probes the API with this node's credentials, on loopback or at the server named in the target.

    First attempts alternate between a persistent connection, as used by clients with watches, and a new one.
    """

    def __init__(self, target: str, patience: float) -> None:
        parts = urllib.parse.urlsplit(target)
        self.server, self.path, self.patience = parts.netloc or "127.0.0.1:6443", parts.path, patience
        self.context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
        self.context.load_cert_chain(OWN)
        self.kept = self.connection()
        self.first_tries = 0

    def connection(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self.server, timeout=self.patience, context=self.context)

    def ask(self, attempt: int) -> None:
        self.first_tries += attempt == 0
        keep = attempt == 0 and self.first_tries % 2 == 0
        way = self.kept if keep else self.connection()
        try:
            way.request("GET", self.path)
            answer = way.getresponse()
            answer.read()
            if answer.status != 200:
                raise OSError(f"status {answer.status}")
        except BaseException:
            way.close()
            raise
        if not keep:
            way.close()


class Dns:
    """Queries one DNS server over UDP, from a new source port each time."""

    def __init__(self, target: str, patience: float) -> None:
        self.server, _separator, name = target.partition("/")
        self.patience = patience
        labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
        self.question = struct.pack(">6H", 4711, 0x0100, 1, 0, 0, 0) + labels + b"\0" + struct.pack(">2H", 1, 1)

    def ask(self, attempt: int) -> None:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as way:
            way.settimeout(self.patience)
            way.connect((self.server, 53))
            way.send(self.question)
            _id, flags, _questions, answers, _authorities, _additional = struct.unpack(">6H", way.recv(4096)[:12])
        if flags & 15 or not answers:
            raise OSError(f"code {flags & 15}, {answers} answers")


class Http:
    """Probes a plain HTTP server."""

    def __init__(self, target: str, patience: float) -> None:
        self.target, self.patience = target, patience

    def ask(self, attempt: int) -> None:
        with urllib.request.urlopen(self.target, timeout=self.patience) as answer:
            answer.read()


def fault_of(ask: Callable[[int], None], attempt: int) -> str:
    """Make one attempt and return its error, or an empty string on success."""
    try:
        ask(attempt)
    except (OSError, http.client.HTTPException) as error:
        return f"{type(error).__name__}: {error}"
    return ""


def main() -> None:
    kind, target = sys.argv[1:3]
    tries, patience, at_most = int(sys.argv[3]), float(sys.argv[4]), float(sys.argv[5])
    kinds: dict[str, type[Api | Dns | Http]] = {"api": Api, "dns": Dns, "http": Http}
    ask = kinds[kind](target, patience).ask
    asked, longest = 0, 0.0
    retried: list[str] = []
    failed: list[str] = []
    begin = time.monotonic()
    while time.monotonic() - begin < at_most:
        start = time.monotonic()
        faults: list[str] = []
        for attempt in range(tries):
            fault = fault_of(ask, attempt)
            if not fault:
                break
            faults.append(fault)
        if faults:
            when = time.strftime("%H:%M:%S", time.gmtime())
            (failed if len(faults) == tries else retried).append(f"{when} {len(faults)} tries: {faults[0]}")
        asked += 1
        longest = max(longest, time.monotonic() - start)
        rest = max(0.0, start + PAUSE - time.monotonic())
        if select.select([sys.stdin], [], [], rest)[0]:
            break
    print(json.dumps({"asked": asked, "longest": longest, "retried": retried, "failed": failed}))


main()
