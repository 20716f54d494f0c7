# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the role etcd asks of the other members. `connection` has the options that the etcd modules share."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from ...module_utils._etcd.client import CONNECTION_ARGUMENTS
from ...module_utils._etcd_members import first_start_io, repairs
from .._procedures.task import Task
from .._run.steps import Registered, Result
from .._run.task_arguments import validated


def first_start(
    task: Task,
    *,
    connection: dict[str, Any],
    cluster: str,
    name: str,
    members: dict[str, str],
    facts: Registered,
    looked_variable: str,
    environment_file: str = "/etc/etcd/members.env",
    deadline: int = 60,
) -> Result:
    """Return whether a member without data creates the cluster or joins it. Refuse one that has lost its data.

    It would vote as if it had never seen any. members: their peer URLs by name. One that this run has not seen may
    have data.
    """
    hostvars, playing = task.variables["hostvars"], task.variables["ansible_play_hosts_all"]
    data = {host: _has_data(hostvars[host], facts, looked_variable) for host in members if host in playing}
    question = {
        **validated(connection, CONNECTION_ARGUMENTS),
        "cluster": cluster,
        "name": name,
        "members": members,
        "with_data": [host for host in members if data.get(host)],
        "unseen": [host for host in members if data.get(host) is None],
        "environment_file": environment_file,
        "deadline": deadline,
    }
    return dict(*task.call(partial(first_start_io.start_of, question, task.check_mode)))


def _has_data(variables: Mapping[str, Any], facts: str, looked: str) -> Any:
    """Return what the role preflight or etcd has found on a host in this run, None if neither has looked."""
    preflight = variables.get(facts, {}).get("inspected", {})
    own = variables.get(looked, preflight)
    # The role etcd looks only if preflight has not inspected its directory.
    is_same = preflight.get("etcd_inspected_folder") == own.get("etcd_inspected_folder")
    return (preflight if is_same else own).get("etcd_has_data")


def peer_url(task: Task, *, connection: dict[str, Any], name: str, url: str) -> Result:
    """Give a member this peer URL in the member list."""
    given = validated(connection, CONNECTION_ARGUMENTS)
    return dict(*task.call(partial(repairs.update_peer_url, given, name, url, task.check_mode)))


def alarm(task: Task, *, connection: dict[str, Any], quota: int, must_end: bool = False) -> Result:
    """Allow writes again if the cause of an alarm is gone. must_end: fail instead of a warning if it is not."""
    given = validated(connection, CONNECTION_ARGUMENTS)
    return dict(*task.call(partial(repairs.disarm, given, quota, must_end, task.check_mode)))
