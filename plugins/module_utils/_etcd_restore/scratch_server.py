# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A temporary etcd server on loopback with restored data, which only this process can access."""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import subprocess
from dataclasses import replace
from pathlib import Path

from .._base.commands import search_path
from .._base.errors import EtcdError
from .._base.waiting import attempts
from .._etcd.client import Connection, last_words, program_path, run_command
from .._etcd.gateway import Gateway, as_int
from . import restore_io
from .restore import Request, Tool, restore_command

RESTORE_SECONDS = 1800.0
START_SECONDS = 120.0
COMMAND_SECONDS = 30.0
PAUSE_SECONDS = 0.1
PR_SET_PDEATHSIG = 1


class ServerExited(EtcdError):
    """A server that refuses to start with its data."""


def free_ports(count: int) -> list[int]:
    """Return free ports on loopback."""
    with contextlib.ExitStack() as stack:
        found = [stack.enter_context(socket.socket()) for _number in range(count)]
        for one in found:
            one.bind(("127.0.0.1", 0))
        return [int(one.getsockname()[1]) for one in found]


class ScratchServer:
    """A server on a data directory, as a context manager. Other users cannot access it, since the data may be secret.

    name and peer_url must be those that the data was restored with.
    """

    def __init__(self, directory: str, connection: Connection, etcd: str, flags: tuple[str, ...] = ()) -> None:
        """directory: an empty directory of its own; the data must be in its subdirectory data. flags: additional server
        flags."""
        self.directory = directory
        self.data_dir = f"{directory}/data"
        self.name = "scratch"
        client, peer = free_ports(2)
        self.endpoint = f"https://127.0.0.1:{client}"
        self.peer_url = f"https://127.0.0.1:{peer}"
        self._etcd = etcd
        self._flags = flags
        self._process: subprocess.Popen[bytes] | None = None
        certificate, key = f"{directory}/own.crt", f"{directory}/own.key"
        self.connection = replace(
            connection, endpoints=(self.endpoint,), ca_cert=certificate, client_cert=certificate, client_key=key
        )

    def __enter__(self) -> ScratchServer:
        try:
            self._start()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_reason: object) -> None:
        self.stop()

    def restore(self, snapshot: str, advice: str) -> Tool:
        """Make a snapshot the server's data, and return the tool used. advice: if there is none. Raises EtcdError."""
        layout = restore_io.find_layout(self.data_dir, "rehearsal")
        host = restore_io.inspect_host(layout, self._etcd, self.connection.etcdutl, self.connection.etcdctl)
        if not host.tool:
            raise EtcdError(f"cannot restore snapshots here ({host.tools_seen}): {advice}")
        request = Request("rehearsal", self.name, (self.peer_url,), {self.name: (self.peer_url,)}, bump_revision=0)
        finished = run_command(restore_command(request, host.tool, snapshot, self.data_dir), RESTORE_SECONDS)
        if finished.rc:
            raise EtcdError(f"{host.tool.program} failed to restore the snapshot: {last_words(finished)}")
        return host.tool

    def stop(self) -> None:
        """Stop the server before the context ends."""
        if self._process:
            self._process.kill()
            self._process.wait()
            self._process = None

    def _start(self) -> None:
        connection = self.connection
        # One certificate for the server and its only client; nobody else has it.
        self_signed(str(connection.client_cert), str(connection.client_key), "/O=scratch")
        arguments = [
            f"--name={self.name}",
            f"--data-dir={self.data_dir}",
            f"--listen-client-urls={self.endpoint}",
            f"--advertise-client-urls={self.endpoint}",
            f"--listen-peer-urls={self.peer_url}",
            f"--initial-advertise-peer-urls={self.peer_url}",
            f"--initial-cluster={self.name}={self.peer_url}",
            # Nothing is written here, but a database larger than the default quota must start too.
            f"--quota-backend-bytes={16 << 30}",
        ]
        arguments += self._flags
        for kind in ("", "peer-"):
            arguments += [
                f"--{kind}cert-file={connection.client_cert}",
                f"--{kind}key-file={connection.client_key}",
                f"--{kind}trusted-ca-file={connection.ca_cert}",
                f"--{kind}client-cert-auth",
            ]
        self._process = started(self._etcd, arguments, f"{self.directory}/log")
        gateway = Gateway(connection, self.endpoint)
        try:
            for last in attempts(START_SECONDS, PAUSE_SECONDS):
                try:
                    if as_int(gateway.call("maintenance/status", {}).get("leader")):
                        return
                except EtcdError as error:
                    if self._process.poll() is not None:
                        raise ServerExited(f"the scratch server does not start: {self._last_line()}") from error
                    if last:
                        raise EtcdError(f"the scratch server does not answer: {self._last_line()} ({error})") from error
            raise EtcdError(f"the scratch server has no leader: {self._last_line()}")
        finally:
            gateway.close()

    def _last_line(self) -> str:
        return last_line(f"{self.directory}/log")


def self_signed(certificate: str, key: str, subject: str) -> None:
    """Create a key and a certificate for servers and clients on loopback. Raises EtcdError."""
    finished = run_command(
        [
            *("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"),
            *("-keyout", key, "-out", certificate, "-days", "2", "-subj", subject),
            *("-addext", "subjectAltName=IP:127.0.0.1", "-addext", "extendedKeyUsage=serverAuth,clientAuth"),
        ],
        COMMAND_SECONDS,
    )
    if finished.rc:
        raise EtcdError(f"openssl failed to create a certificate: {last_words(finished)}")


def started(program: str, arguments: list[str], log: str) -> subprocess.Popen[bytes]:
    """Start a server that ends with this thread at the latest. Raises EtcdError if it is not installed."""
    path = program_path(program, search_path())
    with open(log, "wb") as output:
        return subprocess.Popen(
            [path, *arguments],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            env={"PATH": os.defpath, "LC_ALL": "C"},
            start_new_session=True,
            preexec_fn=_die_with_parent,
        )


def last_line(log: str) -> str:
    """Return the last line of a server's log."""
    lines = Path(log).read_text(errors="replace").splitlines()
    return lines[-1] if lines else "no output"


def _die_with_parent() -> None:
    # In a sandbox without writable executable memory, older ctypes libraries fail to load.
    with contextlib.suppress(ImportError, MemoryError, OSError):
        import ctypes

        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
