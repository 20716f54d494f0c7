# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Certificates with any lifetime, and real TLS servers and an HTTP proxy on loopback."""

from __future__ import annotations

import contextlib
import select
import socket
import socketserver
import ssl
import threading
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509


def made(name: str, left: float, lifetime: float = 365, issuer: x509.Authority | None = None) -> x509.Authority:
    """Return a certificate with its key that has so many days, and an hour, left."""
    begin = datetime.now(UTC) + timedelta(days=left - lifetime, hours=1)
    return x509.make_authority(name, name, timedelta(days=lifetime), 0, issuer, begin)


def pem(*chain: x509.Authority) -> str:
    return x509.certificate_pem([one.certificate for one in chain])


def with_key(path: Path, *chain: x509.Authority) -> Path:
    path.write_bytes(pem(*chain).encode() + x509.key_pem(chain[0].key))
    return path


@contextlib.contextmanager
def serving(handle: Callable[[socket.socket], object]) -> Iterator[int]:
    """Yield the port of a server that calls a function for each connection."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            self.request.settimeout(20)
            with contextlib.suppress(OSError):
                handle(self.request)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def tls(
    path: Path, names: list[str | None] | None = None, version: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3
) -> Callable[[socket.socket], object]:
    """Return a server that demands a client certificate. names: gets the SNI of each handshake."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    context.maximum_version, context.verify_mode = version, ssl.CERT_REQUIRED
    if names is not None:
        context.sni_callback = lambda _stream, name, _context: names.append(name)
    return lambda stream: context.wrap_socket(stream, server_side=True).close()


def proxy(port: int, requests: list[str]) -> Callable[[socket.socket], object]:
    """Return an HTTP proxy that connects every client to this port on loopback."""

    def handle(client: socket.socket) -> None:
        requests.append(client.recv(4096).decode())
        with socket.create_connection(("127.0.0.1", port)) as server:
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            while ready := select.select([client, server], [], [], 20)[0]:
                if not (data := ready[0].recv(65536)):
                    return
                (server if ready[0] is client else client).sendall(data)

    return handle
