# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backs up local volumes on demand, and tells the state of each claim. The API's list of claims comes first."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial
from typing import Any

from ...module_utils._base.plain_text import duration
from ...module_utils._volumes import command, node_backups
from ...module_utils._volumes.claims import CLASS, Volume, states
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.steps import Registered, Result
from .._volumes import switch
from .._volumes.plan import read_volumes, require_names


def find(task: Task, *, claims: Sequence[str] = ()) -> Result:
    """Return these claims, or all, by node. Those of the hosts that --limit leaves out are missing."""
    require_names(claims)
    with task.api() as api:
        volumes, switching = read_volumes(api), sorted(switch.journals(api))
    unknown = set(claims) - {volume.claim for volume in volumes}
    refuse("The backup", [f"{claim} is no claim with a volume of the class {CLASS}." for claim in sorted(unknown)])
    nodes = {host["name"] for host in task.variable("cluster_facts")["topology"]["nodes"]}
    left_out, found = nodes - set(task.variables["ansible_play_hosts_all"]), dict[str, list[Any]]()
    for volume in volumes:
        if volume.node not in left_out and (volume.claim in claims or not claims):
            found.setdefault(volume.node, []).append(volume._replace(skipped=volume.skipped and not claims)._asdict())
    return {"changed": False, "nodes": found, "switching": switching}


def take(task: Task, *, volumes: list[dict[str, Any]], replaced: bool) -> Result:
    """Back up the host's volumes, and report on them."""
    claims = [volume["claim"] for volume in volumes if not volume["skipped"]]
    if task.check_mode or not claims:
        return {
            **report(task, volumes=volumes),
            "changed": bool(claims),
            "lines": [f"{one}: back up" for one in claims],
        }
    [done] = task.call(partial(command.on_demand, claims, replaced))
    return {
        **report(task, volumes=volumes),
        "changed": bool(done["lines"]),
        "lines": done["lines"],
        "errors": done["faults"],
    }


def report(task: Task, *, volumes: list[dict[str, Any]]) -> Result:
    """Return what the host knows about its volumes."""
    [found] = task.call(partial(node_backups.report, {volume["uid"]: volume["path"] for volume in volumes}))
    return {"changed": False, "report": found}


def _gathered(task: Task, found: dict[str, Any], reports: str) -> tuple[list[Volume], dict[str, Any]]:
    volumes = sorted(Volume(**volume) for own in found["nodes"].values() for volume in own)
    return volumes, task.registered(reports, may_be_skipped=True)


def _interrupted(found: dict[str, Any]) -> list[str]:
    nodes = {volume["claim"]: node for node, own in found["nodes"].items() for volume in own}
    return [
        f"{claim}: a move or restore has not ended, so its pods may not start. Unless it still runs, run it again, or "
        f"plainkube.cluster.move_volume -e claim={claim} -e to={nodes.get(claim) or 'NODE'}"
        for claim in found["switching"]
    ]


def ages(task: Task, *, found: dict[str, Any], reports: Registered, hours: int) -> Result:
    """Return "claims": the fields of State for each claim that needs a backup. found: the result of find()."""
    volumes, results = _gathered(task, found, reports)
    answers = {host: one["report"] for host, one in results.items() if "report" in one}
    known = states(volumes, answers, time.time(), hours)
    return {"changed": False, "claims": [state._asdict() for state in known]}


def verify(task: Task, *, found: dict[str, Any], claims: list[dict[str, Any]]) -> Result:
    """Fail unless each of the claims from ages() has a recent backup, and no run has left one in the middle."""
    faults = [f"{one['claim']} on {one['node'] or 'no node'}: {one['fault']}" for one in claims if one["fault"]]
    if faults:
        summary = "Not all volumes are backed up. Fix what has failed, and run plainkube.cluster.backup_volumes."
        raise Faults(summary, [*faults, *_interrupted(found)])
    if found["switching"]:
        raise Faults("Not all volumes can be used.", _interrupted(found))
    oldest = max((one["age"] or 0 for one in claims), default=0)
    return {"changed": False, "msg": f"The oldest backup of a volume is {duration(oldest)} old." if oldest else ""}


def taken(task: Task, *, found: dict[str, Any], reports: Registered) -> Result:
    """Return what take() has stored on all hosts, or fail with what it has not."""
    volumes, results = _gathered(task, found, reports)
    lines = [line for result in results.values() for line in result.get("lines", ())]
    faults = [f"{host}: {error}" for host, result in results.items() for error in result.get("errors", ())]
    faults += [
        f"{volume.claim}: {volume.node or 'its node'} has not answered"
        for volume in volumes
        if not volume.skipped and "report" not in results.get(volume.node, {})
    ]
    if faults:
        raise Faults("Not all volumes are backed up.", [*faults, *lines])
    return {"changed": False, "lines": lines or ["No claim needs a backup."]}


def without_data(
    task: Task, *, found: dict[str, Any], reports: Registered, cluster_name: str, has_backups: bool
) -> Result:
    """Warn of each claim whose node or directory is gone, with the command that helps."""
    volumes, results = _gathered(task, found, reports)
    warnings = []
    for volume in (volume for volume in volumes if volume.owner != "Pod"):
        if results.get(volume.node, {}).get("report", {}).get(volume.uid, {}).get("exists"):
            continue
        cause = (
            f"{volume.path} on {volume.node} is gone"
            if volume.node in results
            else f"{volume.node or 'its volume'} is gone"
        )
        restore = f"plainkube.cluster.restore_volume -e claim={volume.claim} -e confirm={cluster_name}"
        advice = f"Run {restore}" if has_backups else "To start it empty, delete the claim and its pods."
        warnings.append(f"The claim {volume.claim} has no data, so its pods cannot start: {cause}. {advice}")
    return {"changed": False, "warnings": [*warnings, *_interrupted(found)]}
