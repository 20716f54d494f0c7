# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ports for test servers. Each port is reserved for one test process until that process exits."""

from __future__ import annotations

import contextlib
import fcntl
import os
import random
import socket
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import IO

# Below the ephemeral port range, and clear of the ports that a cluster or lab uses.
PORTS = range(11000, 16000)


@cache
def _candidates() -> Iterator[int]:
    """Yield every port once, in a random order for each process."""
    return iter(random.sample(PORTS, len(PORTS)))


@cache
def _locks() -> IO[bytes]:
    """Return the lock file, with one locked byte per reserved port. The kernel releases the locks on exit."""
    return Path(tempfile.gettempdir(), f"plainkube-test-ports-{os.getuid()}").open("ab")


def free_port() -> int:
    """Return an unused port that no other call gets, in this or any other process."""
    for port in _candidates():
        with contextlib.suppress(OSError):
            fcntl.lockf(_locks(), fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
            with socket.socket() as probe:
                probe.bind(("", port))
            return port
    raise RuntimeError(f"no port from {PORTS[0]} to {PORTS[-1]} is free")


def free_ports(count: int) -> list[int]:
    """Return `count` free ports."""
    return [free_port() for _number in range(count)]
