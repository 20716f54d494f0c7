# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ways to talk to etcd: its command-line programs, and HTTP to its JSON gateway and to /v2/keys.

Proxy variables of the environment are ignored.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from .._base import commands, http_client
from .._base.clock_skew import not_valid_yet
from .._base.commands import CannotRun, Finished
from .._base.errors import EtcdError, shortened

if TYPE_CHECKING:
    import http.client
    import ssl

# The options with which a module reaches etcd; documented in doc_fragments/etcd_connection.py.
CONNECTION_ARGUMENTS: dict[str, dict[str, Any]] = {
    "endpoints": {"type": "list", "elements": "str", "default": ["https://127.0.0.1:2379"]},
    "ca_cert": {"type": "path"},
    "client_cert": {"type": "path"},
    "client_key": {"type": "path"},
    "timeout": {"type": "float", "default": 5.0},
    "etcdctl": {"type": "str", "default": "etcdctl"},
    "etcdutl": {"type": "str", "default": "etcdutl"},
}

# For etcdctl. Version 3.3 uses the old API by default. With more than one processor, etcdctl needs twice the CPU time
# for a single stream, which the server then lacks. Less garbage collection is affordable: on one processor it needs no
# more memory than by default.
ENVIRONMENT = {"ETCDCTL_API": "3", "GOMAXPROCS": "1", "GOGC": "200"}
# A program gets this much longer than its own timeout, so that it can report what it was waiting for.
GRACE_SECONDS = 1.0
CLOSED_HINT = (
    "it closed the connection without an answer: if it requires a client certificate, set client_cert and "
    "client_key; if it does not speak TLS, start the endpoint with http://"
)
CLIENT_HINT = "check client_cert and client_key"
# Environment variables that would change what a program does. etcdctl fails if a variable repeats a flag.
FOREIGN_PREFIXES = ("ETCDCTL_", "ETCD_")
PROXY_VARIABLES = ("http_proxy", "https_proxy", "all_proxy")


class Unreachable(EtcdError):
    """An endpoint that cannot be reached: no connection, no TLS, or no answer in time."""


class Refused(EtcdError):
    """A request that the server refused. reason: the server's message; status: of HTTP; code: of gRPC, or of the v2
    API."""

    def __init__(self, message: str, reason: str = "", status: int = 0, code: int = 0) -> None:
        super().__init__(message)
        self.reason = reason
        self.status = status
        self.code = code


class HistoryLost(EtcdError):
    """The events that a watch of /v2/keys asked for are gone (etcd keeps the last 1000): read everything again."""


# --- Connection -------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Connection:
    """The endpoints of etcd, the credentials, and the time limit for one exchange."""

    endpoints: tuple[str, ...]
    ca_cert: str | None = None
    client_cert: str | None = None
    client_key: str | None = None
    timeout: float = 5.0
    etcdctl: str = "etcdctl"
    etcdutl: str = "etcdutl"

    def only(self, endpoint: str) -> Connection:
        """Return the same connection with this endpoint only, which need not be one of the list."""
        return replace(self, endpoints=(endpoint,))


def connection_from(params: Mapping[str, Any]) -> Connection:
    """Return the connection for a module's parameters. Raises EtcdError with all faults at once."""
    endpoints = tuple(str(endpoint).rstrip("/") for endpoint in params["endpoints"] or ())
    faults = [fault for endpoint in endpoints for fault in endpoint_faults(endpoint)]
    if not endpoints:
        faults.append("endpoints: the list is empty; give at least one, such as https://127.0.0.1:2379")
    if len(set(endpoints)) < len(endpoints):
        faults.append(f"endpoints: duplicate entry: {', '.join(endpoints)}")
    if params["timeout"] <= 0:
        faults.append(f"timeout: must be more than 0 seconds, not {params['timeout']:g}")
    if bool(params.get("client_cert")) != bool(params.get("client_key")):
        given, missing = ("client_cert", "client_key") if params.get("client_cert") else ("client_key", "client_cert")
        faults.append(f"{given} requires {missing}")
    for name in ("ca_cert", "client_cert", "client_key"):
        path = params.get(name)
        if path:
            try:
                open(path, "rb").close()
            except OSError as error:
                faults.append(f"{name}: {path}: {error.strerror}")
            else:
                faults += validity_faults(name, path) if name == "client_cert" else []
    if faults:
        raise EtcdError("; ".join(faults))
    return Connection(
        endpoints=endpoints,
        ca_cert=params.get("ca_cert") or None,
        client_cert=params.get("client_cert") or None,
        client_key=params.get("client_key") or None,
        timeout=float(params["timeout"]),
        etcdctl=params.get("etcdctl") or "etcdctl",
        etcdutl=params.get("etcdutl") or "etcdutl",
    )


def validity_faults(name: str, path: str) -> list[str]:
    """Return a fault if a certificate is not valid now. etcd would close the connection without a reason."""
    import ssl

    advice = "renew it. If site.yml issued it, run site.yml"
    # If openssl is missing or prints no dates, the server has to refuse it.
    with contextlib.suppress(EtcdError, ValueError):
        done = run_command(["openssl", "x509", "-noout", "-dates", "-in", path], 10.0)
        begin, end = (line.partition("=")[2] for line in done.stdout.splitlines())
        if not_valid_yet(ssl.cert_time_to_seconds(begin), time.time()):
            return [f"{name}: {path} is not valid before {begin}: check the clock, or {advice}"]
        if ssl.cert_time_to_seconds(end) <= time.time():
            return [f"{name}: {path} expired on {end}: {advice}"]
    return []


def endpoint_faults(endpoint: str) -> list[str]:
    """Return what is wrong with an endpoint's URL."""
    wanted = "use a URL such as https://192.0.2.11:2379 or https://[2001:db8::1]:2379"
    try:
        parts = urlsplit(endpoint)
        port = parts.port
    except ValueError as error:
        return [f"endpoint {endpoint!r}: {error}: {wanted}"]
    if parts.scheme not in ("http", "https") or not parts.hostname or not port:
        return [f"endpoint {endpoint!r}: {wanted}"]
    if parts.path or parts.query or parts.username is not None:
        return [f"endpoint {endpoint!r} must have a scheme, host and port only: {wanted}"]
    return []


@lru_cache(maxsize=8)
def tls_context(ca_cert: str | None, client_cert: str | None, client_key: str | None) -> ssl.SSLContext:
    """Return the TLS context for connections. Raises EtcdError that names the unusable file."""
    try:
        context = http_client.Tls(ca_cert).context()
    except (OSError, ValueError) as error:
        raise EtcdError(f"ca_cert {ca_cert}: no readable certificate in this file: {error}") from error
    try:
        return http_client.Tls(ca_cert, client_cert, client_key).context() if client_cert else context
    except (OSError, ValueError) as error:
        raise EtcdError(
            f"client_cert {client_cert} with client_key {client_key}: not a certificate with its matching key: {error}"
        ) from error


# --- Programs ---------------------------------------------------------------------------------------------------------


def run_command(
    argv: list[str],
    deadline: float,
    environment: Mapping[str, str] | None = None,
    input: str | None = None,
) -> Finished:
    """Run one of etcd's programs, without the variables of this process that configure etcd or a proxy.

    Raises EtcdError if the program does not exist or does not end in time; the caller judges the exit code.
    """
    foreign = [name for name in os.environ if name.startswith(FOREIGN_PREFIXES) or name.lower() in PROXY_VARIABLES]
    variables = {**dict.fromkeys(foreign), **(environment or {})}
    argv = [program_path(argv[0], variables.get("PATH") or commands.search_path()), *argv[1:]]
    try:
        return commands.run(argv, deadline, (input or "").encode(), variables)
    except CannotRun as error:
        raise EtcdError(f"'{' '.join(argv)}': {error}") from None


def program_path(name: str, search: str) -> str:
    """Return the path of a program. Raises EtcdError if it is not installed."""
    import shutil

    found = shutil.which(name, path=search)
    if not found:
        option = Path(name).name
        install = "install the etcd client programs" if option in ("etcdctl", "etcdutl") else "install it"
        has_option = option in ("etcd", "etcdctl", "etcdutl")
        advice = f"{install}, or set its path with {option}" if has_option else install
        raise EtcdError(f"{name} is not installed on this host (searched {search}): {advice}")
    return found


def last_words(finished: Finished) -> str:
    """Return the line of a failed program's output that gives the reason."""
    lines = [line.strip() for line in (finished.stderr or finished.stdout).splitlines() if line.strip()]
    for line in reversed(lines):
        if line.startswith("{"):
            # A line of the structured log; the message may be all there is.
            with contextlib.suppress(ValueError):
                entry = json.loads(line)
                line = ": ".join(str(entry[key]) for key in ("msg", "error") if entry.get(key))
        if line:
            return line[len("Error: ") :] if line.startswith("Error: ") else line
    return "no output"


class Etcdctl:
    """Runs etcdctl commands against the endpoints of a connection."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection

    def json(self, *arguments: str, deadline: float | None = None) -> Any:
        """Return a command's JSON output. Raises EtcdError if the command fails or prints something else."""
        text = self.text("--write-out=json", *arguments, deadline=deadline)
        try:
            return json.loads(text)
        except ValueError:
            raise EtcdError(f"{self._title(arguments)}: the output is not JSON: {shortened(text)!r}") from None

    def text(self, *arguments: str, deadline: float | None = None) -> str:
        """Return a command's output. deadline: seconds, by default the connection's timeout. Raises EtcdError."""
        finished = self.run(*arguments, deadline=deadline)
        if finished.rc:
            raise EtcdError(f"{self._title(arguments)}: {shortened(last_words(finished))}")
        return finished.stdout

    def run(self, *arguments: str, deadline: float | None = None) -> Finished:
        """Run a command and return the result, for callers that need the exit code."""
        seconds = self.connection.timeout if deadline is None else deadline
        return run_command(
            [self.connection.etcdctl, *self.flags(seconds), *arguments],
            seconds + GRACE_SECONDS,
            ENVIRONMENT,
        )

    def flags(self, seconds: float) -> list[str]:
        """Return the flags for every command."""
        connection = self.connection
        limit = f"{max(1, round(seconds * 1000))}ms"
        flags = [
            f"--endpoints={','.join(connection.endpoints)}",
            f"--dial-timeout={limit}",
            f"--command-timeout={limit}",
        ]
        if any(endpoint.startswith("https:") for endpoint in connection.endpoints):
            files = {"cacert": connection.ca_cert, "cert": connection.client_cert, "key": connection.client_key}
            flags += [f"--{name}={path}" for name, path in files.items() if path]
        return flags

    def _title(self, arguments: tuple[str, ...]) -> str:
        words = " ".join(word for word in arguments if not word.startswith("--write-out"))
        return f"etcdctl {words} at {', '.join(self.connection.endpoints)}"


# --- HTTP -------------------------------------------------------------------------------------------------------------


class HttpEndpoint(http_client.Session):
    """One endpoint of etcd, with errors that say what to do."""

    def __init__(self, connection: Connection, endpoint: str) -> None:
        files = connection.ca_cert, connection.client_cert, connection.client_key
        super().__init__(endpoint, partial(tls_context, *files))
        self.connection = connection
        self.endpoint = endpoint.rstrip("/")

    def request(
        self, method: str, target: str, body: bytes | None = None, deadline: float | None = None
    ) -> tuple[int, http.client.HTTPMessage, bytes]:
        """Return status, headers and body. deadline: seconds for the whole exchange. Raises Unreachable."""
        seconds = self.connection.timeout if deadline is None else deadline
        try:
            response, _stream = self.start(method, target, body, seconds)
            content = response.read()
        except BaseException as error:
            self.close()
            raise self.explained(error, seconds) from error
        if response.will_close:
            self.close()
        return response.status, response.headers, content

    def explained(self, error: BaseException, seconds: float) -> BaseException:
        """Return the error to raise for a network error."""
        import http.client

        if isinstance(error, (OSError, http.client.HTTPException)):
            return Unreachable(f"{self.endpoint}: {why(error, self.endpoint, seconds)}")
        return error


def why(error: Exception, endpoint: str, seconds: float) -> str:
    """Return why an endpoint cannot be reached, and what to do about it."""
    import socket
    import ssl

    reason = str(getattr(error, "reason", "") or "")
    text = str(error)
    if isinstance(error, ssl.SSLCertVerificationError):
        return (
            f"its certificate is not trusted ({error.verify_message}): check ca_cert and the names in the certificate"
        )
    if isinstance(error, ssl.SSLError):
        # Debian 12's Python raises the second one instead of the first.
        if isinstance(error, (ssl.SSLEOFError, ssl.SSLZeroReturnError)):
            return CLOSED_HINT
        if reason in ("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "RECORD_LAYER_FAILURE"):
            return "it does not speak TLS: start the endpoint with http://"
        if "ALERT" in reason or "alert" in text:
            words = reason.replace("_", " ").lower() or text
            return f"it rejected this client ({words}): {CLIENT_HINT}"
        return f"TLS failed: {text}"
    # TimeoutError and socket.timeout are two classes before Python 3.10.
    if isinstance(error, (TimeoutError, socket.timeout)):
        return f"no answer within {round(seconds, 1):g} s"
    if isinstance(error, socket.gaierror):
        return f"cannot resolve its name: {error.strerror}"
    if isinstance(error, ConnectionRefusedError):
        return "connection refused: nothing listens on this port"
    if isinstance(error, (ConnectionResetError, BrokenPipeError)) or type(error).__name__ == "RemoteDisconnected":
        if endpoint.startswith("http:"):
            return "it closed the connection without an answer: if it speaks TLS, start the endpoint with https://"
        return CLOSED_HINT
    if isinstance(error, OSError):
        return str(error.strerror or error)
    return f"it does not speak HTTP: {error!r}"


def http_get(
    connection: Connection, endpoint: str, path: str, deadline: float | None = None
) -> tuple[int, http.client.HTTPMessage, bytes]:
    """Return status, headers and body of a GET request for a path such as /version, /health, /readyz or /metrics.

    Raises Unreachable.
    """
    asked = HttpEndpoint(connection, endpoint)
    try:
        return asked.request("GET", path, deadline=deadline)
    finally:
        asked.close()
