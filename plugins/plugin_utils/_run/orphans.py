# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ending this collection's tasks when their playbook is killed.

Ansible's workers leave the process group of ansible-playbook, which passes SIGINT and SIGTERM on to them. It cannot do
that for SIGKILL. They would then finish their tasks unseen, at the same time as the next run: a rolling restart would
go on to the other hosts.
"""

from __future__ import annotations

import contextlib
import functools
import multiprocessing
import os
import signal
import threading
import time

# Seconds between two checks whether the playbook still runs.
PAUSE = 0.2


@functools.cache
def end_with_playbook() -> None:
    """Make this worker end when the playbook does, along with its programs. A worker runs one task on one host."""
    if multiprocessing.parent_process():
        threading.Thread(target=_watch, daemon=True).start()


def end_if_orphaned() -> None:
    """End this worker now, along with its programs, if the playbook has ended."""
    playbook = multiprocessing.parent_process()
    # is_alive() alone is not enough: it waits for a pipe that younger workers hold open too.
    if playbook and (os.getppid() != _first_parent() or not playbook.is_alive()):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(os.getpid(), signal.SIGTERM)
        os._exit(1)


@functools.cache
def _first_parent() -> int:
    return os.getppid()


def _watch() -> None:
    while True:
        end_if_orphaned()
        time.sleep(PAUSE)
