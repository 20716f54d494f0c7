# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fails unless the user's pod network serves Services on this node, before kube-proxy leaves all nodes."""

from __future__ import annotations

from functools import partial

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._lifecycle.kube_proxy_trial import failures_without
from .._components.check_definitions import named_definitions
from .._procedures.task import Task
from .._run.steps import Result


def run(task: Task) -> Result:
    """Stop kube-proxy for a moment, and ask the Service of the cluster's DNS."""
    if task.check_mode:
        return {"changed": False}
    definitions = named_definitions(None, ["cluster-dns"], task.templar, task.variables)
    if failures := task.locked_call(partial(failures_without, definitions))[0]:
        raise PlainkubeError(
            f"Without kube-proxy, {task.host} does not reach the Service of the cluster's DNS: {failures[0]}. So "
            "kube-proxy stays on all nodes. Let your pod network serve Services, and check that its agents have "
            'restarted: see "Leave kube-proxy out" in docs/network.md.'
        )
    return {"changed": True}
