# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardens the operating system of a host."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from ansible import constants as C

from ...module_utils._hardening import hardening
from ...module_utils._hardening.controls import turned_on
from ...module_utils._hardening.host_survey import COMPONENT, survey
from ...module_utils._packages.installing import install
from ...module_utils._packages.package_database import FAMILIES
from .._components.confirmation import confirm
from .._inputs.hardening_data import shipped
from .._procedures.task import Task
from .._run import facts_cache
from .._run.base_action import Faults
from .._run.rolling_locks import parallel_rolling_lock
from .._run.steps import Result


def run(
    task: Task,
    *,
    skip: Sequence[str] = (),
    ssh_groups: Sequence[str] = (),
    conditions: dict[str, Any] | None = None,
    confirm_within: int,
    look: bool = False,
    must_hold: bool = False,
) -> Result:
    """Apply the controls. look: only find out whether there is work, and fail if the host cannot be hardened.

    must_hold: fail if there is.
    """
    conditions = {**(conditions or {}), "no_ssh_groups": not ssh_groups}
    order = {
        "controls": turned_on(shipped("controls"), skip),
        "files": shipped("files"),
        "conditions": [name for name, holds in conditions.items() if holds],
        "inputs": {"ssh_groups": ssh_groups},
    }
    [found] = task.call(partial(survey, order, task.diff and not look))
    if must_hold:
        return _verdict(task.host, found)
    host = task.host
    units: list[dict[str, Any]] = []
    has_work = bool(found["changes"] or found["needs_switch"])
    if has_work and not (look or task.check_mode):
        units = _change(task, order, found, confirm_within)
        [found["findings"]] = task.locked_call(partial(hardening.finish, order))
    return {
        "changed": bool(found["changes"]) and not look,
        "has_work": has_work,
        # The task that changes the host warns about what is left afterwards.
        "warnings": [] if has_work and look else [f"{host}: {text}" for text in found["findings"]],
        "units": units,
        "controls": [name for name in order["controls"] if name not in found["left_out"]],
        **{key: found[key] for key in ("changes", "diff", "findings", "left_out", "has_benchmark")},
    }


def _verdict(host: str, found: dict[str, Any]) -> Result:
    """Fail if a control does not hold. Modes outside of /etc only warn: new logs and people's files appear all day."""
    drift = [
        change
        for change in found["changes"]
        if change["what"] not in found["too_open"] or change["what"].startswith("/etc/")
    ]
    if drift:
        lines = [f"{change['what']}: {'; '.join(change['reasons'])}" for change in drift]
        raise Faults("The host differs from its hardening. Run site.yml, which repairs this.", lines)
    modes = [f"site.yml would take permissions from {', '.join(found['too_open'])}"] if found["too_open"] else []
    return {"changed": False, "warnings": [f"{host}: {text}" for text in (*found["findings"], *modes)]}


def _change(task: Task, order: dict[str, Any], found: dict[str, Any], seconds: int) -> list[Any]:
    """Install packages and change the files in this host's turn. Return what the units needed."""
    if not (found["packages"] or found["needs_switch"]):
        return []
    host, run = task.host, task.run_id
    facts_cache.forget(host)
    most = max(1, len(task.variables["ansible_play_hosts"]) // 4)
    # Packages can change how logins work too, so they belong into the turn.
    with parallel_rolling_lock(C.DEFAULT_LOCAL_TMP, COMPONENT, task.id, host, most):
        steps: list[partial[Any]] = [
            partial(install, [dict.fromkeys(FAMILIES.values(), found["packages"])], False),
            partial(hardening.switch, order, run, seconds),
        ]
        units: list[Any] = task.locked_call(*steps)[-1]
        confirm(task.connection, task.call, COMPONENT, run, seconds)
    return units
