# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which unfinished restore a run continues."""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import (
    SWAPPING,
    Journal,
    layout,
)
from ansible_collections.plainkube.cluster.plugins.modules import etcd_restore_info
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import specification
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.etcd_restore_step import Decision, run


def decision(**task_vars: Any) -> Decision:
    """Return the first decision of a restore from the backups on the only etcd host in the inventory."""
    given: dict[str, Any] = {name: option.get("default") for name, option in specification(run).items()}
    given.update(cluster="lab", confirm="lab", answers="answers", results="results", memory={}, source="repository")
    given.update(members=["alpha"], addresses=["192.0.2.11"], control_plane=[], state_dir="/nothing")
    return Decision(given, {"hostvars": {"alpha": {}}, "ansible_play_hosts_all": ["alpha"], **task_vars}, False)


def test_a_restore_says_which_job_of_awx_it_is() -> None:
    assert decision(awx_job_id=7, awx_user_name="anna").begin().who == "of anna, by job 7 of AWX"


def test_a_member_that_the_inventory_lacks_would_go_on_with_the_old_data() -> None:
    """AWX omits disabled hosts. Two such members of three would still have a quorum."""
    peers = ["127.0.0.1", "192.0.2.11", "192.0.2.12"]
    refused = decision(hostvars={"alpha": {"answers": {"peers": peers}}}).result()
    assert refused["failed"]
    assert (
        "Nothing has been changed yet.\n- the inventory has no host for the etcd member at 192.0.2.12. Add the"
        in (refused["msg"])
    )


@pytest.mark.parametrize(
    "first",
    [
        {"msg": "disk full"},
        {"msg": "non-zero return code", "stderr": "disk full"},
        {"msg": "One or more items failed", "results": [{"skipped": True}, {"failed": True, "msg": "disk full"}]},
    ],
)
def test_the_first_preparation_that_fails_gives_the_reason(first):
    results = {"good": {"msg": "done"}, "first": {"failed": True, **first}, "next": {"failed": True, "msg": "no file"}}
    found = decision(hostvars={"alpha": results})
    found.arguments["preparations"] = ["absent", *results]
    assert found.failed_preparation() == {"alpha": "disk full"}


@pytest.mark.parametrize("former", ["", " 0a1b2c3d"])
def test_a_file_that_was_replaced_is_not_taken_for_the_former_one(tmp_path: Path, former: str) -> None:
    """The operator noticed the wrong snapshot, stopped the run, and copied the right one to the same path."""
    snapshot, data = tmp_path / "etcd.db", tmp_path / "data"
    snapshot.write_text("wrong")
    digest, source = hashlib.sha256(b"wrong").hexdigest(), f"hosts {snapshot}{former}"
    journal = Journal("restore-1", SWAPPING, "", digest, 1, 1, source=source)
    Path(layout(str(data), False, "").journal).write_text(journal.text())

    def wanted() -> str:
        params = {name: option.get("default") for name, option in etcd_restore_info.ARGUMENTS.items()}
        params.update(data_dir=str(data), snapshot=str(snapshot), endpoints=[], timeout=1)
        hostvars = {"alpha": {"answers": etcd_restore_info.gather(params)}}
        given: dict[str, Any] = {name: option.get("default") for name, option in specification(run).items()}
        given.update(cluster="lab", answers="answers", results="results", memory={}, source="hosts")
        given.update(snapshot=str(snapshot), members=["alpha"], control_plane=[])
        return Decision(given, {"hostvars": hostvars, "ansible_play_hosts_all": ["alpha"]}, False).begin().source

    assert wanted() == source
    snapshot.write_text("right")
    assert wanted().startswith(f"hosts {snapshot} ")
    assert wanted() != source
    # If the file is gone, the run can still continue with the restored copy.
    snapshot.unlink()
    assert wanted() == source
