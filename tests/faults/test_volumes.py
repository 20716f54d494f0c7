# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A database survives moves, the loss of its node, of its namespace and of its cluster. The tests run in order."""

from __future__ import annotations

import json
import re
import shutil
from types import SimpleNamespace

import pytest
from database import CLAIM, Database
from etcd_faults import STORE_ACCESS, backup_store
from faults_lab import FOLDER, Lab, fill_mirror, wait_for
from killed_run import KilledRun
from plainkube_lab.access import lab_folder
from procedures import said
from releases import checkout_of
from updates import PREVIOUS, install_with

NAME, LEDGER = "faults-volumes", "shop/data-ledger-0"
VOLUMES = "/var/lib/plainkube-volumes"
NODES_ACCESS = {"AWS_ACCESS_KEY_ID": "nodes", "AWS_SECRET_ACCESS_KEY": "only-for-volumes"}


def install(lab, folder):
    """Let the previous release build the cluster."""
    old = checkout_of(PREVIOUS, folder)
    shutil.copy(lab.inventory / "hosts.yml", old / "inventories/lab/hosts.yml")
    install_with(old, Lab(old / "inventories/lab"))


def start_applications(lab):
    db = Database(lab, "node-1")
    db.import_image()
    db.apply()
    db.start_client()
    lab.ssh("node-3", f"mkdir -p {VOLUMES}/pvc-ledger")
    db.kubectl("create namespace shop")
    db.kubectl("apply -f -", (FOLDER / "manifests/ledger.yml").read_text())
    db.await_commits()


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    fill_mirror("local-path-provisioner", "busybox")
    lab = Lab(FOLDER / "inventories" / NAME)
    lab.renew()
    with (
        backup_store(lab, tmp_path_factory.mktemp("store")) as repository,
        backup_store(lab, tmp_path_factory.mktemp("store"), NODES_ACCESS) as of_nodes,
    ):
        install(lab, tmp_path_factory.mktemp("release"))
        start_applications(lab)
        variables = {"plainkube_backup_repository": repository, "plainkube_backup_environment": STORE_ACCESS}
        # Only the test takes backups, so that it knows the last one.
        variables["local_volumes_calendar"] = "2099-01-01"
        account = {"local_volumes_repository": of_nodes, "local_volumes_environment": NODES_ACCESS}
        yield SimpleNamespace(lab=lab, db=Database(lab, "node-1"), variables=variables, account=account)


def play(world, playbook, *words, code=0, **extra):
    run = world.lab.site(*words, extra={**world.variables, **extra}, playbook=f"playbooks/{playbook}")
    text = said(run)
    assert run.code == code
    return text


def ledger(world):
    world.db.kubectl("-n shop rollout status statefulset/ledger --timeout=120s")
    return world.db.kubectl("-n shop exec ledger-0 -- sh -c 'cat /data/ledger'")


def backed_up(world):
    """Take a backup, and return rows that it must have."""
    rows = world.db.await_commits().keys() & world.db.rows()
    assert "a dump" in play(world, "backup_volumes.yml")
    return rows


def await_backups(world, number):
    """Wait until the nodes have stored so many backups by themselves, and return their journals."""

    def journal():
        return "".join(world.lab.each([*world.lab.nodes], "journalctl -u volume-backup@backup").values())

    wait_for(f"{number} backups", lambda: len(re.findall(r": stored \w+", journal())) == number, 90)
    return journal()


def test_the_update_backs_up_existing_volumes_and_restarts_no_pod(world):
    containers = "get pods -A -l 'app in (db, ledger)' -o jsonpath={.items[*].status.containerStatuses[*].containerID}"
    before = world.db.kubectl(containers)
    assert "node-2, node-3: local_volumes_environment: is not set" in play(world, "site.yml", code=2)
    world.variables |= world.account
    play(world, "site.yml", local_volumes_repository=f"{world.account['local_volumes_repository']}/former")
    assert re.search(rf"{LEDGER}: stored .* a copy of live files", await_backups(world, 2))
    assert (len(before.split()), world.db.kubectl(containers)) == (2, before)


def test_another_repository_gets_the_volumes_without_the_timer(world):
    play(world, "site.yml")
    await_backups(world, 4)
    assert "changed=1" not in play(world, "site.yml")
    await_backups(world, 4)


def test_the_units_work_in_their_sandbox_and_a_node_opens_no_other_repository(world):
    for units in ("volume-backup@backup volume-backup@check", "volume-backup@rehearse"):
        world.lab.each([*world.lab.nodes], f"systemctl start {units}")
    for units in ("volume-backup@rehearse", "'volume-backup@*'"):
        assert "restored and verified" in world.lab.ssh("node-3", f"journalctl -u {units}")
    environment = "set -a; . /etc/plainkube/volume-backup/environment; RESTIC_REPOSITORY=${RESTIC_REPOSITORY%/*}"
    other = f"{environment}/volumes-{NAME}-node-2; restic snapshots 2>&1"
    assert "wrong password" in world.lab.ssh("node-3", other, fatal=False)
    search = f"grep -rl {STORE_ACCESS['AWS_SECRET_ACCESS_KEY']} /etc /root /var/lib/volume-backup"
    assert [host for host, found in world.lab.each([*world.lab.nodes], search, fatal=False).items() if found] == [
        "node-1"
    ]


def test_a_failing_dump_fails_the_backup_and_the_check(world):
    world.db.kubectl("-n bank exec db-0 -c db -- sh -c 'touch /data/fail'")
    assert "the dump of the pod db-0 has failed" in play(world, "backup_volumes.yml", code=2)
    assert f"{CLAIM} on {world.db.node()}: its last backup has failed" in play(world, "verify_cluster.yml", code=2)
    assert f"{CLAIM}: its last backup has failed" in play(world, "status.yml", code=2)
    world.db.kubectl("-n bank exec db-0 -c db -- sh -c 'rm /data/fail'")
    backed_up(world)
    assert "volumes 2 of 2, the oldest" in play(world, "status.yml")


def test_a_move_loses_no_commit_and_needs_no_repository(world):
    db, last = world.db, max(world.db.await_commits())
    assert f"{CLAIM}: move from node-2 to node-3" in play(world, "move_volume.yml", "--check", claim=CLAIM, to="node-3")
    assert db.node() == "node-2"
    play(world, "move_volume.yml", claim=CLAIM, to="node-3", local_volumes_repository="/nowhere")
    print("Seconds without a commit:", pause := db.longest_pause(last))
    assert (db.node(), db.commits().keys() - db.rows()) == ("node-3", set())
    assert pause < 15


def test_the_next_run_completes_a_killed_move(world):
    db, extra = world.db, {**world.variables, "claim": CLAIM, "to": "node-2"}
    run = KilledRun(world.lab.site_command(extra=extra, playbook="playbooks/move_volume.yml"))
    run.when(lambda: "waiting for the end of bank/db-0" in run.output)
    assert f"the move or restore of {CLAIM} is not finished" in play(world, "status.yml", code=2)
    play(world, "move_volume.yml", claim=CLAIM, to="node-2")
    assert (db.await_commits().keys() - db.rows(), db.node()) == (set(), "node-2")
    assert "9905" not in world.lab.ssh("node-3", "ss -ltn")


def test_a_restore_needs_a_confirmation_and_keeps_the_former_files(world):
    before = ledger(world)
    play(world, "backup_volumes.yml", claim=LEDGER)
    world.db.kubectl("-n shop exec ledger-0 -- sh -c 'echo mistake >/data/ledger'")
    assert f"-e confirm={NAME}" in play(world, "restore_volume.yml", claim=LEDGER, code=2)
    assert "The former files" in play(world, "restore_volume.yml", claim=LEDGER, confirm=NAME)
    assert ledger(world).startswith(before)
    assert "mistake" in world.lab.ssh("node-3", f"cat {VOLUMES}/pvc-ledger.*/ledger")


def test_maintenance_names_the_applications_that_stop(world):
    plan = play(world, "maintain_hosts.yml", "--check", "--limit=node-2", maintain_reboot="always")
    assert "node-2: bank/db-0 stops until the node is back" in plan


def test_the_removal_of_a_running_node_loses_no_commit(world):
    db = world.db
    assert f"{CLAIM} is on node-" in play(world, "remove_node.yml", host="node-2", confirm=NAME)
    assert db.await_commits().keys() - db.rows() == set()
    # The rest of the test needs it on the host that is lost.
    play(world, "move_volume.yml", claim=CLAIM, to="node-3", plainkube_workers_group="without_second")


def test_a_lost_node_s_volumes_come_back_with_every_commit_of_their_backup(world):
    db, world.variables["plainkube_workers_group"] = world.db, "without_second"
    lines, rows = ledger(world), backed_up(world)
    play(world, "backup_etcd.yml")
    world.lab.cut_power("node-3")
    db.kubectl("wait node/node-3 --for=condition=Ready=Unknown --timeout=120s")
    text = play(world, "remove_node.yml", host="node-3", confirm=NAME, remove_node_lost=True)
    assert re.search(rf"{CLAIM} is on node-1, with the data of the backup \w+ of \S+ \(\d+ (s|min) old", text)
    world.variables["plainkube_workers_group"] = "etcd"
    db.await_commits()
    assert (rows - db.rows(), ledger(world).startswith(lines)) == (set(), True)


def test_a_restore_of_etcd_names_the_claims_without_data_and_what_helps(world):
    db = world.db
    rows = backed_up(world)
    listed = world.lab.ssh("node-1", "/usr/local/lib/plainkube/etcd-backup list").splitlines()
    snapshot = re.search(r'"id": "(\w+)"', next(line for line in listed if '"on_demand": true' in line))[1]
    text = play(world, "restore_etcd.yml", confirm=NAME, etcd_restore_from="repository", etcd_restore_snapshot=snapshot)
    claims = set(
        re.findall(rf"has no data, .*? Run plainkube.cluster.restore_volume -e claim=(\S+) -e confirm={NAME}", text)
    )
    assert claims == {CLAIM, LEDGER}
    play(world, "restore_volume.yml", claim=",".join(claims), confirm=NAME)
    db.await_commits()
    assert rows - db.rows() == set()


def test_a_deleted_namespace_gets_its_data_back(world):
    db, rows = world.db, backed_up(world)
    db.kubectl("delete namespace bank")
    assert "apply the application" in play(world, "restore_volume.yml", claim=CLAIM)
    db.apply()
    db.await_commits()
    assert rows - db.rows() == set()


def twin_lab(lab, folder):
    """Return one host in the network of the lost cluster, where the repositories are."""
    shutil.copytree(lab.inventory, folder)
    variables = {"lab_name": f"{NAME}-twin", "plainkube_twin_of": NAME, "plainkube_twin_password": "only-for-this-lab"}
    hosts = {"hosts": {"spare": {"ansible_host": "10.89.62.21"}}}
    groups = dict.fromkeys(("etcd", "control_plane", "workers"), hosts)
    everything = {"vars": {**variables, "plainkube_storage": True}, "children": groups}
    (folder / "hosts.yml").write_text(json.dumps({"all": everything}))
    return Lab(folder)


def test_a_twin_fills_its_volumes_before_it_admits_pods(world, tmp_path):
    lines, rows = ledger(world), backed_up(world)
    play(world, "backup_etcd.yml")
    shutil.copytree(lab_folder(NAME) / "state", tmp_path / "state")
    world.lab.lab("destroy")
    twin = SimpleNamespace(lab=twin_lab(world.lab, tmp_path / "twin"))
    twin.db, repository = Database(twin.lab, "spare"), world.account["local_volumes_repository"]
    twin.variables = {
        "plainkube_twin_repository": world.variables["plainkube_backup_repository"],
        "plainkube_twin_environment": STORE_ACCESS,
        "local_volumes_twin_repository": repository,
        "local_volumes_twin_environment": NODES_ACCESS,
    }
    twin.lab.renew()
    assert "Local volumes have one copy" in play(twin, "site.yml")
    twin.db.import_image()
    play(twin, "refresh_twin.yml", twin_state_dir=str(tmp_path / "state"))
    activation = {"confirm": f"{NAME}-twin", "plainkube_accept_risks": ["production_runs"]}
    refusal = play(twin, "activate_twin.yml", code=2, local_volumes_twin_repository=f"{repository}-empty", **activation)
    assert f"{CLAIM} has no backup" in refusal
    assert f"{CLAIM} is on spare, with the data of the backup" in play(twin, "activate_twin.yml", **activation)
    assert (rows - twin.db.rows(), ledger(twin).startswith(lines)) == (set(), True)
