# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The versions of hosts that a run leaves out, and the note of an upgrade to a patch release."""

from __future__ import annotations

from functools import partial

from ansible.errors import AnsibleError

from ...module_utils._host import installed_versions
from .._procedures.task import Task
from .._run.host_calls import HostError
from .._run.steps import Result
from .record import inspection


def read(task: Task, *, host: str, kinds: list[str]) -> Result:
    """Return the versions of the host to which this task is delegated, and what it shows of its cluster.

    Both are facts of preflight, and empty if the host is silent.
    """
    asked = {"etcd": "etcd" in kinds, "control_plane": "control_plane" in kinds, "worker": "workers" in kinds}
    try:
        found, facts = task.call(partial(installed_versions.versions, asked["control_plane"]), inspection(kinds))
    except AnsibleError, HostError:
        return {"changed": False, "host": host, "versions": {}, "facts": {}}
    return {"changed": False, "host": host, "versions": {**found, "asked": asked}, "facts": facts}


def note(task: Task, *, target: str) -> Result:
    """Note that an upgrade to this patch release has begun, or with an empty target, that none is under way."""
    if not task.check_mode:
        task.call(partial(installed_versions.note_patch_upgrade, target))
    return {"changed": False}
