# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two JSON APIs of etcd: the gRPC gateway of version 3, and /v2/keys."""

from __future__ import annotations

import base64
import binascii
import json
import time
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import quote, urlencode

from .._base.errors import shortened
from .._base.http_client import READ_BYTES
from .client import Connection, HistoryLost, HttpEndpoint, Refused, Unreachable

# The path of the API: since 3.4, in 3.3 and 3.4, before.
GATEWAY_PREFIXES = ("/v3", "/v3beta", "/v3alpha")
KEY_NOT_FOUND = 100
HISTORY_LOST = 401


def as_int(value: Any, default: int = 0) -> int:
    """Return a number from the API: the gateway sends 64-bit numbers as text and omits zeros."""
    return default if value is None else int(value)


def encode(value: str | bytes) -> str:
    """Return a key or value in the gateway's encoding."""
    return base64.b64encode(value.encode() if isinstance(value, str) else value).decode()


def decode(value: str | None) -> bytes:
    """Return the bytes of a key or value from the gateway, which omits empty ones."""
    return binascii.a2b_base64(value or "")


class Gateway:
    """The gRPC API of one endpoint as JSON over HTTP. Bytes are base64, 64-bit numbers are text, zeros are omitted."""

    def __init__(self, connection: Connection, endpoint: str) -> None:
        self.connection = connection
        self.endpoint = endpoint.rstrip("/")
        self._http = HttpEndpoint(connection, endpoint)
        self._prefix = ""

    def close(self) -> None:
        """Close the persistent connection."""
        self._http.close()

    def get(self, path: str, deadline: float | None = None) -> tuple[int, bytes]:
        """Return status and body of a page next to the gateway, over the same connection."""
        status, _headers, body = self._http.request("GET", path, deadline=deadline)
        return status, body

    def call(self, path: str, body: Mapping[str, Any] | bytes, deadline: float | None = None) -> dict[str, Any]:
        """Return the answer to one call, such as kv/range. body: may already be JSON. deadline: seconds.

        Raises Unreachable, or Refused with the server's message.
        """
        content = body if isinstance(body, bytes) else _json_bytes(body)
        status, answer = 404, b""
        for prefix in [self._prefix] if self._prefix else GATEWAY_PREFIXES:
            status, _headers, answer = self._http.request("POST", f"{prefix}/{path}", content, deadline)
            if not _no_such_path(status, answer):
                self._prefix = prefix
                break
        if status != 200:
            raise self._refused(path, status, answer)
        try:
            parsed = json.loads(answer)
        except ValueError:
            parsed = None
        if not isinstance(parsed, dict):
            raise Refused(f"{self.endpoint} {path}: the answer is not JSON: {_short_bytes(answer)!r}", status=status)
        return parsed

    def stream(
        self, path: str, body: Mapping[str, Any], deadline: float | None = None, pause: float | None = None
    ) -> Iterator[dict[str, Any]]:
        """Yield the messages of a streaming call, such as maintenance/snapshot or watch.

        pause: seconds to wait for each message, by default the connection's timeout. deadline: seconds for the whole
        stream. The stream has its own connection. A stream that ends without an error need not be complete: a snapshot
        is complete only if its last message reports 0 remaining bytes. Raises Unreachable, or Refused with the server's
        message, also in mid-stream.
        """
        seconds = self.connection.timeout if pause is None else pause
        until = None if deadline is None else time.monotonic() + deadline
        own = HttpEndpoint(self.connection, self.endpoint)
        try:
            if not self._prefix:
                # A cheap call that finds out which prefix the server uses.
                self.call("maintenance/status", {}, seconds)
            response, stream = own.start("POST", f"{self._prefix}/{path}", _json_bytes(body), seconds)
            if response.status != 200:
                raise self._refused(path, response.status, response.read())
            begun: list[bytes] = []
            while True:
                stream.deadline = time.monotonic() + seconds
                if until is not None:
                    stream.deadline = min(stream.deadline, until)
                # Not readline(), which mistakes a broken connection for the end of the answer.
                *lines, rest = response.read1(READ_BYTES).split(b"\n")
                if not lines and not rest:
                    break
                for line in lines:
                    whole = b"".join([*begun, line])
                    begun = []
                    if whole.strip():
                        yield self._message(path, whole)
                begun.append(rest)
            if b"".join(begun).strip():
                yield self._message(path, b"".join(begun))
        except GeneratorExit:
            raise
        except BaseException as error:
            raise own.explained(error, seconds) from error
        finally:
            own.close()

    def _message(self, path: str, line: bytes) -> dict[str, Any]:
        try:
            message = json.loads(line)
        except ValueError:
            raise Unreachable(f"{self.endpoint} {path}: the connection broke in the middle of a message") from None
        if "error" in message:
            raise self._refused(path, 200, line)
        result: dict[str, Any] = message.get("result", message)
        return result

    def _refused(self, path: str, status: int, answer: bytes) -> Refused:
        reason, code = _reason(answer)
        if _no_such_path(status, answer):
            reason = (
                "the JSON gateway is not available: it needs etcd 3.3 or newer with --enable-grpc-gateway; "
                "--listen-client-http-urls moves it to another URL"
            )
        elif status == 400 and "HTTP request to an HTTPS server" in reason:
            reason = "it speaks TLS: start the endpoint with https://"
        return Refused(f"{self.endpoint} {path}: {reason}", reason, status, code)


def _json_bytes(body: Mapping[str, Any]) -> bytes:
    return json.dumps(body, separators=(",", ":")).encode()


def _no_such_path(status: int, answer: bytes) -> bool:
    """Return whether the path does not exist. (A missing key or member is also 404, but as JSON with an error.)"""
    return status == 404 and not answer.lstrip().startswith(b"{")


def _reason(answer: bytes) -> tuple[str, int]:
    """Return the server's message and the gRPC code, from an error in any of the gateway's shapes."""
    try:
        parsed = json.loads(answer)
    except ValueError:
        return _short_bytes(answer) or "an empty answer", 0
    if not isinstance(parsed, dict):
        return _short_bytes(answer), 0
    error = parsed.get("error")
    inner = error if isinstance(error, dict) else parsed
    code = as_int(inner.get("code") or inner.get("grpc_code"))
    return str(inner.get("message") or error or parsed), code


def _short_bytes(content: bytes) -> str:
    return shortened(content[:1000].decode("utf-8", "replace"))


class KeysV2:
    """The v2 key store of one endpoint, at /v2/keys."""

    def __init__(self, connection: Connection, endpoint: str) -> None:
        self.connection = connection
        self.endpoint = endpoint.rstrip("/")
        self._http = HttpEndpoint(connection, endpoint)
        # A watch that times out leaves its connection in the middle of an answer.
        self._waiting = HttpEndpoint(connection, endpoint)

    def close(self) -> None:
        """Close the persistent connections."""
        self._http.close()
        self._waiting.close()

    def get(
        self, path: str, recursive: bool = False, quorum: bool = True, deadline: float | None = None
    ) -> tuple[dict[str, Any] | None, int]:
        """Return the node at path, None if there is none, and the store's index at that moment.

        With quorum the leader answers; without, it is what this member knows. Raises Unreachable, Refused.
        """
        options = {"recursive": recursive, "quorum": quorum}
        query = urlencode({name: "true" for name, wanted in options.items() if wanted})
        status, headers, answer = self._http.request("GET", _key_target(path, query), deadline=deadline)
        parsed = self._parsed(path, status, answer)
        if as_int(parsed.get("errorCode")) == KEY_NOT_FOUND:
            return None, as_int(parsed.get("index"))
        self._require_good(path, status, parsed)
        return parsed["node"], as_int(headers.get("X-Etcd-Index"))

    def wait(self, path: str, index: int, deadline: float) -> dict[str, Any] | None:
        """Return the first event at or below path since index, or None if there is none within deadline seconds.

        An event has action, node and, if the node existed before, prevNode. Raises HistoryLost if etcd no longer keeps
        the events since index, Unreachable, Refused.
        """
        until = time.monotonic() + deadline
        query = urlencode({"wait": "true", "recursive": "true", "waitIndex": str(index)})
        while True:
            left = until - time.monotonic()
            if left <= 0:
                return None
            try:
                status, _headers, answer = self._waiting.request("GET", _key_target(path, query), deadline=left)
            except Unreachable:
                if time.monotonic() >= until:
                    return None
                raise
            if status == 200 and not answer.strip():
                # The server ends a long wait without an event.
                continue
            parsed = self._parsed(path, status, answer)
            if as_int(parsed.get("errorCode")) == HISTORY_LOST:
                raise HistoryLost(f"{self.endpoint}: the events of {path} since index {index} are gone")
            self._require_good(path, status, parsed)
            return parsed

    def _parsed(self, path: str, status: int, answer: bytes) -> dict[str, Any]:
        try:
            parsed = json.loads(answer)
        except ValueError:
            parsed = None
        if not isinstance(parsed, dict):
            reason = _short_bytes(answer) or "an empty answer"
            if status == 404:
                reason = "the v2 API is not available: it needs etcd 3.5 or older, and since 3.4 also --enable-v2"
            raise Refused(f"{self.endpoint} /v2/keys{path}: {reason}", reason, status)
        return parsed

    def _require_good(self, path: str, status: int, parsed: dict[str, Any]) -> None:
        if status == 200 and "node" in parsed:
            return
        reason = f"{parsed.get('message', 'no node in the answer')} {parsed.get('cause', '')}".strip()
        code = as_int(parsed.get("errorCode"))
        raise Refused(f"{self.endpoint} /v2/keys{path}: {reason}", reason, status, code)


def _key_target(path: str, query: str) -> str:
    return f"/v2/keys{quote(path if path.startswith('/') else '/' + path)}" + (f"?{query}" if query else "")
