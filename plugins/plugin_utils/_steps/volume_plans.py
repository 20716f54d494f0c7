# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plans of what moves or restores local volumes. Each returns the groups of claims for _volumes.yml."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Api
from ...module_utils._volumes.claims import title
from .._components.reset_permission import how_to_confirm
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.steps import Registered, Result
from .._twin import procedures, record
from .._volumes import access, switch
from .._volumes.plan import Plan, how_to_discard, require_names


def _result(task: Task, plan: Plan) -> Result:
    groups = [] if task.check_mode else plan.groups
    return {"changed": task.check_mode and bool(plan.groups), "lines": plan.lines, "groups": groups}


def move(task: Task, *, claims: list[str], hosts: list[str], to: str) -> Result:
    """Plan to move some claims to a node, or all claims away from some nodes."""
    require_names(claims)
    if bool(claims) == bool(hosts) or (claims and not to):
        raise PlainkubeError(
            "Say what to move: -e claim=NAMESPACE/NAME -e to=NODE, or all claims of a node: -e host=NODE"
        )
    with task.api() as api:
        plan = Plan(api, leaving=hosts)
        plan.refusals += [f"{host} is no node of the cluster." for host in hosts if host not in plan.nodes]
        plan.move(claims or plan.on(hosts), to)
    refuse("The move", plan.refusals)
    plan.lines = plan.lines or [f"There is no local volume on {', '.join(hosts)}."]
    return _result(task, plan)


def restore(
    task: Task, *, claims: list[str], snapshot: str, to: str, hosts: list[str], store: dict[str, Any], confirm: str
) -> Result:
    """Plan to restore claims. hosts: removed nodes, in whose repositories it also looks."""
    require_names(claims)
    if not claims:
        raise PlainkubeError("Say what to restore: -e claim=NAMESPACE/NAME")
    if not store["repository"]:
        raise PlainkubeError("Volumes are only backed up with plainkube_backup_repository, which is not set.")
    with task.api() as api:
        plan = Plan(api)
        plan.restore(claims, partial(access.listed, task, store), hosts, snapshot, to, confirm == store["of"])
    refuse("The restore", plan.refusals)
    if plan.replaced and confirm != store["of"] and not task.check_mode:
        advice = how_to_confirm(store["of"], confirm, "awx_job_id" in task.variables)
        raise Faults(
            f"This replaces the data of {', '.join(plan.replaced)}, and keeps the former files. {advice}", plan.lines
        )
    return _result(task, plan)


def removal(
    task: Task, *, hosts: list[str], identity: Registered, has_storage: bool, discard: list[str], store: dict[str, Any]
) -> Result:
    """Plan to move the claims of nodes that are removed, or to restore them. The removal's plan refuses, if at all."""
    require_names(discard)
    lost = [host for host in hosts if "facts" not in task.variables["hostvars"][host][identity]]
    with task.api() as api:
        plan = Plan(api, hosts, lost)
        discarded = plan.empty(discard, partial(access.listed, task, store), has_storage)
    return {**_result(task, plan), "changed": False, "refusals": plan.refusals, "discarded": discarded}


def discard(task: Task, *, claims: list[str]) -> Result:
    """Delete claims with their pods, whose controllers then start them with empty volumes."""
    with task.api() as api:
        for claim in () if task.check_mode else claims:
            _discard(api, claim)
    return {"changed": bool(claims)}


def _discard(api: Api, claim: str) -> None:
    api.delete({"metadata": {}}, path=switch.CLAIMS.path(*claim.split("/")))
    switch.end(api, claim)
    for pod in switch.pods_of(api, [claim]):
        api.delete({"metadata": {"uid": pod["metadata"]["uid"]}}, path=RESOURCES["Pod"].path(*title(pod).split("/")))


def twin(task: Task, *, discard: list[str], store: dict[str, Any]) -> Result:
    """Plan to fill the claims of a twin that is not active yet. The activation refuses, if at all."""
    require_names(discard)
    with task.api() as api:
        known = record.read(api)
        origins = json.loads(known.volumes or "{}") if known.state != record.ACTIVE else {}
        plan = Plan(api, things=procedures.waiting(api))
        waiting = plan.claims.keys() - (plan.volumes.keys() - plan.decided.keys())
        wanted = {claim: origins[claim] for claim in sorted(waiting & origins.keys() - set(discard))}
        try:
            plan.restore_newest(wanted, partial(access.listed, task, store))
        except PlainkubeError as error:
            plan.refusals.append(
                f"The volumes cannot be filled: {str(error).rstrip('.')}. {how_to_discard(','.join(wanted))}"
            )
    if known.state != record.ACTIVE:
        plan.lines += [f"{claim}: starts empty" for claim in sorted(waiting - wanted.keys())]
    return {**_result(task, plan), "changed": False, "refusals": plan.refusals}
