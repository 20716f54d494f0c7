# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An echo backend that extends Teller to report the protocol, the pod and the client certificate."""

from __future__ import annotations

import socket
import ssl
import time
from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qs, urlsplit

from plainkube_load.teller import Teller


class Witness(Teller):
    """Serves HTTP and HTTPS on the same port.

    Query parameters control the response. ?wait=2 waits two seconds before reading the body. @ inserts a value from the
    request: ?status=@x-wanted returns the status in its X-Wanted header, and ?header=X-Got:@method echoes its method.
    ?long=7000 adds a header of that length.
    """

    tls: ssl.SSLContext | None = None
    # Every requested path.
    paths: list[str] = []  # noqa: RUF012

    def setup(self) -> None:
        if self.tls and self.request.recv(1, socket.MSG_PEEK) == b"\x16":
            self.request = self.tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def arrived(self) -> dict[str, Any]:
        self.paths.append(self.path)
        time.sleep(float(parse_qs(urlsplit(self.path).query).get("wait", ["0"])[0]))
        pod = self.connection.getsockname()[0]
        secure = isinstance(self.connection, ssl.SSLSocket)
        certificate: Any = self.connection.getpeercert() if isinstance(self.connection, ssl.SSLSocket) else None
        return {
            **super().arrived(),
            "protocol": f"{self.request_version}{' over TLS' if secure else ''}",
            "pod": pod,
            # With ?status=@failing, the second pod of each Service fails.
            "failing": "502" if pod.startswith("127.3.") else "200",
            "server-name": getattr(self.connection, "asked_name", None),
            "certificate": dict(part[0] for part in certificate["subject"])["commonName"] if certificate else None,
        }

    def wishes(self, arrived: Mapping[str, Any]) -> Mapping[str, list[str]]:
        known = {**arrived, **arrived["headers"]}

        def told(text: str) -> str:
            before, at, name = text.partition("@")
            return before + str(known.get(name, "")) if at else text

        wanted = parse_qs(urlsplit(self.path).query)
        answers = {name: [told(value) for value in values] for name, values in wanted.items()}
        if "long" in wanted:
            answers["header"] = [f"X-Long:{'x' * int(wanted['long'][0])}"]
        return answers


def server_context(certificate: str, key: str, authority: str) -> ssl.SSLContext:
    """Return a server TLS context for a Witness, loaded from files. Client certificates are optional."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority)
    context.load_cert_chain(certificate, key)
    context.verify_mode = ssl.CERT_OPTIONAL

    def remember(connection: ssl.SSLObject | ssl.SSLSocket, name: str | None, _context: ssl.SSLContext) -> None:
        connection.asked_name = name  # type: ignore[union-attr]

    context.sni_callback = remember
    return context
