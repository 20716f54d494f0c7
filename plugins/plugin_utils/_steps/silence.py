# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Silences the alerts of a host while a procedure works on it. The task runs on a monitoring host."""

from __future__ import annotations

from functools import partial

from ansible.errors import AnsibleError

from ...module_utils._components.host_ports import LOOPBACK
from ...module_utils._components.records import ports
from ...module_utils._lifecycle.silences import silence
from .._procedures.task import Task
from .._run.host_calls import HostError
from .._run.steps import Result

# For the work after the drain, such as updates and a reboot.
WORK_SECONDS = 1800
# Alerts outlast their cause.
ECHO_SECONDS = 240


def run(task: Task, *, hosts: list[str], reason: str, cluster_name: str, drain_seconds: int) -> Result:
    """Begin the silence, or end it if there is no reason. A procedure also goes on without its monitoring."""
    url, cluster = f"http://{LOOPBACK}:{ports()['alertmanager']['http']}", cluster_name
    seconds = drain_seconds + WORK_SECONDS if reason else ECHO_SECONDS
    try:
        if not task.check_mode:
            task.call(*(partial(silence, url, {"cluster": cluster, "node": host}, seconds, reason) for host in hosts))
    except (AnsibleError, HostError) as error:
        return {
            "changed": False,
            "warnings": [f"The silence for the alerts of {', '.join(hosts)} could not be set or ended: {error}"],
        }
    return {"changed": False}
