# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes a host's run lock, in playbooks that change a cluster without the module component."""

from __future__ import annotations

from functools import partial

from ansible import constants as C

from ...module_utils._host.run_lock import acquire, read_lock
from .._procedures.task import Task
from .._run import this_run
from .._run.steps import Result


def read(task: Task) -> Result:
    """Note which run has the host. All hosts do this before the first is taken."""
    this_run.note_holder(C.DEFAULT_LOCAL_TMP, task.host, *task.call(partial(read_lock)))
    return {"changed": False}


def take(task: Task) -> Result:
    """Take the lock, and return the value for the option `claim` of modules that interrupt something."""
    directory, host = C.DEFAULT_LOCAL_TMP, task.host
    if task.check_mode:
        return {"changed": False, "claim": ""}
    run = this_run.identity(directory, host, task.variables)
    task.call(partial(acquire, run))
    this_run.note_acquired(directory, host)
    return {"changed": False, "claim": run["id"]}
