# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The load generator reports no failures with a healthy backend, and detects every way a request can be lost."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

LOAD = Path(__file__).resolve().parents[1] / "load"
ANSWER = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nno"
# Runs end on progress rather than elapsed time, because a busy machine takes longer for the same work.
LONG = "--seconds=300"
PATIENCE = 120


def wait_until(condition: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, f"not within {PATIENCE} s: {what}"
        time.sleep(0.05)


class Backend:
    """The load generator's backend, run as a process."""

    def __init__(self) -> None:
        self.process = subprocess.Popen(
            [sys.executable, "-m", "plainkube_load.backend"],
            env={**os.environ, "PYTHONPATH": str(LOAD)},
            stdout=subprocess.PIPE,
            text=True,
        )
        assert self.process.stdout
        self.port = int(self.process.stdout.readline().split()[-1])
        self.url = f"http://127.0.0.1:{self.port}"

    def wait_for_clients(self, count: int) -> None:
        """Wait until `count` connections are open, then give the clients a second to send their requests."""
        place = f"0100007F:{self.port:04X}"

        def connected() -> bool:
            lines = Path("/proc/net/tcp").read_text().splitlines()[1:]
            # Local address, remote address, state: 01 is an established connection.
            return sum(line.split()[1] == place and line.split()[3] == "01" for line in lines) >= count

        wait_until(connected, f"{count} clients are connected")
        time.sleep(1)

    def end(self) -> None:
        self.process.kill()
        self.process.wait()


@pytest.fixture
def backend() -> Iterator[Backend]:
    started = Backend()
    yield started
    started.end()


class BadServer:
    """A server that responds to at most one request per connection and then misbehaves."""

    def __init__(self, misbehave: Callable[[socket.socket], None]) -> None:
        self._server = socket.create_server(("127.0.0.1", 0))
        self._misbehave = misbehave
        self.url = f"http://127.0.0.1:{self._server.getsockname()[1]}"
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self) -> None:
        while True:
            try:
                connection, _address = self._server.accept()
            except OSError:
                return
            with connection:
                self._misbehave(connection)

    def close(self) -> None:
        self._server.shutdown(socket.SHUT_RDWR)
        self._server.close()


class Load:
    """A running load generator process."""

    def __init__(self, url: str, *options: str) -> None:
        self.process = subprocess.Popen(
            [sys.executable, LOAD / "load.py", url, *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        assert self.process.stdout
        assert self.process.stdout.readline() == "The clients begin.\n"

    def end(self) -> tuple[int, dict[str, Any]]:
        """Close stdin, which stops a run with --control, and return the exit status and statistics."""
        output, _nothing = self.process.communicate(timeout=PATIENCE)
        return self.process.returncode, json.loads(output.splitlines()[-1])


def run(url: str, *options: str) -> tuple[int, dict[str, Any]]:
    return Load(url, *options).end()


def test_nothing_is_lost_with_a_steady_backend(backend: Backend) -> None:
    code, figures = run(backend.url, LONG, "--requests=1000", "--slow-seconds=1.5")
    assert (code, figures["failed"], figures["strict_failed"]) == (0, 0, 0), figures["samples"]
    assert set(figures["kinds"]) == {"get", "post", "fresh", "websocket", "events", "upload", "response"}
    assert all(found["done"] for found in figures["kinds"].values())
    assert figures["kinds"]["websocket"]["done"] == 10
    assert figures["requests"] == 1000


def test_a_run_ends_after_so_many_requests(backend: Backend) -> None:
    code, figures = run(backend.url, LONG, "--requests=100", "--websockets=0", "--events=0")
    assert code == 0
    assert figures["requests"] == 100


def test_a_killed_backend_is_seen_by_every_kind_of_client(backend: Backend) -> None:
    load = Load(backend.url, LONG, "--control", "--slow-seconds=60")
    # 20 keep-alive clients, 10 WebSockets, 2 event streams and 2 slow clients.
    backend.wait_for_clients(34)
    backend.process.kill()
    # Give the clients that connect only occasionally time to try again.
    time.sleep(2)
    code, figures = load.end()
    assert code == 1
    kinds = figures["kinds"]
    assert {kind for kind, found in kinds.items() if found["failed"]} == set(kinds), figures["samples"]
    assert any(reason.startswith("cut") for reason in kinds["websocket"]["reasons"])
    assert kinds["get"]["reasons"]["no connection: refused"] > 5


def test_a_backend_that_is_told_to_stop_lets_open_streams_end(backend: Backend) -> None:
    none = ("--gets=0", "--posts=0", "--fresh=0", "--events=0")
    load = Load(backend.url, LONG, "--control", "--slow-seconds=5", *none)
    backend.wait_for_clients(12)
    backend.process.terminate()
    code, figures = load.end()
    assert code == 0, figures["samples"]
    assert {kind: found["done"] for kind, found in figures["kinds"].items()} == {
        "response": 1,
        "upload": 1,
        "websocket": 10,
    }
    assert backend.process.wait(PATIENCE) == 0


def hold(connection: socket.socket) -> None:
    connection.recv(4096)
    time.sleep(0.01)


def answer_wrongly(connection: socket.socket) -> None:
    connection.recv(4096)
    connection.sendall(ANSWER)


def break_off(connection: socket.socket) -> None:
    connection.recv(4096)
    connection.sendall(ANSWER[:-1])


def refuse(connection: socket.socket) -> None:
    connection.recv(4096)
    connection.sendall(b"HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n")


def answer_once(connection: socket.socket, header: bytes) -> None:
    """Echo the last path segment, as the load generator's backend does."""
    words = connection.recv(4096).split(b" ")[1].rpartition(b"/")[2]
    connection.sendall(b"HTTP/1.1 200 OK\r\n%bContent-Length: %d\r\n\r\n%b" % (header, len(words), words))


def reset(connection: socket.socket) -> None:
    connection.recv(4096)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\1\0\0\0\0\0\0\0")


@pytest.mark.parametrize(
    ("misbehave", "reason"),
    [
        (hold, "closed before an answer"),
        (answer_wrongly, "wrong body"),
        (break_off, "cut in the answer"),
        (refuse, "status 502"),
        (reset, "reset before an answer"),
    ],
    ids=lambda value: getattr(value, "__name__", ""),
)
def test_each_way_of_losing_a_request_has_its_name(misbehave: Callable[[socket.socket], None], reason: str) -> None:
    server = BadServer(misbehave)
    try:
        code, figures = run(
            server.url, LONG, "--requests=5", "--gets=1", "--posts=0", "--fresh=0", "--websockets=0", "--events=0"
        )
    finally:
        server.close()
    assert code == 1
    assert figures["kinds"]["get"]["reasons"] == {reason: 5}
    assert figures["kinds"]["get"]["done"] == 0


@pytest.mark.parametrize(("announced", "strict"), [(False, True), (True, False)])
def test_an_idle_connection_that_is_closed_counts_for_those_who_do_not_look(announced: bool, strict: bool) -> None:
    header = b"Connection: close\r\n" if announced else b""

    server = BadServer(partial(answer_once, header=header))
    try:
        code, figures = run(
            server.url, LONG, "--requests=20", "--gets=2", "--posts=0", "--fresh=0", "--websockets=0", "--events=0"
        )
    finally:
        server.close()
    found = figures["kinds"]["get"]
    assert (code, found["failed"]) == (0, 0), figures["samples"]
    assert found["done"] == 20
    assert (found["strict_failed"] > 5) is strict
    assert (found["announced"] > 5) is announced


def test_phases_come_from_standard_input() -> None:
    answered: list[int] = []

    def count(connection: socket.socket) -> None:
        answer_once(connection, b"Connection: close\r\n")
        answered.append(1)

    server = BadServer(count)
    try:
        gets = ("--gets=2", "--posts=0", "--fresh=0", "--websockets=0", "--events=0")
        load = Load(server.url, LONG, "--control", "--phase=one", *gets)
        assert load.process.stdin
        wait_until(lambda: len(answered) > 10, "the first phase has requests")
        load.process.stdin.write("phase two\n")
        load.process.stdin.flush()
        before = len(answered)
        wait_until(lambda: len(answered) > before + 20, "the second phase has requests")
        _code, figures = load.end()
    finally:
        server.close()
    assert [phase["phase"] for phase in figures["phases"]] == ["one", "two"]
    assert all(phase["kinds"]["get"]["done"] for phase in figures["phases"])


def test_foreign_addresses_are_refused() -> None:
    done = subprocess.run(
        [sys.executable, LOAD / "load.py", "http://192.0.2.1"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 2
    assert "no other target is allowed" in done.stderr
