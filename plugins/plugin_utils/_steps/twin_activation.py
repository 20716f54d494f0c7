# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Starts the workloads that a twin has held."""

from __future__ import annotations

from collections import Counter
from datetime import UTC, datetime
from functools import partial
from typing import Any

from ...module_utils._base.errors import PlainkubeError, printable
from ...module_utils._base.plain_text import number_of
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle.obstacles import how_to_accept, is_ready
from ...module_utils._twin import source_backups
from .._components.reset_permission import how_to_confirm
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.steps import Result
from .._twin import liveness, plan, procedures, record
from .._twin.source import answering, secrets_of, silent_call

RISK = "production_runs"
REPOSITORY_SECONDS = 30


def run(
    task: Task,
    *,
    cluster_name: str,
    confirm: str,
    accept_incomplete: bool,
    accept_risks: list[str],
    deadline: int,
    repository: str,
    sftp_known_hosts: str,
    directory: str,
    volumes: dict[str, Any],
    only_check: bool = False,
) -> Result:
    """Activate the twin. The other cluster and its backups may be gone. volumes: the plan to fill them."""
    with task.api() as api:
        known, seen = record.read(api), []
        refusals = list(plan.activation_refusals(cluster_name, known, accept_incomplete))
        if known.state not in ("", record.ACTIVE) and RISK not in accept_risks:
            where = {"repository": repository, "sftp_known_hosts": sftp_known_hosts, "directory": directory}
            found = _look_for(task, known, where)
            seen.append(found.words)
            if found.may_run:
                refusals.append(
                    f"{found.words} If both clusters run, so does each workload and CronJob. Switch {known.of} off, or "
                    f"check that it is off. {how_to_accept(RISK)}"
                )
        refuse("The activation", refusals + volumes["refusals"])
        seen += volumes["lines"]
        things = procedures.waiting(api)
        kinds = Counter(thing["kind"] for thing in things)
        held = ", ".join(number_of(count, kind) for kind, count in kinds.items()) or "nothing"
        nodes = number_of(sum(map(is_ready, api.list(RESOURCES["Node"].path()))), "ready node")
        outlook = f"{cluster_name} would start {held} on {nodes}, from {known.words}."
        if task.check_mode:
            return {"changed": bool(kinds) or known.state != record.ACTIVE, "report": [*seen, outlook]}
        if confirm != cluster_name:
            advice = how_to_confirm(cluster_name, confirm, "awx_job_id" in task.variables)
            raise Faults(f"{outlook} Make sure that {known.of} is switched off.", [*volumes["lines"], advice])
        if only_check:
            return {"changed": False}
        writer, unready = procedures.activate(api, known, things, deadline)
    if faults := [*writer.problems, *unready]:
        raise Faults(f"{cluster_name} is active, but not everything runs. Correct this, and run this again.", faults)
    report = f"{cluster_name} is active, and its workloads are ready. They are from {known.words}."
    return {"changed": bool(writer.changes), "report": [*seen, report]}


def _look_for(task: Task, known: record.Record, where: dict[str, str]) -> liveness.Finding:
    """Return what shows whether the other cluster runs."""
    if urls := answering(task, known):
        return liveness.Finding(f"The API of {known.of} still answers at {' '.join(urls)}.", True)
    source, newest, unreadable = {**where, **secrets_of(task), "keys": {}, "of": known.of}, "", ""
    try:
        newest = silent_call(task, partial(source_backups.newest_time, source, known.uid, REPOSITORY_SECONDS))
    except PlainkubeError as error:
        unreadable = printable(str(error))
    return liveness.of_backups(known, newest, unreadable, datetime.now(UTC))
