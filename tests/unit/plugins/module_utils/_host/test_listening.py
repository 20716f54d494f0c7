# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import os
import socket
import subprocess
from collections.abc import Iterator

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host import listening
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight import preflight_io


@pytest.fixture
def port() -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()[1]


def test_a_listener_is_known_though_its_process_closes_files_meanwhile(
    port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = os.readlink

    def readlink(path: object) -> str:
        target = real(str(path))
        if "/fd/" in str(path) and not target.startswith("socket:"):
            raise FileNotFoundError(path)
        return target

    monkeypatch.setattr(listening.os, "readlink", readlink)
    (found,) = listening.listeners({port})
    assert (found["pid"], found["address"]) == (os.getpid(), "127.0.0.1")


@pytest.mark.parametrize(
    ("module", "step"), [(listening, "_find_owners"), (listening, "_program_of"), (preflight_io, "with_owner")]
)
def test_a_service_that_ends_while_it_is_looked_at_is_no_stranger(module, step, monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as server:
        number, service = server.getsockname()[1], subprocess.Popen(["sleep", "60"], pass_fds=[server.fileno()])
    real = getattr(module, step)

    def after_its_end(argument):
        service.kill()
        service.wait()
        return real(argument)

    assert [found["pid"] for found in preflight_io.owned_listeners({number})] == [service.pid]
    monkeypatch.setattr(module, step, after_its_end)
    assert preflight_io.owned_listeners({number}) == []


def test_a_listener_whose_process_stays_invisible_is_reported(port, monkeypatch):
    monkeypatch.setattr(listening, "OWNER_SECONDS", 0.3)
    monkeypatch.setattr(listening, "_find_owners", lambda _sockets: None)
    assert [(found["process"], found["ours"]) for found in preflight_io.owned_listeners({port})] == [("", False)]
