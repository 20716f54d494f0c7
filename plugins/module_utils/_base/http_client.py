# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""HTTP and HTTPS to the cluster's own servers: never through a proxy, and with one deadline for a whole exchange.

Large modules of the standard library are imported where they are used: most calls on a host need none of them.
"""

from __future__ import annotations

import io
import time
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Callable
from urllib.parse import urlsplit

if TYPE_CHECKING:
    import http.client
    import socket
    import ssl

READ_BYTES = 256 * 1024
ANSWER_BYTES_AT_MOST = 64 * 1024 * 1024


@dataclass(frozen=True)
class Tls:
    """Whom a client trusts, and its own certificate. Without ca, the system's CAs. insecure: any server."""

    ca: str | None = None
    certificate: str | None = None
    key: str | None = None
    server_name: str | None = None
    insecure: bool = False

    def context(self) -> ssl.SSLContext:
        """Return a context with the present content of the files. Raises OSError, ValueError."""
        import ssl

        # Errors of the TLS library do not name the file.
        for path in filter(None, (self.ca, self.certificate, self.key)):
            open(path, "rb").close()
        if self.insecure:
            # A default context would load the system's CAs, which takes longer than the request.
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
        else:
            context = ssl.create_default_context(cafile=self.ca)
            # Since Python 3.13 the default is stricter than etcd and Kubernetes, and than older installers.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if self.certificate:
            # Python would prompt on the terminal for the passphrase of a key.
            context.load_cert_chain(self.certificate, self.key, password=lambda: b"")
        return context


class _DeadlineReader(io.RawIOBase):
    """Reads from a socket until its owner's deadline, however slowly the data arrives."""

    def __init__(self, owner: DeadlineSocket) -> None:
        self._owner = owner

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self._owner.arm()
        return self._owner.socket.recv_into(buffer)


class DeadlineSocket:
    """The part of a socket that http.client uses, with one deadline for everything."""

    def __init__(self, stream: socket.socket, deadline: float) -> None:
        self.socket = stream
        self.deadline = deadline

    def arm(self) -> None:
        left = self.deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("no answer in time")
        self.socket.settimeout(left)

    def sendall(self, content: Any) -> None:
        self.arm()
        self.socket.sendall(content)

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(_DeadlineReader(self), READ_BYTES)

    def close(self) -> None:
        """Do nothing: http.client closes before the body is read if the server announces the end. Session closes."""

    def closed_by_peer(self) -> bool:
        """Return whether the server closed an idle connection: only then is it readable."""
        import select

        watch = select.poll()
        watch.register(self.socket, select.POLLIN | select.POLLHUP)
        return bool(watch.poll(0))


class Session:
    """A persistent HTTP/1.1 connection to one server. Not thread-safe."""

    def __init__(self, url: str, context: Callable[[], ssl.SSLContext], server_name: str | None = None) -> None:
        """context: only called for https. server_name: what its certificate must name, if not the host in the URL."""
        self._url = urlsplit(url)
        self._context = context
        self._server_name = server_name or self._url.hostname
        self._open: tuple[http.client.HTTPConnection, DeadlineSocket] | None = None

    def close(self) -> None:
        """Close the connection; the next request opens a new one."""
        if self._open:
            self._open[0].close()
            self._open[1].socket.close()
        self._open = None

    def start(
        self, method: str, target: str, body: bytes | None, seconds: float, host: str | None = None
    ) -> tuple[http.client.HTTPResponse, DeadlineSocket]:
        """Send a request. Returns the response with its body unread, and the socket, whose deadline can be extended.

        host replaces the Host header. Raises OSError, http.client.HTTPException.
        """
        until = time.monotonic() + seconds
        if self._open and (not self._open[0].sock or self._open[1].closed_by_peer()):
            self.close()
        connection, stream = self._open = self._open or self._connect(until)
        stream.deadline = until
        headers = {"Host": host, "Content-Type": None if body is None else "application/json"}
        connection.request(method, target, body, {name: value for name, value in headers.items() if value})
        return connection.getresponse(), stream

    def _connect(self, until: float) -> tuple[http.client.HTTPConnection, DeadlineSocket]:
        import http.client
        import socket

        context = self._context() if self._url.scheme == "https" else None
        host, port = str(self._url.hostname), self._url.port or (443 if context else 80)
        raw = socket.create_connection((host, port), max(until - time.monotonic(), 0.001))
        try:
            # Send small requests at once instead of waiting for more data.
            raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if context:
                raw.settimeout(max(until - time.monotonic(), 0.001))
                raw = context.wrap_socket(raw, server_hostname=self._server_name)
        except BaseException:
            raw.close()
            raise
        connection = http.client.HTTPConnection(host, port)
        connection.sock = stream = DeadlineSocket(raw, until)
        return connection, stream


def ask(
    url: str, seconds: float, tls: Tls | None = None, body: str | None = None, host: str | None = None
) -> tuple[int, str]:
    """Return status and body of a GET request, or of a POST request with a body. Raises OSError, ValueError."""
    import http.client

    parts, tls = urlsplit(url), tls or Tls()
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ValueError(f"{url} is not an http or https URL")
    target = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
    method, content = ("GET", None) if body is None else ("POST", body.encode())
    session = Session(url, tls.context, tls.server_name)
    try:
        response, _stream = session.start(method, target, content, seconds, host)
        return response.status, response.read(ANSWER_BYTES_AT_MOST).decode("utf-8", "replace")
    except http.client.HTTPException as error:
        raise ValueError(f"not an HTTP response: {error!r}") from None
    finally:
        session.close()
