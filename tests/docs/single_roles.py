# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A separate play for each role, on the hosts listed in docs/roles.md."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
ROW = re.compile(r"^\| (`[^|]+) \| `([^`]+)` \|([^|]*)\|$", re.MULTILINE)
# Roles that are not tested on their own, each with the reason and the test that covers it.
ELSEWHERE = {
    "awx_setup": (
        "needs an AWX server",
        "tests/integration/test_awx.py::test_one_command_sets_awx_up_and_the_next_one_changes_nothing",
    ),
    "regular_run": (
        "needs systemd on the controller",
        "tests/faults/test_status.py::test_the_timer_renews_a_certificate",
    ),
    "shut_down": (
        "powers the hosts off",
        "tests/faults/test_year.py::test_everything_is_back_after_a_shutdown_and_a_start_in_the_worst_order",
    ),
    "drill": (
        "injects a fault for a minute",
        "tests/faults/test_drills.py::test_the_hypothesis_of_a_shipped_drill_holds",
    ),
    "remove_node": (
        "is a part of its playbook, and refuses to run without it",
        "tests/faults/test_hosts_come_and_go.py::test_a_worker_is_removed",
    ),
    "ingress_controller": (
        "is a part of two other roles, and refuses to run without them",
        "tests/repo/test_single_roles.py::test_a_role_that_cannot_run_alone_refuses",
    ),
}


def documented() -> dict[str, tuple[str, str]]:
    """Return the hosts and prerequisites of each role in docs/roles.md."""
    rows = ROW.findall((ROOT / "docs" / "roles.md").read_text(encoding="utf-8"))
    return {role: (hosts, needed) for roles, hosts, needed in rows for role in re.findall(r"`(\w+)`", roles)}


# This order lets one cluster serve all roles: the last two replace its data and then remove it.
LAST = ["etcd_restore", "reset"]
ALONE = [role for role in documented() if role not in (*ELSEWHERE, *LAST)] + LAST


def play(role: str, inputs: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """Return a play that runs one role as documented."""
    hosts, needed = documented()[role]
    before = ["plainkube.cluster.preflight"] if "`preflight`" in needed else []
    roles = [*before, f"plainkube.cluster.{role}"]
    return {"name": f"Run {role}", "hosts": hosts, "gather_facts": False, "vars": dict(inputs or {}), "roles": roles}
