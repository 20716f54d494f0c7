# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removes the rules of NetworkPolicies from a host's kernel."""

from __future__ import annotations

from functools import partial

from ...module_utils._reset.removals import remove_policy_rules
from .._procedures.task import Task
from .._run.steps import Result


def remove(task: Task) -> Result:
    """Remove them, and return their names."""
    [removed] = task.call(partial(remove_policy_rules, task.check_mode))
    before = "".join(f"{line}\n" for line in removed)
    diff = {"before_header": "in the kernel", "after_header": "", "before": before, "after": ""}
    return {"changed": bool(removed), "removed": removed, **({"diff": diff} if task.diff and removed else {})}
