# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Timers back up a cluster to the lab's S3 store, and the cluster is restored from there."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from etcd_faults import STORE_ACCESS, backup_store, destroy, hashes, names, play, put, restore
from faults_lab import Lab, wait_for

PROGRAM = "/usr/local/lib/plainkube/etcd-backup"
PASSWORD = "only-for-this-lab"


@pytest.fixture(scope="module")
def store(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The URL of a backup repository."""
    with backup_store(lab, tmp_path_factory.mktemp("store")) as address:
        yield address


@pytest.fixture(scope="module")
def settings(lab: Lab, store: str) -> dict[str, Any]:
    """Backup variables, applied to the lab: one backup every 20 seconds if anything was written."""
    found = {
        "plainkube_backup_repository": store,
        "plainkube_backup_password": PASSWORD,
        "plainkube_backup_environment": STORE_ACCESS,
        "etcd_backup_calendar": "*:*:0/20",
        "etcd_backup_delay_minutes": 0,
        "etcd_backup_fresh_minutes": 0,
    }
    lab.converge(extra=found)
    return found


def stored(lab: Lab) -> list[dict[str, Any]]:
    """Return the snapshots in the repository, as listed by the first etcd host."""
    text = lab.ssh(lab.members("etcd")[0], f"{PROGRAM} list", fatal=False)
    return [json.loads(line) for line in text.splitlines() if line.startswith("{")]


def newest(lab: Lab) -> str:
    """Return the id of the newest snapshot in the repository; empty if there is none."""
    found = stored(lab)
    return str(max(found, key=lambda one: one["timestamp"])["id"]) if found else ""


def wait_for_backup(lab: Lab) -> None:
    """Wait for a snapshot that contains the current data."""
    # A backup in progress may have older data. Compare IDs rather than counts, because old snapshots are pruned.
    for what in ("a snapshot", "another one"):
        before = newest(lab)
        wait_for(f"the timers have stored {what}", lambda before=before: newest(lab) not in ("", before), 180)


def test_a_second_run_changes_nothing_and_shows_no_secret(lab: Lab, settings: dict[str, Any]) -> None:
    run = lab.converge("-vvv", "--diff", extra=settings)
    assert run.changed == set()
    # The secrets are on the test's command line, but that is not printed.
    assert PASSWORD not in run.output
    assert STORE_ACCESS["AWS_SECRET_ACCESS_KEY"] not in run.output


def test_the_units_are_sandboxed(lab: Lab, settings: dict[str, Any]) -> None:
    for host in lab.members("etcd"):
        said = lab.ssh(host, "systemd-analyze security --no-pager etcd-backup@backup.service | tail -1")
        assert float(said.split(":")[1].split()[0]) <= 3.0, said


def test_two_of_three_hosts_come_back_from_what_the_timer_stored(lab: Lab, settings: dict[str, Any]) -> None:
    put(lab, "backed-up")
    wait_for_backup(lab)
    for host in lab.members("etcd")[1:]:
        destroy(lab, host)
    restore(lab, **settings, etcd_restore_from="repository")
    assert "backed-up" in names(lab)
    assert len(hashes(lab)) == 1


def test_the_rehearsal_and_the_metrics(lab: Lab, settings: dict[str, Any]) -> None:
    host = lab.members("etcd")[0]
    lab.ssh(host, "systemctl start etcd-backup@rehearse.service")
    metrics = lab.ssh(host, "cat /var/lib/prometheus/node-exporter/*.prom")
    assert "rehearsal" in metrics
    assert lab.converge(extra=settings).changed == set()


def test_a_lost_cluster_comes_back_after_its_successor_was_backed_up(lab: Lab, settings: dict[str, Any]) -> None:
    """All hosts are reinstalled under their old names, and the timers run again before anyone restores."""
    put(lab, "of-the-lost-cluster")
    wait_for_backup(lab)
    reset = play(lab, "reset.yml", **settings, reset_remove_snapshots=True)
    assert reset.code == 0, reset.output[-6000:]
    lab.converge(extra=settings)
    assert "of-the-lost-cluster" not in names(lab)
    wait_for("the successor is backed up", lambda: len({item["lineage"] for item in stored(lab)}) == 2, 180)

    found = stored(lab)
    lost = max((item for item in found if item["lineage"] == found[0]["lineage"]), key=lambda item: item["revision"])
    before = lab.processes()
    asked = play(lab, "restore_etcd.yml", **settings, etcd_restore_from="repository")
    assert asked.code != 0
    assert lost["id"][:8] in asked.output, asked.output[-6000:]
    assert lab.processes() == before
    wish = {"etcd_restore_snapshot": lost["id"][:8], "etcd_restore_cluster_id": lost["cluster_id"]}
    restore(lab, **settings, etcd_restore_from="repository", **wish)
    assert "of-the-lost-cluster" in names(lab)
    assert len(hashes(lab)) == 1
    lab.converge(extra=settings)
