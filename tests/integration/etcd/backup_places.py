# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test helpers: backup storage servers, and ways to damage or delete the backups on them."""

from __future__ import annotations

import base64
import contextlib
import os
import shutil
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from closed_network import machine_network
from etcd_servers import CACHE, CHECKOUT, wait_until


def moment_text(seconds: float) -> str:
    """Format a Unix time as an RFC 3339 timestamp with fractional seconds."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def damage_packs(repository: Path) -> None:
    """Flip a bit in the middle of every pack of data in a repository."""
    packs = [path for path in (repository / "data").rglob("*") if path.is_file()]
    assert packs
    for pack in packs:
        content = bytearray(pack.read_bytes())
        content[len(content) // 2] ^= 1
        pack.chmod(0o600)
        pack.write_bytes(content)


def deletion_status(url: str, user: str, password: str) -> int:
    """Send a DELETE request and return the HTTP status."""
    credentials = base64.b64encode(f"{user}:{password}".encode()).decode()
    request = Request(url, headers={"Authorization": f"Basic {credentials}"}, method="DELETE")
    try:
        with urlopen(request) as response:
            return int(response.status)
    except HTTPError as error:
        return error.code


class Watcher(threading.Thread):
    """Polls the command lines of all processes, as any user on the host could."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.seen: set[str] = set()
        self.done = threading.Event()

    def run(self) -> None:
        while not self.done.wait(0.01):
            for entry in Path("/proc").iterdir():
                if entry.name.isdigit():
                    with contextlib.suppress(OSError):
                        self.seen.add((entry / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace"))

    def stop(self) -> set[str]:
        self.done.set()
        self.join()
        return self.seen


@contextlib.contextmanager
def storage(name: str, folder: Path, port: int, words: list[str], secrets: dict[str, str]) -> Iterator[None]:
    """Run a backup storage server from the artifact mirror, fetching it on first use."""
    found = list((CACHE / "mirror" / name).glob(f"*/linux/*/{name}"))
    if not found:
        command = [sys.executable, str(CHECKOUT / "tools" / "artifacts"), "fill", "--only", name]
        with machine_network():
            subprocess.run(command, check=True, cwd=CHECKOUT)
        found = list((CACHE / "mirror" / name).glob(f"*/linux/*/{name}"))
    server = folder / name
    shutil.copy(found[0], server)
    server.chmod(0o755)
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(
            [str(server), *words], env={"PATH": os.environ["PATH"], **secrets}, stdout=log, stderr=log
        )
    try:
        wait_until(lambda: listens(port), f"{name} listens")
        yield
    finally:
        process.terminate()
        process.wait()


def listens(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 1):
        return True
    return False
