# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fails if applying the objects of an ingress controller would stop its last working host, or take another's class."""

from __future__ import annotations

from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Api, Object
from ...module_utils._lifecycle import drain_io, redundancy
from .._api import objects
from .._api.cluster_api import connect
from .._components import records
from .._procedures.task import Task
from .._run.rendering import Renderer
from .._run.steps import Result
from .._run.templates import rendered


def run(
    task: Task,
    *,
    controller: str,
    class_controller: str,
    instances: list[dict[str, Any]],
    replaces: str,
    namespace: str,
    accept_risks: list[str],
) -> Result:
    """Change nothing. replaces: the set of the other controller, if this one takes its place."""
    with connect(task.variable("cluster_admin_kubeconfig"), task.check_mode, task.login()) as api:
        if api is None:
            return {"changed": False}
        live = {one["metadata"]["name"]: one for one in api.list(RESOURCES["DaemonSet"].path(namespace))}
        found = redundancy.of_ingress(instances, api.list(RESOURCES["Pod"].path(namespace)))
        former = [found[name] for name, one in live.items() if name in found and objects.is_part_of(one, replaces)]
        nodes, refusals = drain_io.read_nodes(api), []
        for instance in instances:
            name = instance["name"]
            refusals += _class_refusals(api, instance["class"], class_controller)
            working = found[name].working if name in live else {host for one in former for host in one.working}
            lines = redundancy.rollout_refusals(instance["host_names"], working, nodes, accept_risks)
            if lines and (name not in live or _replaces_pods(task, api, controller, live[name])):
                refusals += [f"The run ends before it replaces the pods of the ingress controller {name}.", *lines]
    if refusals:
        raise PlainkubeError(" ".join(refusals))
    return {"changed": False}


def _class_refusals(api: Api, name: str, class_controller: str) -> list[str]:
    live = api.get(RESOURCES["IngressClass"].path("", name))
    if not live or live["spec"]["controller"] == class_controller:
        return []
    return [
        f"The IngressClass {name} belongs to the controller {live['spec']['controller']}. Set another class in "
        "plainkube_ingress_instances. Do not delete this one: its Ingresses would go to a controller that ignores "
        "their annotations."
    ]


def _replaces_pods(task: Task, api: Api, controller: str, live: Object) -> bool:
    """Return whether the inventory gives the pods of this DaemonSet another template. The API fills in the defaults."""
    renderer = Renderer(task.templar, task.variables)
    [wanted] = (
        thing
        for template in records.objects(controller)
        for thing in objects.read(rendered(task.action, template, renderer), f"Template {template}")
        if (thing["kind"], thing["metadata"]["name"]) == ("DaemonSet", live["metadata"]["name"])
    )
    after = api.apply(wanted, objects.FIELD_MANAGER, force=True, dry_run=True, live=live)[0]
    return bool(after["spec"]["template"] != live["spec"]["template"])
