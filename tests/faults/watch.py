# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs on a node: watches its own Node object over many connections, and prints how they ended as JSON.

Arguments: the number of watches and the maximum run time in seconds. It exits early when the file END exists. Like
Kubernetes clients, it restarts a finished watch on the same connection if that is still open. It uses HTTP/1.1, so API
servers never ask it to reconnect: --goaway-chance applies only to HTTP/2.
"""

from __future__ import annotations

import http.client
import json
import socket
import ssl
import sys
import threading
import time
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path

OWN = "/var/lib/kubelet/pki/kubelet-client-current.pem"
END = Path("/run/plainkube-watches-end")
PATH = f"/api/v1/nodes?watch=1&fieldSelector=metadata.name%3D{socket.gethostname()}&timeoutSeconds="

context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
context.load_cert_chain(OWN)
# The API server of each watch, identified by the IP addresses in its certificate.
servers: dict[int, str] = {}
# When (the digits of the date and time in UTC, to microseconds) and how a connection ended.
ends: list[tuple[int, str]] = []


def server_of(connection: http.client.HTTPSConnection) -> str:
    names = connection.sock.getpeercert()["subjectAltName"]
    return " ".join(sorted(name for kind, name in names if kind == "IP Address"))


def watch(number: int) -> None:
    connection = http.client.HTTPSConnection("127.0.0.1", 6443, timeout=900, context=context)
    while True:
        try:
            if connection.sock is None:
                connection.connect()
                servers[number] = server_of(connection)
            connection.request("GET", f"{PATH}{300 + 10 * number}")
            answer = connection.getresponse()
            if answer.status != 200:
                raise OSError(f"status {answer.status}")
            while answer.read1(65536):
                pass
        except (OSError, http.client.HTTPException) as error:
            if number in servers:
                ends.append((int(f"{datetime.now(UTC):%Y%m%d%H%M%S%f}"), f"{type(error).__name__}: {error}"))
                del servers[number]
            connection.close()
            time.sleep(0.5)


def main() -> None:
    END.unlink(missing_ok=True)
    for number in range(int(sys.argv[1])):
        threading.Thread(target=watch, args=(number,), daemon=True).start()
    end = time.monotonic() + float(sys.argv[2])
    while time.monotonic() < end and not END.exists():
        time.sleep(1)
    print(json.dumps({"servers": Counter(servers.values()), "ends": ends}))


main()
