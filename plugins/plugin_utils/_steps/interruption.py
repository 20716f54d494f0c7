# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two questions that procedures ask: can the cluster do without these hosts now, and is everything back?"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._checks.health import report
from ...module_utils._components.records import address_units
from ...module_utils._kubernetes.api import Api
from ...module_utils._lifecycle import drain_io, host_services, redundancy, workloads_io
from .._components.check_definitions import named_definitions
from .._procedures import redundant_services
from .._procedures.task import Task, say
from .._run.host_calls import HostError
from .._run.steps import Registered, Result

# site.yml, with which a removal ends, fits these workloads to the hosts that remain.
OWN_NAMESPACES = ("kube-system", "plainkube-*")


def serves(task: Task, *, host: str) -> Result:
    """Return whether the edge host to which this task is delegated could take all clients. A silent one cannot."""
    definitions = named_definitions(None, ["edge-proxy"], task.templar, task.variables)
    try:
        health, idle = task.call(partial(report, definitions, 0, True), partial(host_services.stopped, address_units()))
    except AnsibleError, HostError:
        return {"changed": False, "host": host, "serves": False}
    return {"changed": False, "host": host, "serves": health["healthy"] and not idle}


def before(
    task: Task,
    *,
    hosts: list[str],
    preflight: Registered,
    accept_risks: list[str],
    drain_seconds: int,
    edges: Sequence[dict[str, Any]] = (),
    only: Sequence[str] = (),
    for_good: bool = False,
    discard: Sequence[str] = (),
) -> Result:
    """Fail unless the cluster can do without these hosts now, and note what must come back afterwards.

    only: the kinds of service that the procedure interrupts, if not all. for_good: the hosts are being removed.
    discard: the namespaces whose workloads need not come back after that.
    """
    if task.check_mode or not hosts:
        return {"changed": False}
    with task.api() as api:
        # The pods of these hosts may be waiting for the end of a drain that a killed run has begun.
        if not set(workloads_io.noted(api)[0]) <= set(hosts):
            _await_workloads(api, accept_risks, drain_seconds)
        observed = redundant_services.observe(task, api, preflight, edges, going=hosts)
        found = [one for one in observed if one.kind in (only or redundancy.OUTAGES)]
        if refusals := redundancy.refusals(hosts, found, accept_risks, for_good):
            raise PlainkubeError(" ".join([f"The run ends before it interrupts {', '.join(hosts)}.", *refusals]))
        if "replicas" in accept_risks:
            workloads_io.forget(api)
        else:
            ignored = [*OWN_NAMESPACES, *discard] if for_good else []
            workloads_io.note(api, hosts, ignored)
    return {"changed": False}


def after(
    task: Task,
    *,
    accept_risks: list[str],
    drain_seconds: int,
    nodes: Sequence[str] = (),
    image: str = "",
    deadline: int = 120,
) -> Result:
    """Wait until a new pod starts on each of these nodes, and until the interrupted workloads have their ready pods.

    image: that of the new pods, empty to start none.
    """
    if task.check_mode:
        return {"changed": False}
    with task.api() as api:
        # First, because pods keep their status from before a reboot until the kubelet has looked at them.
        tried = [node for name, node in drain_io.read_nodes(api).items() if name in nodes and image]
        workloads_io.try_pods(api, tried, image, deadline)
        _await_workloads(api, accept_risks, drain_seconds)
    return {"changed": False}


def _await_workloads(api: Api, accept_risks: list[str], seconds: int) -> None:
    if "replicas" in accept_risks:
        workloads_io.forget(api)
    else:
        workloads_io.await_noted(api, seconds, say)
