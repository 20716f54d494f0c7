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

from ansible_collections.plainkube.cluster.plugins.module_utils._base.atomic_files import write_atomically


def _note(folder: str, kind: str, host: str) -> Path:
    return Path(folder, f"{kind}-{hashlib.sha256(host.encode()).hexdigest()[:16]}")


def has_seen(folder: str, host: str, claim: Mapping[str, Any]) -> None:
    """Record the claim that a host has now. The run's next change there claims the host anew."""
    _note(folder, "entered", host).unlink(missing_ok=True)
    write_atomically(str(_note(folder, "seen", host)), str(claim.get("number", 0)).encode(), 0o600)


def identity(folder: str, host: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the run for run_lock.enter().

    folder: a folder that only this run uses, the same for all its workers.
    """
    run = hashlib.sha256(f"{socket.gethostname()}:{folder}".encode()).hexdigest()[:16]
    begins, number = not _note(folder, "entered", host).exists(), 0
    if begins and _note(folder, "seen", host).exists():
        number = 1 + max(int(path.read_text()) for path in Path(folder).glob("seen-" + "?" * 16))
    return {"id": run, "who": who(task_vars), "begins": begins, "number": number}


def has_entered(folder: str, host: str) -> None:
    """Record that the run has claimed the host."""
    _note(folder, "entered", host).touch()


def who(task_vars: Mapping[str, Any]) -> str:
    """Return who started this run, and where."""
    if "awx_job_id" in task_vars:
        return f"{task_vars.get('awx_user_name', 'a schedule')}, by job {task_vars['awx_job_id']} of AWX,"
    try:
        return f"{getpass.getuser()} on {socket.gethostname()}"
    except (KeyError, OSError):
        return f"Somebody on {socket.gethostname()}"
