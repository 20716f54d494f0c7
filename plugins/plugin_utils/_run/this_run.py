# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Identifying a run to the hosts that it changes."""

from __future__ import annotations

import getpass
import hashlib
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import Any


def _note(directory: str, kind: str, host: str) -> Path:
    return Path(directory, f"{kind}-{hashlib.sha256(host.encode()).hexdigest()[:16]}")


def note_holder(directory: str, host: str, holder: Mapping[str, Any]) -> None:
    """Record who has a host's run lock now. The run's next change there takes the lock again."""
    _note(directory, "entered", host).unlink(missing_ok=True)
    # Other workers read it. It need not outlast the run, and so is not synced.
    temporary = _note(directory, "seeing", host)
    temporary.write_text(str(holder.get("number", 0)))
    temporary.replace(_note(directory, "seen", host))


def identity(directory: str, host: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the run for run_lock.acquire().

    directory: a directory that only this run uses, the same for all its workers.
    """
    run = hashlib.sha256(f"{socket.gethostname()}:{directory}".encode()).hexdigest()[:16]
    begins, number = not _note(directory, "entered", host).exists(), 0
    if begins and _note(directory, "seen", host).exists():
        number = 1 + max(int(path.read_text()) for path in Path(directory).glob("seen-" + "?" * 16))
    return {"id": run, "who": who(task_vars), "begins": begins, "number": number}


def note_acquired(directory: str, host: str) -> None:
    """Record that the run has taken the host's lock."""
    _note(directory, "entered", host).touch()


def who(task_vars: Mapping[str, Any]) -> str:
    """Return who started this run, and where."""
    if "awx_job_id" in task_vars:
        return f"{task_vars.get('awx_user_name', 'a schedule')}, by job {task_vars['awx_job_id']} of AWX,"
    try:
        return f"{getpass.getuser()} on {socket.gethostname()}"
    except KeyError, OSError:
        return f"Somebody on {socket.gethostname()}"
