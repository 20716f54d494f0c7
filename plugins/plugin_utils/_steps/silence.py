# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Silences the alerts of a host while a procedure works on it. The task runs on a monitoring host."""

from __future__ import annotations

import multiprocessing
from functools import partial
from urllib.parse import quote

from ansible.errors import AnsibleError

from ...module_utils._base.present import present
from ...module_utils._components.host_ports import LOOPBACK
from ...module_utils._components.records import ports
from ...module_utils._lifecycle.silences import silence
from .._procedures.task import Task
from .._run import renewal
from .._run.facts_cache import made_once, place_of
from .._run.host_calls import HostError, program_for
from .._run.steps import Result

# For the work after the drain, such as updates and a reboot. A run that hangs renews no longer.
WORK_SECONDS = 1800
# Alerts outlast their cause. A silence never reaches further than this, so it ends with a killed run.
ECHO_SECONDS = 240


def run(task: Task, *, watcher: str, hosts: list[str], reason: str, cluster_name: str, drain_seconds: int) -> Result:
    """Begin the silence, or end it if there is no reason. A procedure also goes on without its monitoring."""
    if task.check_mode:
        return {"changed": False}
    url, folder = f"http://{LOOPBACK}:{ports()['alertmanager']['http']}", place_of(f"silences on {watcher}")
    calls = {
        quote(host, safe=""): partial(silence, url, {"cluster": cluster_name, "node": host}, ECHO_SECONDS, reason)
        for host in hosts
    }
    try:
        for name, call in calls.items():
            if reason:
                renewal.keep(folder, name, program_for(call), drain_seconds + WORK_SECONDS)
            else:
                renewal.drop(folder, name)
        if reason and (command := task.login().python_on(watcher)):
            playbook = present(present(multiprocessing.parent_process()).pid)
            made_once(f"renewal on {watcher}", partial(renewal.start, folder, playbook, command))
        task.call(*calls.values())
    except (AnsibleError, HostError, OSError) as error:
        return {
            "changed": False,
            "warnings": [f"The silence for the alerts of {', '.join(hosts)} could not be set or ended: {error}"],
        }
    return {"changed": False}
