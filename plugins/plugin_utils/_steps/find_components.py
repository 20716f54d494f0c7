# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the optional components on a host, for roles that run without preflight."""

from __future__ import annotations

from functools import partial

from ...module_utils._changes.optional_components import find
from ...module_utils._host import sshd_config
from .._components.component_removal import traces
from .._procedures.task import Task
from .._run.steps import Result


def run(task: Task) -> Result:
    """Return the files of each and whether it runs, and the ports of sshd."""
    components, ssh_ports = task.call(partial(find, traces()), partial(sshd_config.ports))
    return {"changed": False, "components": components, "ssh_ports": ssh_ports}
