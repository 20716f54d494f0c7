# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test servers that run in parallel never get the same port."""

from __future__ import annotations

import socket
import subprocess
import sys
from pathlib import Path

import pytest
import server_ports

# Without coordination, two processes choosing at random would have about twenty ports in common.
TAKE = "import server_ports; print(*server_ports.free_ports(300), flush=True); input()"


def test_no_port_is_given_twice_while_its_process_lives() -> None:
    command = [sys.executable, "-c", TAKE]
    folder = Path(server_ports.__file__).parent
    processes = [
        subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        for _number in range(2)
    ]
    lines = [process.stdout.readline() for process in processes if process.stdout]
    for process in processes:
        process.communicate("\n")
    taken = [int(word) for line in lines for word in line.split()]
    assert len(taken) == len(set(taken)) == 600


def test_a_port_that_somebody_listens_on_is_not_free(monkeypatch: pytest.MonkeyPatch) -> None:
    port = server_ports.free_port()
    monkeypatch.setattr(server_ports, "_candidates", lambda: [port])
    assert server_ports.free_port() == port
    with socket.create_server(("127.0.0.1", port)), pytest.raises(RuntimeError, match="is free"):
        server_ports.free_port()
