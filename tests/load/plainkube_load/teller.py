# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Echo services that report each request: the service that received it, its method, path, headers and body length.

The query string controls the response: ?status=503&size=4000&header=Set-Cookie:a=b. The Answer-Status header sets the
status for every service that receives it.
"""

from __future__ import annotations

import json
import sys
import threading
from collections.abc import Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit


class Teller(BaseHTTPRequestHandler):
    """Handles requests for several services, identified by local address or port."""

    protocol_version = "HTTP/1.1"
    services: Mapping[Any, str] = {}

    def _answer(self) -> None:
        said = self.arrived()
        asked = self.wishes(said)
        content = json.dumps(said).encode().ljust(int(asked.get("size", ["0"])[0]))
        self.send_response(int(self.headers.get("Answer-Status") or asked.get("status", ["200"])[0]))
        for header in asked.get("header", []):
            self.send_header(*header.split(":", 1))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    def arrived(self) -> dict[str, Any]:
        """Return the description of the request that is echoed back."""
        length = int(self.headers.get("Content-Length") or 0)
        body = len(self.rfile.read(length)) if length else self._read_chunks()
        address, port = self.connection.getsockname()[:2]
        return {
            "service": self.services.get(address) or self.services[port],
            "method": self.command,
            "path": self.path,
            "headers": {name.lower(): value for name, value in self.headers.items()},
            "body": body,
        }

    def wishes(self, arrived: Mapping[str, Any]) -> Mapping[str, list[str]]:
        """Return the response options from the query string."""
        return parse_qs(urlsplit(self.path).query)

    def _read_chunks(self) -> int:
        total = 0
        while "chunked" in self.headers.get("Transfer-Encoding", "") and (size := int(self.rfile.readline(), 16)):
            total += len(self.rfile.read(size))
            self.rfile.readline()
        return total

    do_GET = do_POST = do_OPTIONS = do_HEAD = do_PUT = _answer

    def log_message(self, format: str, *arguments: Any) -> None:
        """Suppress request logging."""


class Server(ThreadingHTTPServer):
    """A server for many concurrent connections."""

    daemon_threads = True
    request_queue_size = 128

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Suppress errors, which occur when proxies close their connections."""


def serve(
    handler: type[BaseHTTPRequestHandler], address: str = "127.0.0.1", port: int = 0, **attributes: Any
) -> Server:
    """Start a server in a thread. `attributes` are set on its handler class."""
    server = Server((address, port), type(handler.__name__, (handler,), attributes))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def main() -> None:
    """Serve the services given as NAME=PORT until killed."""
    services = {int(port): name for name, _equals, port in (word.partition("=") for word in sys.argv[1:])}
    for port in services:
        serve(Teller, "0.0.0.0", port, services=services)
    threading.Event().wait()


if __name__ == "__main__":
    main()
