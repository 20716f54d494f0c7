# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster of life.py is rebuilt on new machines, and is reset."""

from __future__ import annotations

import shutil

import pytest
from etcd_faults import names, put, restore, save_snapshot
from faults_lab import restarted
from life import (
    STATE,
    has_booted,
    hosts,
    share_processors,
    till,
)
from procedures import said


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def test_a_run_with_a_limit_changes_only_its_host(lab):
    before = lab.processes()
    run = lab.converge("--limit=worker-1", extra={"node_maximum_pods": 99})
    assert (run.changed, restarted(before, lab.processes())) == ({"worker-1"}, {("worker-1", "kubelet.service")})


def test_new_machines_with_the_old_state_directory_take_a_backup(lab, tmp_path):
    """Follows "All hosts are lost" in docs/restore.md."""
    put(lab, "before-the-fire")
    password, snapshot = till(lab)[0], save_snapshot(lab, "control-1", tmp_path)
    volumes = lab.each(lab.members("workers"), "tar -cP --ignore-failed-read /var/lib/plainkube-volumes | base64")
    shutil.copytree(STATE, tmp_path / "state")
    lab.renew()
    share_processors(lab)
    shutil.copytree(tmp_path / "state", STATE, dirs_exist_ok=True)
    refused = lab.site()
    assert (refused.code, refused.changed, "To rebuild that cluster" in said(refused)) == (2, set(), True)
    said(lab.converge(extra={"plainkube_accept_risks": ["rebuild"]}))
    assert "before-the-fire" not in names(lab)
    for host, archive in volumes.items():
        lab.ssh(host, "base64 -d | tar -xP", archive)
    said(restore(lab, etcd_restore_snapshot=str(snapshot)))
    said(lab.converge())
    has_booted(lab)
    assert ("before-the-fire" in names(lab), till(lab)[0]) == (True, password)


def test_a_reset_stops_everything(lab):
    said(lab.converge("-e", f"confirm={lab.description.name}", playbook="playbooks/reset.yml"))
    assert lab.processes() == {}
