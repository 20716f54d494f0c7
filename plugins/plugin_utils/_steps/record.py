# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads, compares and writes the cluster's record. Preflight makes the comparison itself, with its own facts."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._components.records import ports
from ...module_utils._record import founding, record_io
from ...module_utils._record.record import DamagedRecord, Record, parse
from .._pki.state_directory import WAS_RESET, StateDirectory, authority_certificate
from .._procedures.task import Task
from .._record import state_copy
from .._record.run import Run
from .._run.base_action import Faults
from .._run.host_calls import HostError
from .._run.rendering import Rendered
from .._run.steps import Registered, Result


def inspection(kinds: list[str]) -> partial[dict[str, Any]]:
    """Return the call that reads what a host of these kinds shows of its cluster."""
    member = f"https://127.0.0.1:{ports()['etcd']['client']}" if "etcd" in kinds else ""
    return partial(record_io.inspect, member, "control_plane" in kinds)


def read(task: Task) -> Result:
    """Return the host's record and identity. Empty if it is silent: the procedure decides whether it needs the host."""
    try:
        # It asks neither etcd nor the API, which the procedure may be there to repair.
        return {"changed": False, "facts": task.call(inspection([]))[0]}
    except AnsibleError, HostError:
        return {"changed": False, "facts": {}}


def _run(task: Task, facts: Registered, left_out: list[dict[str, Any]]) -> Run:
    """Return the run with the facts of all its hosts, also of those that are not in this play."""
    variables, hostvars = Rendered(task.templar, task.variables), task.variables["hostvars"]
    results = {name: hostvars[name].get(facts, {}) for name in variables["cluster_facts"]["topology"]["kinds"]}
    return Run(variables, {name: result["facts"] for name, result in results.items() if "facts" in result}, left_out)


def compare(task: Task, *, facts: Registered) -> Result:
    """Refuse or announce what differs between the record, the hosts and the inventory."""
    return {"changed": False, "_record": _run(task, facts, []).compare()}


def keep_settings(task: Task) -> Result:
    """Keep a copy of the host's settings, before a run removes some of them because a variable is missing."""
    return {"changed": not task.check_mode and task.call(partial(record_io.keep_settings))[0]}


def check_founding(task: Task, *, facts: Registered, left_out: list[dict[str, Any]], api_port: int) -> Result:
    """Refuse to found an empty cluster with keys that another one still uses."""
    run = _run(task, facts, left_out)
    if not run.directory.exists(authority_certificate("cluster")):
        return {"changed": False}
    keys = state_copy.keys_in(run.directory, run.wanted.default_keys, run.inventory)
    answers = partial(state_copy.answering, run.directory, api_port)
    faults, warnings = founding.judge(run.wanted, run.seen, keys, answers)
    if faults:
        raise Faults("This run must not found a new cluster; nothing was changed.", faults)
    return {"changed": False, "warnings": warnings}


def _write_copy(task: Task, record: Record, state_dir: str) -> None:
    if not task.check_mode:
        state_copy.write(StateDirectory(state_dir), record, task.variable("ansible_inventory_sources"))


def note_founding(task: Task, *, state_dir: str, text: str) -> Result:
    """Note which hosts get the keys of the state directory, before the first one does."""
    _write_copy(task, replace(parse(text, "The record"), number=0), state_dir)
    return {"changed": False}


def write(task: Task, *, state_dir: str, text: str, outdated: bool) -> Result:
    """Give the record to the host to which this task is delegated, and to the state directory."""
    if outdated and not task.check_mode:
        task.call(partial(record_io.write, text))
    # Not a change: jobs of AWX always start without the copy.
    _write_copy(task, parse(text, "The record"), state_dir)
    return {"changed": outdated}


def _without(record: Record, hosts: Mapping[str, str]) -> Record:
    """Return a record without these hosts. The address counts too: a copied inventory has the same names."""
    left = {name: host for name, host in record.hosts.items() if hosts.get(name) != host.address}
    return record if left == record.hosts else replace(record, hosts=left, number=record.number and record.number + 1)


def forget_on_host(task: Task, *, hosts: dict[str, str]) -> Result:
    """Take hosts that were reset out of the record of the host to which this task is delegated, if it answers.

    hosts: their addresses by name.
    """
    try:
        [found] = task.call(inspection([]))
        record = _without(parse(found["_cluster"]["record"], record_io.RECORD), hosts)
        return {"changed": not task.check_mode and task.call(partial(record_io.write, record.text()))[0]}
    except AnsibleError, HostError, DamagedRecord:
        return {"changed": False}


def forget_in_state(task: Task, *, hosts: dict[str, str], state_dir: str, everything: bool) -> Result:
    """Take hosts that were reset out of the state directory's record. everything: these are all in the inventory.

    Once no etcd or control-plane host is left, note that the next cluster gets new keys.
    """
    directory = StateDirectory(state_dir)
    copy = state_copy.read(directory)
    left = _without(copy or Record(""), hosts)
    has_keepers = any(host.keeps_record for host in left.hosts.values())
    if copy and not task.check_mode:
        state_copy.write(directory, left if has_keepers or not everything else Record(left.cluster), left.inventory)
    # Hosts can also be reset one after the other. A job of AWX has no copy that tells.
    is_gone = not has_keepers and (everything or bool(copy and copy.hosts))
    if is_gone and directory.exists(authority_certificate("cluster")) and not task.check_mode:
        write_atomically(str(directory.file(WAS_RESET)), b"The next installation replaces these CAs.\n", 0o600)
    names = ", ".join(f"{name} ({host.address})" for name, host in left.hosts.items())
    warning = f"{names}: in the cluster that has the keys in {directory.path}, but not in this inventory, so not reset."
    return {"changed": False, "warnings": [warning] if everything and names else []}
