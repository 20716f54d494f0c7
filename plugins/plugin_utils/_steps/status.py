# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the state of the cluster on each host, and shows it on one screen."""

from __future__ import annotations

from datetime import UTC, datetime
from json import dumps, loads
from typing import Any

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import printable
from .._procedures.task import Task
from .._run import jobs
from .._run.facts_cache import place_of
from .._run.rendering import Renderer
from .._run.steps import PathName, Result
from .._status import asking, judging, production, screen, timer


def read(task: Task) -> Result:
    """Keep the host's report for show(). It does not fail, since the errors of 500 hosts would fill the screen."""
    if task.variable("cluster_kinds"):
        place_of(f"status of {task.host}").write_text(dumps(asking.report_of(task)), encoding="utf-8")
    return {"changed": False}


def _report(host: str) -> dict[str, Any]:
    place = place_of(f"status of {host}")
    return dict(loads(place.read_bytes())) if place.exists() else {"silent": "see above"}


def show(task: Task, *, cluster_name: str, declined: list[str], json: PathName | None = None) -> Result:
    """Show the screen, and fail unless the cluster is well."""
    renderer, topology = Renderer(task.templar, task.variables), task.variable("cluster_facts")["topology"]
    reports = {host: _report(host) for host in task.variables["ansible_play_hosts_all"] if host in topology["kinds"]}
    days, ignored = asking.expiry_settings(renderer)
    now, unit = datetime.now(UTC), timer.state(f"{timer.name_of(cluster_name)}.service")
    expects_runs, hours = "scheduler" not in declined, asking.volume_hours(renderer)
    found = judging.state_of(judging.Cluster(topology, reports, now, days, ignored, unit, expects_runs, hours))
    has_run = found["regular_run"] and found["regular_run"]["state"] != "none"
    lacks = production.lacking(topology, task.variables["hostvars"], has_run, declined)
    state = {"cluster": cluster_name, **found, "production_lacks": lacks}
    lines, failed = screen.lines(state), not state["well"]
    try:
        if json and not task.check_mode:
            write_atomically(json, (dumps(state, indent=2) + "\n").encode(), 0o600)
    except OSError as error:
        lines, failed = [*lines, printable(f"Cannot write {json} on the controller: {error.strerror}.")], True
    # AWX shows text as one long line, but lists line by line.
    text = {"msg": lines[0], "lines": lines[1:]} if jobs.is_job(task.variables) else {"msg": "\n".join(lines)}
    return {"changed": False, "failed": failed, **text, "_ansible_verbose_always": True}
