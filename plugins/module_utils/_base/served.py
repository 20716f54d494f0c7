# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The certificates that a TLS port serves. They are not verified, and nothing but the handshake is sent."""

from __future__ import annotations

import base64
import contextlib
import socket
import ssl
import time
from typing import Any
from urllib.parse import unquote, urlsplit

from .errors import PlainkubeError, shortened
from .http_client import DeadlineSocket, Tls
from .plain_text import at

# The numbers of a record type and of a message type in TLS.
HANDSHAKE, CERTIFICATE = 22, 11
PROXY_ANSWER_BYTES_AT_MOST = 16 * 1024


class ServedError(PlainkubeError):
    """A port did not show a certificate. reason: why, without the address."""

    def __init__(self, place: str, reason: str) -> None:
        """place: the address and the port."""
        super().__init__(f"{place}: {reason}")
        self.reason = reason


def served_certificates(
    address: str, port: int, server_name: str = "", seconds: float = 10, proxy: str = "", preamble: bytes = b""
) -> list[str]:
    """Return the certificates that a port serves as PEM texts, leaf first. Raises ServedError.

    The server may demand a client certificate. server_name: for SNI, by default the address if that is a name. proxy:
    the URL of an HTTP proxy. preamble: what precedes the handshake, such as a header of the PROXY protocol.
    """
    until = time.monotonic() + seconds
    try:
        with contextlib.ExitStack() as opened:
            stream = _tunnel(opened, proxy, at(address, port), until) if proxy else _open(opened, address, port, until)
            if preamble:
                stream.sendall(preamble)
            return [ssl.DER_cert_to_PEM_cert(der) for der in _handshake(stream, server_name or address)]
    except (OSError, ValueError) as error:
        reason = _reason(error, seconds)
        if proxy:
            reason += f" (through the proxy {proxy.partition('://')[2].rpartition('@')[2].rstrip('/')})"
        raise ServedError(at(address, port), reason) from None


def _reason(error: Exception, seconds: float) -> str:
    if isinstance(error, (socket.timeout, TimeoutError)):
        return f"no answer within {seconds:g} s"
    if isinstance(error, ssl.SSLError):
        return "the TLS handshake failed: " + (getattr(error, "reason", "") or str(error)).lower().replace("_", " ")
    return getattr(error, "strerror", None) or str(error)


def _open(opened: contextlib.ExitStack, address: str, port: int, until: float) -> DeadlineSocket:
    raw = socket.create_connection((address, port), max(until - time.monotonic(), 0.001))
    return DeadlineSocket(opened.enter_context(raw), until)


def _receive(stream: DeadlineSocket, at_most: int) -> bytes:
    stream.arm()
    if received := stream.socket.recv(at_most):
        return received
    raise ConnectionError("the server closed the connection")


def _tunnel(opened: contextlib.ExitStack, proxy: str, target: str, until: float) -> DeadlineSocket:
    """Return a connection to the target through an HTTP proxy."""
    try:
        url = urlsplit(proxy)
        port = url.port or {"http": 80, "https": 443}[url.scheme]
    except (KeyError, ValueError):
        # The library's message may quote a part of the password.
        raise ValueError("the proxy's URL is not valid") from None
    stream = _open(opened, url.hostname or "", port, until)
    if url.scheme == "https":
        stream.socket = opened.enter_context(Tls().context().wrap_socket(stream.socket, server_hostname=url.hostname))
    lines = [f"CONNECT {target} HTTP/1.1", f"Host: {target}"]
    if url.username:
        pair = f"{unquote(url.username)}:{unquote(url.password or '')}"
        lines.append(f"Proxy-Authorization: Basic {base64.b64encode(pair.encode()).decode()}")
    stream.sendall("\r\n".join([*lines, "", ""]).encode())
    answer = b""
    while not answer.endswith(b"\r\n\r\n") and len(answer) < PROXY_ANSWER_BYTES_AT_MOST:
        answer += _receive(stream, 1)
    status = answer.decode("utf-8", "replace").partition("\r\n")[0].partition(" ")[2]
    if not status.startswith("2"):
        raise ConnectionError(f"the proxy answered {shortened(status, 80)}")
    return stream


def _handshake(stream: DeadlineSocket, server_name: str) -> list[bytes]:
    """Return the certificates of the server, even if it ends the handshake for want of a client certificate."""
    chain: list[bytes] = []

    def note(_connection: Any, direction: str, version: int, record: int, message: int, content: bytes) -> None:
        if (direction, record, message) == ("read", HANDSHAKE, CERTIFICATE):
            chain.extend(certificates_in(content, version == ssl.TLSVersion.TLSv1_3))

    context: Any = Tls(insecure=True).context()
    # Python has no other way to the chain before 3.13, and none at all after a failed handshake.
    context._msg_callback = note
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    session = context.wrap_bio(incoming, outgoing, server_hostname=server_name)
    try:
        while True:
            try:
                session.do_handshake()
                break
            except ssl.SSLWantReadError:
                stream.sendall(outgoing.read())
                incoming.write(_receive(stream, 65536))
        # Servers log a handshake that the client does not finish.
        stream.sendall(outgoing.read())
    except OSError:
        if not chain:
            raise
    # The callback does not understand a compressed chain.
    return chain or getattr(session, "get_unverified_chain", list)() or [session.getpeercert(binary_form=True)]


def certificates_in(message: bytes, tls_1_3: bool) -> list[bytes]:
    """Return the certificates in the message Certificate of a handshake (RFC 5246, 7.4.2 and RFC 8446, 4.4.2)."""

    def field(rest: bytes, length_bytes: int) -> tuple[bytes, bytes]:
        end = length_bytes + int.from_bytes(rest[:length_bytes], "big")
        return rest[length_bytes:end], rest[end:]

    # TLS 1.3 has a context before the list, and extensions after each certificate.
    body = field(message[1:], 3)[0]
    rest = field(field(body, 1)[1] if tls_1_3 else body, 3)[0]
    found = []
    while rest:
        certificate, rest = field(rest, 3)
        found.append(certificate)
        rest = field(rest, 2)[1] if tls_1_3 else rest
    return found
