# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shows the results of the smoke test."""

from __future__ import annotations

from ...module_utils._checks.workload import summary
from .._procedures.task import Task
from .._run.steps import Registered, Result
from .._text.host_groups import host_list


def run(task: Task, *, health: Registered) -> Result:
    """Show each line of the nodes' summaries once, with the nodes that have it."""
    lines: dict[str, list[str]] = {}
    for host, answer in task.registered(health, may_be_skipped=True).items():
        count, *details = summary(host, answer.get("results", []))
        for line in (count.removeprefix(f"{host}: "), *details):
            lines.setdefault(line, []).append(host)
    return {"msg": [f"{host_list(hosts)}: {line}" for line, hosts in lines.items()], "_ansible_verbose_always": True}
