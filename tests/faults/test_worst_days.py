# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Days on which a safety net could do harm: a full etcd, a power cut in an upgrade, an old state folder."""

from __future__ import annotations

import shutil
import subprocess
import threading
import time

import pytest
from certificates_past import expire_leaf_certificates
from etcd_faults import ETCDCTL, api, hashes, names, put
from faults_lab import FOLDER, Lab, at_once, is_ready, wait_for
from plainkube_lab.access import lab_folder

OLD, NEW = "3.6.14", "3.7.3"
JOURNALS = "ls /var/lib/plainkube/undo/*/journal.json 2>/dev/null || true"
RUNNING = "readlink /proc/$(systemctl show -P MainPID etcd)/exe || true"
# The process that holds the host's lock is the one that makes the change.
FREEZE = "for p in /proc/[0-9]*; do ls -l $p/fd 2>/dev/null | grep -q '/[.]lock$' && kill -STOP ${p#/proc/}; done; true"
CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem"
# For the cases in which a single member takes no other path.
with_three_members = pytest.mark.parametrize("cluster", ["faults"], indirect=True)


@pytest.fixture(scope="module", params=["faults", "faults-single"])
def cluster(request):
    """A cluster with three etcd members, then one with a single member. Both start with the older etcd."""
    found = Lab(FOLDER / "inventories" / request.param)
    found.renew()
    found.converge(extra={"etcd_version": OLD})
    yield found
    found.lab("destroy")


def state_of(lab):
    return lab_folder(lab.description.name) / "state"


def test_a_power_cut_after_etcd_has_converted_its_data_is_healed(cluster):
    members, extra = cluster.members("etcd"), {"etcd_version": NEW}
    put(cluster, "before-the-upgrade")
    with subprocess.Popen(
        cluster.site_command(extra=extra), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL
    ) as run:
        try:
            wait_for(
                "the last member", lambda: all(NEW in exe for exe in cluster.each(members, RUNNING).values()), 600, 0.1
            )
            [last] = [host for host, found in cluster.each(members, JOURNALS).items() if found]
            cluster.ssh(last, FREEZE)
            status = f"{ETCDCTL} endpoint status --write-out=json"
            wait_for("the conversion", lambda: '"storageVersion":"3.7' in cluster.ssh(last, status, fatal=False), 60)
            cluster.cut_power(last)
        finally:
            run.kill()
    cluster.start_node(last)
    wait_for("etcd", lambda: NEW in cluster.ssh(last, RUNNING, fatal=False), 120)
    assert "was interrupted and stays" in cluster.ssh(last, "journalctl -b -u plainkube-undo")
    shown = cluster.site(playbook="playbooks/verify_cluster.yml")
    assert shown.code != 0 and "unfinished: etcd-files and etcd" in shown.output, shown.output[-6000:]
    cluster.converge(extra=extra)
    assert cluster.ssh(last, JOURNALS) == ""
    assert "before-the-upgrade" in names(cluster) and len(hashes(cluster)) == 1
    assert cluster.converge().changed == set()


def test_a_member_that_an_earlier_release_put_back_to_the_older_etcd_is_healed(cluster):
    cluster.converge(extra={"etcd_version": NEW})
    host = cluster.members("etcd")[0]
    older = f"$(readlink /usr/local/bin/etcd | sed s/{NEW}/{OLD}/)"
    cluster.ssh(host, f"ln -sfn {older} /usr/local/bin/etcd && systemctl restart --no-block etcd")
    wait_for("the crash", lambda: int(cluster.ssh(host, "systemctl show -P NRestarts etcd")) > 0, 60)
    cluster.converge(extra={"etcd_version": NEW})
    assert NEW in cluster.ssh(host, RUNNING)


def test_a_full_database_is_cured_by_a_larger_quota_while_a_client_writes(cluster):
    """Follows docs/etcd.md."""
    host = cluster.members("etcd")[0]
    cluster.converge(extra={"etcd_quota_bytes": 32 * 2**20})
    fill = f"for n in $(seq 60); do head -c 1000000 /dev/urandom | ({ETCDCTL} put /filler/$n) || break; done"
    cluster.ssh(host, fill, fatal=False)
    assert "NOSPACE" in cluster.ssh(host, f"{ETCDCTL} alarm list")
    answers, done = [], threading.Event()

    def write():
        while not done.wait(0.5):
            answers.append(cluster.ssh(host, f"{ETCDCTL} put /filler/client 1 2>&1", fatal=False).strip())

    writer = threading.Thread(target=write)
    writer.start()
    try:
        cluster.converge(extra={"etcd_quota_bytes": 8 * 2**30})
    finally:
        done.set()
        writer.join()
    assert "database space exceeded" in answers[0] and answers[-1] == "OK", answers
    assert cluster.ssh(host, f"{ETCDCTL} alarm list") == ""
    cluster.ssh(host, f"{ETCDCTL} del --prefix /filler/")
    assert cluster.converge().changed == set()


@with_three_members
def test_expired_certificates_together_with_a_pending_restart_are_healed(cluster):
    expired = expire_leaf_certificates(cluster, state_of(cluster))
    assert all(len(paths) > 3 for paths in expired.values()), expired
    # Kubelets still have their valid certificates in memory. etcd reads its own for each connection.
    cluster.each([*cluster.nodes], "systemctl restart --no-block kubelet")
    before = cluster.processes()
    extra = {"etcd_extra_arguments": {"log-level": "warn"}}
    cluster.converge(extra=extra)
    after = cluster.processes()
    members = [(host, "etcd.service") for host in cluster.members("etcd")]
    assert all(before[member].pid != after[member].pid for member in members)
    assert at_once(after[member] for member in members) == []
    assert all(is_ready(api(cluster), name) for name in cluster.nodes)
    assert cluster.converge(extra=extra).changed == set()
    cluster.converge(extra={"etcd_extra_arguments": {}})


@with_three_members
def test_an_unknown_flag_stops_no_api_server(cluster):
    before = cluster.processes()
    run = cluster.site(extra={"control_plane_apiserver_extra_arguments": {"no-such-flag": "x"}})
    assert run.code != 0
    assert "Task failed: kube-apiserver.service: Error: unknown flag: --no-such-flag\n" in run.output, run.output[
        -6000:
    ]
    assert cluster.processes() == before
    assert cluster.converge().changed == set()


@with_three_members
def test_a_kubelet_that_does_not_become_ready_is_rolled_back(cluster):
    """With another name, the kubelet passes its own health check, and the API refuses all that it reports."""
    run = cluster.site(extra={"node_extra_arguments": {"hostname-override": "somebody-else"}})
    assert run.code != 0
    assert " is not ready: Kubelet stopped posting node status" in run.output, run.output[-6000:]
    assert "was rolled back to its previous files and versions and is healthy" in run.output
    assert cluster.converge().changed == set()


@with_three_members
def test_a_state_folder_from_before_the_signer_was_replaced_locks_nobody_out(cluster, tmp_path):
    state, worker = state_of(cluster), cluster.worker
    shutil.copytree(state, tmp_path / "old")
    (state / "pki/signer.key").unlink()
    cluster.converge()
    cluster.ssh(worker, f"rm {CLIENT} && systemctl restart kubelet")
    wait_for("a certificate from the new signer", lambda: cluster.ssh(worker, f"ls {CLIENT}", fatal=False), 60)
    signer = (state / "pki/signer.crt").read_text()
    shutil.rmtree(state)
    shutil.copytree(tmp_path / "old", state)
    before = cluster.processes()
    cluster.converge()
    assert (state / "pki/signer.crt").read_text() == signer
    assert cluster.processes() == before
    # Longer than a Node stays Ready without its kubelet.
    time.sleep(60)
    assert all(is_ready(api(cluster), name) for name in cluster.nodes)


@with_three_members
def test_a_kubelet_whose_signer_is_not_trusted_joins_again(cluster):
    worker, pem = cluster.worker, "/var/lib/kubelet/pki/kubelet-client-stranger.pem"
    subject = f"/O=system:nodes/CN=system:node:{worker}"
    cluster.ssh(worker, f"openssl req -x509 -newkey rsa:2048 -nodes -subj {subject} -keyout /dev/stdout | cat > {pem}")
    cluster.ssh(worker, f"ln -sfn {pem} {CLIENT} && systemctl restart kubelet")
    cluster.converge()
    assert cluster.ssh(worker, f"readlink {CLIENT}").strip() != pem
    assert cluster.converge().changed == set()
