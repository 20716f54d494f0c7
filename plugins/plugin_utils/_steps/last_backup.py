# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a reset does before it deletes etcd's data."""

from __future__ import annotations

from functools import partial

from ansible.errors import AnsibleError

from ...module_utils._reset import keeping
from .._procedures.task import Task
from .._run.host_calls import HostError
from .._run.steps import Result


def take(task: Task) -> Result:
    """Back up etcd. A reset needs neither etcd nor other hosts, so this only returns whether it has worked."""
    try:
        [done] = task.call(partial(keeping.back_up))
    except AnsibleError, HostError:
        return {"changed": False, "ok": False}
    return {"changed": done["stored"], "ok": done["ok"]}


def keep(task: Task, *, cluster_name: str, is_backed_up: bool, has_successor: bool) -> Result:
    """Move the snapshots and the audit log out of the way of the reset."""
    [kept] = task.locked_call(partial(keeping.keep, cluster_name, is_backed_up, has_successor))
    return {"changed": bool(kept), "kept": kept}


def in_check_mode(task: Task) -> Result:
    """Change nothing."""
    return {"changed": False}
