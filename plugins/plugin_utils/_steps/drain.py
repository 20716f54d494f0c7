# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drains nodes, or uncordons those that it has cordoned."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from ...module_utils._lifecycle import drain_io
from .._procedures.task import Task, say
from .._run.steps import Result


def run(
    task: Task,
    *,
    nodes: list[str],
    state: Literal["drained", "uncordoned"],
    reason: str = "maintenance",
    discard: Sequence[str] = (),
    seconds: int = 0,
) -> Result:
    """Cordon nodes and evict their pods, or uncordon them. The dry run is in the procedure's plan."""
    if task.check_mode or not nodes:
        return {"changed": bool(nodes)}
    with task.api() as api:
        if state == "uncordoned":
            return {"changed": bool(drain_io.uncordon(api, nodes))}
        evicted = drain_io.drain_nodes(api, nodes, reason, discard, seconds, say)
        return {"changed": api.writes > 0, "evicted": evicted}
