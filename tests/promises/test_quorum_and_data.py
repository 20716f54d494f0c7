# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes keep the quorum, and a restore brings back the data. The tests need a cluster with three etcd members."""

from __future__ import annotations

from pathlib import Path

import pytest
from etcd_faults import destroy, hashes, names, put, restore, save_snapshot
from faults_lab import Lab, at_once, restarted
from procedures import RESTARTING


def test_etcd_members_and_api_servers_restart_one_at_a_time(lab: Lab) -> None:
    groups = {"etcd.service": "etcd", "kube-apiserver.service": "control_plane"}
    before = lab.processes()
    lab.converge(extra={**RESTARTING, "verify_workload": False})
    after = lab.processes()
    for unit, group in groups.items():
        members = {(host, unit): after[host, unit] for host in lab.members(group)}
        assert len(restarted(before, members)) == 3, unit
        assert at_once(members.values()) == [], unit


@pytest.mark.long
def test_the_restore_playbook_recovers_from_the_loss_of_two_members(lab: Lab, tmp_path: Path) -> None:
    survivor, *lost = lab.members("etcd")
    put(lab, "before-the-snapshot")
    snapshot = save_snapshot(lab, survivor, tmp_path)
    put(lab, "after-the-snapshot")
    for host in lost:
        destroy(lab, host)
    timeouts = "journalctl --unit kube-apiserver | grep -c 'timed out. Killing' || true"
    before = lab.each(lab.members("control_plane"), timeouts)
    # This includes the smoke test.
    restore(lab, etcd_restore_snapshot=str(snapshot), **RESTARTING)
    assert names(lab) == {"before-the-snapshot"}
    assert len(hashes(lab)) == 1
    # Without a quorum, API servers do not stop. The restore must not wait until systemd gives up on them.
    assert lab.each(lab.members("control_plane"), timeouts) == before
