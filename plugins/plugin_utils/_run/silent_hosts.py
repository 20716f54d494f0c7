# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A playbook that only reads waits once, and briefly, for a host that does not answer.

Ansible would wait for it in each task, and without end if the host has frozen after the login.
"""

from __future__ import annotations

import contextvars
import os
import signal
import threading
from collections.abc import Mapping
from concurrent.futures import Future
from functools import partial
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleConnectionFailure

from .facts_cache import made_once

# Such a playbook sets this variable in each play.
ONLY_READS = "__cluster_only_reads"
# Of the connection's timeout, so that a host costs less than that in all.
SHARE = 0.8


def require_answer(host: str, connection: Any, variables: Mapping[str, Any]) -> None:
    """In a playbook that only reads, raise AnsibleConnectionFailure unless the host has answered its first login."""
    if not variables.get(ONLY_READS) or connection.transport == "local":
        return
    if reason := made_once(f"login to {host}", partial(_silence, connection)):
        raise AnsibleConnectionFailure(reason)


def _silence(connection: Any) -> str:
    """Return why a host does not answer, or an empty text."""
    seconds = SHARE * (connection.get_option("timeout") if connection.has_option("timeout") else C.DEFAULT_TIMEOUT)
    answer: Future[object] = Future()

    def log_in() -> None:
        try:
            answer.set_result(connection.exec_command("true", sudoable=False))
        except Exception as error:
            answer.set_exception(error)

    threading.Thread(target=contextvars.copy_context().run, args=(log_in,), daemon=True).start()
    try:
        answer.result(seconds)
    except AnsibleConnectionFailure as error:
        return " ".join(str(error).split())
    except TimeoutError:
        _end_programs()
        return f"the login has timed out after {seconds:.0f} s"
    return ""


def _end_programs() -> None:
    """End the ssh that still waits. A worker leads a process group of its own."""
    if os.getpgrp() == os.getpid():
        handler = signal.signal(signal.SIGTERM, signal.SIG_IGN)
        os.killpg(os.getpid(), signal.SIGTERM)
        signal.signal(signal.SIGTERM, handler)
