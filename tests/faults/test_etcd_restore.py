# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster's data after etcd is destroyed, and after successful, failed and interrupted restores.

The tests share one cluster and run in order; each leaves it healthy.
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from etcd_faults import (
    ETCDCTL,
    NAMESPACE,
    api,
    cluster_name,
    command,
    destroy,
    hashes,
    names,
    play,
    put,
    restore,
    save_snapshot,
)
from faults_lab import FOLDER, Lab
from killed_run import KilledRun
from kubernetes import client, watch
from plainkube_lab.access import lab_folder

INVENTORY = SHARED_LAB = "faults"
# A restore keeps its files beside the data directory, or in it if that is a mount point.
FILES = "/var/lib/etcd{.,/}restore"


def leftovers(lab: Lab) -> dict[str, str]:
    return lab.each(lab.members("etcd"), f"bash -c 'ls -d {FILES}-* /var/lib/etcd-restore/*' 2>/dev/null; true")


def anew(lab: Lab, snapshot: Path) -> dict[str, str]:
    """Return the variables that restore a snapshot once more, even if the latest restore had the same one."""
    journal = json.loads(lab.ssh(lab.members("etcd")[0], f"bash -c 'cat {FILES}.json'", fatal=False) or "{}")
    latest = journal["token"] if journal.get("phase") == "finished" else journal.get("former", "")
    return {"etcd_restore_snapshot": str(snapshot), "etcd_restore_again": latest}


def clean(lab: Lab) -> None:
    """Delete the tests' ConfigMaps, including any that failed tests left in a reused lab."""
    for name in names(lab):
        api(lab).delete_namespaced_config_map(name, NAMESPACE)


@pytest.fixture(scope="module")
def snapshot(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A snapshot with the object "kept", on the controller; "later" is written after it."""
    host = lab.members("etcd")[1]
    clean(lab)
    put(lab, "kept")
    path = save_snapshot(lab, host, tmp_path_factory.mktemp("snapshot"))
    put(lab, "later")
    yield path
    clean(lab)


# Runs that leave the data unchanged


def test_without_the_name_of_the_cluster_nothing_is_changed(lab: Lab, snapshot: Path) -> None:
    before = lab.processes()
    run = play(lab, "restore_etcd.yml", confirm="another", etcd_restore_snapshot=str(snapshot))
    assert run.code != 0
    assert f"-e confirm={cluster_name(lab)} (not confirm=another)" in " ".join(run.output.split())
    assert lab.processes() == before


def test_check_mode_says_what_it_would_do_and_does_nothing(lab: Lab, snapshot: Path) -> None:
    before = lab.processes()
    run = restore(lab, "--check", **anew(lab, snapshot))
    for name in ("Swap the data", "Stop the units that write to etcd", "Start the API servers"):
        assert name in run.output
    assert lab.processes() == before
    assert set(leftovers(lab).values()) == {""}


def test_a_damaged_file_leaves_everything_running(lab: Lab, snapshot: Path, tmp_path: Path) -> None:
    content = bytearray(snapshot.read_bytes())
    content[len(content) // 2] ^= 1
    bad = tmp_path / "bad.db"
    bad.write_bytes(content)
    before = lab.processes()
    run = play(lab, "restore_etcd.yml", **anew(lab, bad))
    assert run.code != 0
    assert "it was changed after etcd wrote it" in " ".join(run.output.split())
    assert lab.processes() == before
    assert set(leftovers(lab).values()) == {""}


def test_a_member_that_does_not_come_up_brings_the_old_data_back(lab: Lab, snapshot: Path) -> None:
    host = lab.members("etcd")[2]
    drop_in = "/run/systemd/system/etcd.service.d"
    text = "[Service]\nExecStartPre=/bin/false\n"
    lab.ssh(host, f"mkdir -p {drop_in} && cat > {drop_in}/broken.conf && systemctl daemon-reload", text)
    try:
        run = play(lab, "restore_etcd.yml", **anew(lab, snapshot), etcd_restore_deadline=45)
    finally:
        lab.ssh(host, f"rm -r {drop_in} && systemctl daemon-reload && systemctl restart --no-block etcd")
    assert run.code != 0
    assert "The restore failed and was rolled back" in " ".join(run.output.split())
    lab.converge()
    assert {"kept", "later"} <= names(lab)
    assert len(hashes(lab)) == 1
    assert set(leftovers(lab).values()) == {""}


# Successful restores


def test_two_of_three_hosts_destroyed(lab: Lab, snapshot: Path) -> None:
    remembered = api(lab).list_namespaced_config_map(NAMESPACE).metadata.resource_version
    for host in lab.members("etcd")[1:]:
        destroy(lab, host)
    run = restore(lab, etcd_restore_snapshot=str(snapshot))
    assert names(lab) == {"kept"}
    assert len(hashes(lab)) == 1
    assert set(leftovers(lab).values()) == {""}
    # A watch that resumes from a resourceVersion from before the restore gets 410 Gone.
    with pytest.raises(client.ApiException) as error:
        list(
            watch.Watch().stream(
                api(lab).list_namespaced_config_map, NAMESPACE, resource_version=remembered, timeout_seconds=20
            )
        )
    assert error.value.status == 410
    assert run.code == 0
    assert lab.converge().changed == set()


def test_undoing_a_finished_restore(lab: Lab, snapshot: Path) -> None:
    put(lab, "before-undo")
    before = names(lab)
    restore(lab, **anew(lab, snapshot))
    assert names(lab) == {"kept"}
    put(lab, "since")
    assert "so it was not restored again" in " ".join(restore(lab, etcd_restore_snapshot=str(snapshot)).output.split())
    assert names(lab) == {"kept", "since"}
    restore(lab, etcd_restore_undo=True)
    assert names(lab) == before
    assert len(hashes(lab)) == 1


def test_a_survivor_gives_what_it_has(lab: Lab, snapshot: Path) -> None:
    """All three hosts boot, two of them without their data."""
    put(lab, "survives")
    before = names(lab)
    survivor, *lost = lab.members("etcd")
    for host in lost:
        destroy(lab, host)
    lab.each([survivor, *lost], "systemctl restart --no-block etcd")
    restore(lab, etcd_restore_from_member=survivor)
    assert names(lab) == before
    assert len(hashes(lab)) == 1


def test_all_hosts_destroyed(lab: Lab, snapshot: Path) -> None:
    for host in lab.members("etcd"):
        destroy(lab, host)
    restore(lab, etcd_restore_snapshot=str(snapshot))
    assert names(lab) == {"kept"}
    assert len(hashes(lab)) == 1


# Killed runs

# The decision to take a step.
DECIDED = "after etcd_restore:etcd_restore_step"


def test_a_killed_run_is_finished_by_the_next(lab: Lab, snapshot: Path) -> None:
    """tests/integration/etcd/test_restore_steps.py ends a run after each of the other steps."""
    put(lab, "not-in-the-snapshot")
    wish = anew(lab, snapshot)
    KilledRun(command(lab, "restore_etcd.yml", **wish)).at(f"{DECIDED}:swapped")
    restore(lab, **wish)
    assert names(lab) == {"kept"}
    assert len(hashes(lab)) == 1
    assert set(leftovers(lab).values()) == {""}


def test_what_is_written_to_a_half_restored_cluster_is_never_lost(lab: Lab, snapshot: Path) -> None:
    host = lab.members("etcd")[0]

    def written() -> int:
        found = lab.ssh(host, f"{ETCDCTL} get --prefix --count-only -w fields /faults/written/")
        return int(re.findall(r'"Count" : (\d+)', found)[0])

    put(lab, "before-the-kill")
    wish = anew(lab, snapshot)
    run = KilledRun(command(lab, "restore_etcd.yml", **wish))
    run.at(f"{DECIDED}:checked")
    site = lab.site()
    assert site.code != 0
    assert "Run plainkube.cluster.restore_etcd again" in " ".join(site.output.split()), site.output[-4000:]
    # The members are running, so any etcd client can write. A transaction allows at most 128 operations.
    for start in range(0, 1000, 125):
        puts = "\n".join(f"put /faults/written/{number} x" for number in range(start, start + 125))
        lab.ssh(host, f"{ETCDCTL} txn > /dev/null", f"\n{puts}\n\n\n")
    assert written() == 1000

    restore(lab, **wish)
    assert written() == 1000

    undone = restore(lab, etcd_restore_undo=True)
    assert "before-the-kill" in names(lab)
    way_back = re.search(r"etcd_restore_from=kept -e etcd_restore_snapshot=([\w-]+)", " ".join(undone.output.split()))
    assert way_back, undone.output[-4000:]
    restore(lab, etcd_restore_from="kept", etcd_restore_snapshot=way_back[1])
    assert written() == 1000
    assert len(hashes(lab)) == 1


# One member


def test_a_lost_member_is_rebuilt_while_the_others_go_on(lab: Lab) -> None:
    lost = lab.members("etcd")[2]
    before = lab.processes()
    destroy(lab, lost)
    run = play(lab, "replace_etcd_member.yml", member=lost)
    assert run.code == 0, run.output[-6000:]
    assert len(hashes(lab)) == 1
    after = lab.processes()
    others = [key for key in before if key != (lost, "etcd.service")]
    assert {key: after[key].pid for key in others} == {key: before[key].pid for key in others}
    again = play(lab, "replace_etcd_member.yml", member=lost)
    assert again.code == 0, again.output[-6000:]
    assert again.changed_themselves == set()
    assert lab.converge().changed == set()


# Space


def file_sizes(lab: Lab) -> dict[str, int]:
    return {
        host: int(size)
        for host, size in lab.each(lab.members("etcd"), "stat -c %s /var/lib/etcd/member/snap/db").items()
    }


def test_members_give_back_the_space_that_they_do_not_use(lab: Lab) -> None:
    host = lab.members("etcd")[0]
    write = f"{ETCDCTL} put /faults/large > /dev/null"
    for _number in range(30):
        lab.ssh(host, write, "x" * 1_000_000)
    lab.ssh(host, f"{ETCDCTL} del /faults/large")
    revision = json.loads(lab.ssh(host, f"{ETCDCTL} endpoint status -w json"))[0]["Status"]["header"]["revision"]
    lab.ssh(host, f"{ETCDCTL} compact --physical {revision}")
    before, pids = file_sizes(lab), lab.processes()
    wish = {"defragment_min_megabytes": 10}

    look = play(lab, "defragment_etcd.yml", "--check", **wish)
    assert look.code == 0, look.output[-4000:]
    assert "to be defragmented" in " ".join(look.output.split())
    assert file_sizes(lab) == before

    run = play(lab, "defragment_etcd.yml", **wish)
    assert run.code == 0, run.output[-4000:]
    after = file_sizes(lab)
    assert all(after[host] < before[host] - 20_000_000 for host in before), (before, after, run.output[-4000:])
    assert lab.processes() == pids
    again = play(lab, "defragment_etcd.yml", **wish)
    assert again.code == 0, again.output[-4000:]
    assert again.changed_themselves == set()


# New hosts


@pytest.fixture
def moved(lab: Lab) -> Iterator[Lab]:
    """An empty host with a different name and address, and a copy of the lost cluster's state folder."""
    found = Lab(FOLDER / "inventories/faults-moved")
    found.renew()
    shutil.copytree(lab_folder(lab.description.name) / "state", lab_folder(found.description.name) / "state")
    # While it answers, no other cluster gets its keys.
    lab.each(lab.members("control_plane"), "systemctl stop kube-apiserver")
    yield found
    lab.each(lab.members("control_plane"), "systemctl start kube-apiserver")
    found.lab("destroy")


def test_a_lost_cluster_comes_back_on_a_host_with_another_address(
    lab: Lab, snapshot: Path, moved: Lab, tmp_path: Path
) -> None:
    extra = {"plainkube_cluster_name": cluster_name(lab)}
    moved.converge(extra={**extra, "plainkube_accept_risks": ["rebuild"]})
    file = tmp_path / "etcd.db"
    shutil.copy(snapshot, file)
    # Mimic a backup's manifest, which names the source cluster.
    file.with_name("etcd.db.json").write_text(json.dumps({"cluster_id": "1057c1a57e4"}))
    wish = {**extra, "etcd_restore_snapshot": str(file), "etcd_restore_lost_nodes": sorted(lab.nodes)}
    wish["confirm"] = cluster_name(lab)
    refused = play(moved, "restore_etcd.yml", **wish)
    assert refused.code != 0
    other = re.search(r"add -e etcd_restore_cluster_id=([0-9a-f]+)", " ".join(refused.output.split()))
    assert other, refused.output[-4000:]
    restore(moved, **wish, etcd_restore_cluster_id=other[1])
    assert names(moved) == {"kept"}
    assert {node.metadata.name for node in api(moved).list_node().items} == set(moved.nodes)
    # The restored objects describe a different set and number of nodes. A run reconciles them with the new host.
    moved.converge(extra=extra)
    assert moved.converge(extra=extra).changed == set()
