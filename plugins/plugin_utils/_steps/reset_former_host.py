# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removes everything but its data from a host that only belonged to the cluster for its monitoring."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial

from ...module_utils._changes.optional_components import find
from ...module_utils._components.records import authority_files, cleanups
from ...module_utils._host.identity import of_this_host
from ...module_utils._record import record_io
from ...module_utils._reset.removals import remove_all
from .._components.component_removal import traces, traces_of_other_kinds
from .._pki import x509
from .._pki.cluster_identity import HostIdentity, format_faults, read_host
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run.steps import Result


def doubt(directory: StateDirectory, host: HostIdentity, components: Collection[str]) -> str:
    """Return why a host with these components may be more than a monitoring host of this cluster, if so."""
    if unreadable := format_faults([host]):
        return unreadable[0]
    if others := sorted(traces_of_other_kinds("monitoring").keys() & set(components)):
        return f"It also has {', '.join(others)}."
    if "cluster" not in host.authorities:
        return "It has no CA that shows its cluster."
    # An earlier release may have left it out of a rotation.
    known = {*(x509.public_digest(one.public_key()) for one in directory.certificates("cluster", trusted=False))}
    if x509.public_digest(host.authorities["cluster"].public_key()) not in {*known, *directory.generations.former}:
        return "It belongs to another cluster."
    return ""


def run(task: Task, *, state_dir: str, keep_settings: bool = False) -> Result:
    """Reset the host, which preflight has not seen, or warn why it stays as it is.

    keep_settings: keep a copy of them, because only a missing variable has turned the monitoring off.
    """
    name, searched = task.host, {**traces(), **traces_of_other_kinds("monitoring")}
    found, identity = task.call(partial(find, searched), partial(of_this_host, authority_files()))
    if not found:
        return {"changed": False, "removed": []}
    if reason := doubt(StateDirectory(state_dir), read_host(name, identity), found):
        warning = f"Monitoring is turned off, but nothing was removed from {name}. {reason} See docs/options.md."
        return {"changed": False, "removed": [], "warnings": [warning]}
    task.locked_call(*([partial(record_io.keep_settings)] if keep_settings and not task.check_mode else []))
    return dict(*task.call(partial(remove_all, cleanups(with_data=False), task.run_id, task.check_mode, task.diff)))
