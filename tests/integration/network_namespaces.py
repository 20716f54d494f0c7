# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts and pods as network namespaces. Needs root."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

# Unique to this process, so that tests can run in parallel.
MARK = f"pk{os.getpid()}"


def ip(*words: str) -> str:
    """Return what ip(8) prints."""
    return subprocess.run(["ip", *words], check=True, capture_output=True, text=True).stdout


def inside(name: str, *words: str, stdin: str = "") -> str:
    """Return what a command prints in one of the namespaces."""
    command = ["ip", "netns", "exec", name, *words]
    done = subprocess.run(command, check=False, capture_output=True, text=True, input=stdin)
    assert done.returncode == 0, done.stderr
    return done.stdout


@contextmanager
def namespaces(*names: str) -> Iterator[None]:
    """Create network namespaces for the duration of a test."""
    try:
        for name in names:
            ip("netns", "add", name)
            # Disable duplicate address detection, so that IPv6 addresses are usable immediately.
            inside(name, "sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0")
        yield
    finally:
        for name in names:
            subprocess.run(["ip", "netns", "delete", name], check=False, capture_output=True)
