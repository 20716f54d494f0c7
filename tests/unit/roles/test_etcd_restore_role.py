# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The etcd_restore role relies on failed hosts staying in the run, so that the next decision sees the failure."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

ROLE = Path(__file__).resolve().parents[3] / "roles" / "etcd_restore"


def tasks(name: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = yaml.safe_load((ROLE / "tasks" / name).read_text(encoding="utf-8"))
    return found


@pytest.mark.parametrize(
    ("name", "module"),
    [("look.yml", "plainkube.cluster.etcd_restore_info"), ("step.yml", "plainkube.cluster.etcd_restore")],
)
def test_a_host_that_fails_or_falls_silent_stays_in_the_run(name: str, module: str) -> None:
    """With any_errors_fatal it would end the run on all hosts, with members stopped."""
    (task,) = [task for task in tasks(name) if module in task]
    assert task["ignore_errors"] and task["ignore_unreachable"]


def test_a_snapshot_that_cannot_be_had_leads_back_too() -> None:
    (task,) = [task for task in tasks("step.yml") if "obtain" in str(task.get("ansible.builtin.include_tasks"))]
    assert task["ansible.builtin.include_tasks"]["apply"]["ignore_errors"]


def test_no_run_takes_the_snapshot_of_another_one() -> None:
    """A killed run leaves its file behind, and that file would be restored if the next fetch failed."""
    variables = yaml.safe_load((ROLE / "vars/main.yml").read_text(encoding="utf-8"))
    assert "__etcd_restore_next.token" in variables["__etcd_restore_copy"]
    assert "etcd_restore_folder }}/" not in (ROLE / "tasks/obtain.yml").read_text(encoding="utf-8")
