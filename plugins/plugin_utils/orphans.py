# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ending the workers of a playbook that was killed.

Ansible's workers leave the process group of ansible-playbook, which passes SIGINT and SIGTERM on to them. It cannot do
that for SIGKILL. They would then finish their tasks unseen, at the same time as the next run: a rolling restart would
go on to the other hosts.
"""

from __future__ import annotations

import contextlib
import os
import signal
import threading


def end_workers_with_this_process() -> None:
    """Make every copy of this process end when this one does, along with the programs that it has started."""
    # Only this process keeps the pipe open for writing, and the kernel closes it however the process ends.
    reader, writer = os.pipe()
    inherited = [writer]

    def watch() -> None:
        # The copy of a worker inherits this hook, but not the open pipe.
        if inherited:
            os.close(inherited.pop())
            threading.Thread(target=_end_when_closed, args=[reader], daemon=True).start()

    os.register_at_fork(after_in_child=watch)


def _end_when_closed(reader: int) -> None:
    os.read(reader, 1)
    # A worker that has only just started does not have its own process group yet.
    with contextlib.suppress(ProcessLookupError):
        os.killpg(os.getpid(), signal.SIGTERM)
    os._exit(1)
