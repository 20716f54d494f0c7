# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copies directories from one node to another with rsync, while their pods run and once more afterwards.

The source serves only these directories, read-only, to whoever has the key that the controller has made for this copy.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base import commands, processes
from .._base.errors import shortened
from .._base.plain_text import at
from .._base.text_files import text_of
from .._base.waiting import wait_for
from .._etcd_backup.restic_repository import memory_files
from .._etcd_backup.stored import BackupError
from . import directories
from .directories import SECONDS

FOLDER = "/run/plainkube-volume-move"
# In the certificate that both sides have.
NAME = "plainkube-volume-move"
START_SECONDS = 10
# Owners, modes, times, hard links, ACLs, extended attributes and holes. Times are compared to the nanosecond.
RSYNC = ("rsync", "-aHAXS", "--numeric-ids", "--delete", "--modify-window=-1", "--timeout=600")
# Files have vanished or changed their type, which is normal while the pod runs.
PARTIAL = (23, 24)
# The kernel's clock for files is coarse.
MARGIN_SECONDS = 1


def serve(paths: Sequence[str], address: str, port: int, pem: str, folder: str = FOLDER) -> dict[str, Any]:
    """Offer directories by their number, until stop(). Return their sizes, and this host's time."""
    stop(folder)
    real = [directories.existing(path) for path in paths]
    sizes, own = [directories.used_by(path) for path in real], Path(folder)
    own.mkdir(mode=0o700)
    (own / "key").write_text(pem)
    # With chroot, no link that a pod creates meanwhile leads out of its volume.
    settings = ["uid = 0", "gid = 0", "use chroot = yes", "munge symlinks = no", "numeric ids = yes", "read only = yes"]
    settings += ["reverse lookup = no", f"log file = {own}/log"]
    for number, path in enumerate(real):
        (own / str(number)).symlink_to(path)
        settings += [f"[rest-{number}]", f"path = {own}/{number}", f"[live-{number}]", f"path = {own}/{number}"]
        # After a sync, the next write to a mapped file changes its time.
        settings.append(f"pre-xfer exec = sync --file-system {own}/{number}/")
    (own / "rsyncd.conf").write_text("\n".join(settings) + "\n")
    listen = f"OPENSSL-LISTEN:{port},bind={address},reuseaddr,fork,verify=1,cert={own}/key,cafile={own}/key"
    words = [
        "timeout",
        str(SECONDS),
        "socat",
        "-dd",
        "-b262144",
        listen,
        f"EXEC:rsync --daemon --config={own}/rsyncd.conf",
    ]
    with (own / "output").open("w") as output:
        streams: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        server = subprocess.Popen(words, env={"PATH": commands.search_path()}, start_new_session=True, **streams)
    (own / "pid").write_text(str(server.pid))
    wait_for(lambda: server.poll() is None and "listening on" not in text_of(f"{own}/output"), START_SECONDS, 0.05)
    if "listening on" not in (said := text_of(f"{own}/output")):
        raise BackupError(f"cannot listen on {at(address, port)}: {shortened(said)}")
    return {"sizes": sizes, "time": time.time()}


def stop(folder: str = FOLDER) -> None:
    """End what serve() has started, also in a run that was killed."""
    process = text_of(f"{folder}/pid").strip()
    if process and folder in text_of(f"/proc/{process}/cmdline"):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(int(process), signal.SIGKILL)
        # The port is held by a child, which can outlive the leader for a moment.
        wait_for(lambda: any(one.group == int(process) for one in processes.living()), START_SECONDS, 0.05)
    directories.remove(Path(folder))


def copy_live(source: Mapping[str, Any], parent: str, claims: Sequence[str]) -> None:
    """Copy the directories twice, so that little is left. source: address, port, pem, and what serve() has returned."""
    # Never ahead of the source's clock.
    behind = time.time() - source["time"] + MARGIN_SECONDS
    with _staged(parent, claims) as places:
        missing = sum(source["sizes"]) - sum(map(directories.used_by, places))
        directories.require_room(places[0], missing)
        for number, place in [*enumerate(places)] * 2:
            began = time.time() - behind
            _copy(source, f"live-{number}", place, PARTIAL)
            (place / "since").write_text(f"{began:.0f}")
        commands.output(["sync", "--file-system", parent], BackupError, SECONDS)


def copy_rest(source: Mapping[str, Any], parent: str, claims: Sequence[str], run: str) -> None:
    """Complete the copies for directories.publish(), when no pod uses the directories."""
    with _staged(parent, claims) as places:
        for number, place in enumerate(places):
            _copy(source, f"rest-{number}", place, ())
            directories.complete(place / directories.FILLED, run)


@contextlib.contextmanager
def _staged(parent: str, claims: Sequence[str]) -> Iterator[list[Path]]:
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(directories.staging(parent, claim, keeps=True)) for claim in claims]


def _copy(source: Mapping[str, Any], module: str, place: Path, accepted: Sequence[int]) -> None:
    target = place / directories.FILLED
    (place / directories.COMPLETE).unlink(missing_ok=True)
    if target.exists():
        # A file that changed while it was copied may have changed again without getting another time.
        since = text_of(str(place / "since")) or "0"
        outdate = ["find", str(target), "-type", "f", "-newermt", f"@{since}", "-exec", "touch", "-d@0", "{}", "+"]
        commands.output(outdate, BackupError, SECONDS)
    else:
        # What a killed restore has left.
        directories.clear(place)
    with memory_files() as file:
        key, peer = file(source["pem"]), at(source["address"], source["port"])
        connect = f"socat -b262144 - OPENSSL:{peer},connect-timeout=30,cert={key},cafile={key},commonname={NAME}"
        words = [*RSYNC, f"{NAME}::{module}/", f"{target}/"]
        done = commands.run(words, SECONDS, environment={"RSYNC_CONNECT_PROG": connect, "SHELL": "/bin/sh"})
    if done.rc not in (0, *accepted):
        raise BackupError(f"the copy from {peer} has failed: {shortened(done.stderr)}")
