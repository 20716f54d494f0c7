# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tests and their servers are off this machine's network. These tests only compare namespaces, and send nothing."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest
from closed_network import CURRENT, machine_network
from network_namespaces import ip

AS_USER = """
# The other user may be unable to read the library of this Python.
import ctypes, encodings.idna, os, socket
from closed_network import CURRENT, close_network
os.setgid({0}); os.setuid({0})
# As after an exec: the process owns its files in /proc again.
ctypes.CDLL(None).prctl(4, 1)
before = os.readlink(CURRENT)
close_network()
with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
    print(os.readlink(CURRENT) != before, os.getuid())
"""


def of_a_child() -> str:
    return subprocess.check_output(["readlink", CURRENT], text=True).strip()


def test_a_test_has_loopback_and_no_route() -> None:
    assert ip("-4", "route") + ip("-6", "route", "show", "default") == ""
    with socket.create_server(("127.0.0.1", 0)) as server:
        socket.create_connection(server.getsockname()).close()


def test_only_a_download_is_on_the_machine_s_network_even_if_it_fails() -> None:
    machine, closed = str(Path(f"/proc/{os.getppid()}/ns/net").readlink()), of_a_child()
    with pytest.raises(RuntimeError), machine_network():
        during = of_a_child()
        raise RuntimeError
    assert during == machine != closed == of_a_child()


@pytest.mark.parametrize("user", [0, 65534])
def test_a_benchmark_closes_its_network_with_or_without_root(user: int) -> None:
    command = [sys.executable, "-c", AS_USER.format(user)]
    assert subprocess.check_output(command, cwd=Path(__file__).parent, text=True).split() == ["True", str(user)]
