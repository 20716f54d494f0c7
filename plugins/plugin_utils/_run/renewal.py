# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Repeats calls on a host for as long as the playbook runs. A process of its own does it, since tasks end.

That process runs this file, so it imports nothing of ours.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

# Less than the minute for which ssh keeps an idle connection, which may have needed a password.
PAUSE_SECONDS = 20
CALL_SECONDS = 30
SUFFIX = ".py"


def keep(folder: Path, name: str, program: str, seconds: float) -> None:
    """Have a Python program repeated, at most for this long. The time of its file says until when."""
    folder.mkdir(exist_ok=True)
    new = folder / f"{name}.new"
    new.write_text(program, encoding="utf-8")
    os.utime(new, (time.time(), time.time() + seconds))
    new.replace(folder / f"{name}{SUFFIX}")


def drop(folder: Path, name: str) -> None:
    """End the repetition."""
    (folder / f"{name}{SUFFIX}").unlink(missing_ok=True)


def start(folder: Path, playbook: int, command: Sequence[str]) -> int:
    """Start the process, and return its ID. playbook: a process ID. command: runs the program on its input."""
    words = [sys.executable, "-I", __file__, str(folder), str(playbook), str(PAUSE_SECONDS), *command]
    # Whoever reads the playbook's output must not wait for this process.
    silent = [(os.POSIX_SPAWN_OPEN, number, os.devnull, os.O_RDWR, 0) for number in range(3)]
    return os.posix_spawn(sys.executable, words, os.environ, file_actions=silent)


def _repeat(folder: Path, playbook: int, pause: int, command: Sequence[str]) -> None:
    """Raises ProcessLookupError when the playbook has ended."""
    while True:
        for _second in range(pause):
            time.sleep(1)
            os.kill(playbook, 0)
        for path in folder.glob(f"*{SUFFIX}"):
            os.kill(playbook, 0)
            # The host may be rebooting.
            with contextlib.suppress(OSError, subprocess.TimeoutExpired):
                if path.stat().st_mtime > time.time():
                    subprocess.run(command, input=path.read_bytes(), timeout=CALL_SECONDS, check=False)


if __name__ == "__main__":
    # The worker that has started it ends long before.
    os.setsid()
    with contextlib.suppress(ProcessLookupError):
        _repeat(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:])
