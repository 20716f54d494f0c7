# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program ingress-guard: the admission webhook of the API server on this host.

Usage: ingress-guard DIRECTORY, which has configuration.json, ca.crt, guard.crt and guard.key
"""

from __future__ import annotations

import json
import ssl
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any

from .._base.errors import PlainkubeError
from .._base.http_client import Tls
from .guard import Guard, Overtaken

# An object is stored a moment after its admission.
STORED_SECONDS = 0.3
BUSY_SECONDS = 2
IDLE_SECONDS = 300
# Longer than the API server keeps an idle connection.
CONNECTION_SECONDS = 120
# An object has at most 3 MiB, and a request has it twice.
REQUEST_BYTES = 8 * 1024 * 1024


class Server(ThreadingTCPServer):
    """Listens on loopback. /check decides about a request, and /notice only learns that something changes."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def __init__(self, port: int, guard: Guard, context: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.guard, self.changed = guard, threading.Event()
        # The handshake is left to the connection's thread, so that a silent client holds up no other.
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Log all errors but those of clients that have gone."""
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(request, client_address)


class Handler(BaseHTTPRequestHandler):
    """One connection of the API server, or of a health check."""

    server: Server
    protocol_version = "HTTP/1.1"
    timeout = CONNECTION_SECONDS
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        """Answer a health check."""
        self._send("ok")

    def do_POST(self) -> None:
        """Answer an AdmissionReview."""
        review = json.loads(self.rfile.read(min(abs(int(self.headers["Content-Length"])), REQUEST_BYTES)))
        request = review.pop("request")
        try:
            code, problem = 403, self.server.guard.review(request) if self.path.startswith("/check") else ""
        except PlainkubeError as error:
            code = 503
            problem = f"Cannot check the host names: {error}. Try again. If that does not help, run site.yml."
        if not request.get("dryRun"):
            self.server.changed.set()
        status = {"status": {"code": code, "message": problem}} if problem else {}
        self._send({**review, "response": {"uid": request["uid"], "allowed": not problem, **status}})

    def _send(self, answer: Any) -> None:
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: Any) -> None:
        """Log no requests. The API server's audit log has them."""


def settle_forever(guard: Guard, changed: threading.Event) -> None:
    """Settle after each change, once more in case its object was stored late, and now and then."""
    said = ""
    while True:
        was_told = changed.is_set()
        changed.clear()
        try:
            is_busy, said = guard.settle(), ""
        except Overtaken:
            is_busy = True
        except PlainkubeError as error:
            if str(error) != said:
                sys.stderr.write(f"Cannot follow the Ingresses, and keeps trying: {error}\n")
            is_busy, said = True, str(error)
        if changed.wait(BUSY_SECONDS if is_busy or was_told else IDLE_SECONDS):
            time.sleep(STORED_SECONDS)


def main() -> None:
    """Serve until the process is killed."""
    directory = Path(sys.argv[1])
    settings = json.loads((directory / "configuration.json").read_text(encoding="utf-8"))
    ca, certificate, key = (str(directory / name) for name in ("ca.crt", "guard.crt", "guard.key"))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    server = Server(settings["port"], Guard(settings, Tls(ca, certificate, key)), context)
    threading.Thread(target=server.serve_forever, args=[IDLE_SECONDS], daemon=True).start()
    settle_forever(server.guard, server.changed)
