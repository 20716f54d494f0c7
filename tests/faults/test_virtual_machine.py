# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A whole cluster on its own kernel, with cgroup v2, AppArmor, and no override but the timeouts of docs/sizing.md.

The tests run in order.
"""

from __future__ import annotations

import json
import re
import subprocess
from contextlib import suppress
from itertools import count
from threading import Thread

import pytest
from all_options import shows_demo
from documented_commands import printed
from faults_lab import FOLDER, RUN_AT_MOST, Lab, api_at, fetch_kubernetes, fill_mirror, wait_for
from five_steps import DRY_RUN, KUBERNETES, RUN, USE, apply_demo, newcomer
from kubernetes.client import ApiException
from plainkube_lab.access import installing
from urllib3.exceptions import HTTPError

HOST, PLAYBOOK = "node-1", RUN.removesuffix("site")
VOLUMES, BOOT = "/var/lib/plainkube-volumes", "cat /proc/sys/kernel/random/boot_id"
# A file stands in for the empty disk of docs/storage.md.
DISK = f"""truncate -s 1G /var/disk && mkfs.ext4 -q -O quota,project /var/disk && mkdir {VOLUMES}
echo '/var/disk {VOLUMES} ext4 loop,prjquota 0 0' >>/etc/fstab && mount {VOLUMES}"""
# Each number that it prints is on the disk.
WRITER = "n=0; while n=$((n + 1)); do echo $n >>/data/rows && sync /data/rows && echo $n; done"
PATIENCE = 1200


@pytest.fixture(scope="module")
def lab():
    fetch_kubernetes(KUBERNETES)
    fill_mirror("local-path-provisioner", "busybox")
    found = Lab(FOLDER / "inventories/faults-machine")
    found.renew()
    # As Debian's installer does.
    found.ssh(HOST, installing("apparmor e2fsprogs"), timeout=RUN_AT_MOST)
    found.ssh(HOST, DISK, timeout=PATIENCE)
    return found


@pytest.fixture(scope="module")
def typed(lab, tmp_path_factory):
    with newcomer(lab, [HOST], tmp_path_factory.mktemp("newcomer")) as user:
        (user.inventory / "group_vars").mkdir()
        timeouts = printed("docs/sizing.md", "yaml")[-1]
        (user.inventory / "group_vars/all.yml").write_text(f"{timeouts}\nplainkube_storage: true\n")
        yield user


def kubectl(typed, words):
    return typed(f"{USE.splitlines()[0]}\nkubectl {words}").output


def in_keeper(typed, script):
    return kubectl(typed, f"-n shop exec keeper-0 -- sh -c '{script}'")


def await_workloads(lab):
    def runs():
        with suppress(HTTPError, ApiException):
            return api_at(lab, HOST).read_namespaced_pod_log("keeper-0", "shop", tail_lines=1, _request_timeout=20)

    wait_for("the page", lambda: shows_demo(lab.nodes[HOST].address), PATIENCE, 3)
    booted = lab.ssh(HOST, BOOT).strip()
    wait_for("the pod with the volume", lambda: booted in (runs() or ""), PATIENCE, 3)


def test_the_five_steps_give_a_cluster_with_the_kernel_s_own_settings(typed, lab):
    assert typed(DRY_RUN).changed == {HOST}
    typed(RUN)
    assert typed(USE).output.count(" Ready ") == 1
    assert lab.ssh(HOST, "stat -fc %T /sys/fs/cgroup; sysctl -n vm.overcommit_memory kernel.panic").split() == [
        "cgroup2fs",
        "1",
        "10",
    ]
    assert int(lab.ssh(HOST, "cat /proc/$(pidof etcd)/oom_score_adj")) < 0
    weights = lab.ssh(HOST, "cd /sys/fs/cgroup/system.slice && cat {etcd,kube-apiserver,kubelet}.service/cpu.weight")
    assert weights.split() == ["1000", "1000", "100"]


def test_a_confined_pod_answers_behind_an_ingress(typed, lab):
    apply_demo(typed)
    # Each further pod takes a tenth of the emulated processors.
    kubectl(typed, "-n demo scale deployment demo --replicas=1")
    wait_for("the page", lambda: shows_demo(lab.nodes[HOST].address), PATIENCE, 3)
    profile = lab.ssh(HOST, "cat /proc/$(pidof -s agnhost)/attr/current")
    assert profile == "cri-containerd.apparmor.d (enforce)\n"


def test_a_volume_is_limited_to_its_size(typed, lab):
    kubectl(typed, f"apply -f {FOLDER}/manifests/limited.yml")
    await_workloads(lab)

    def written():
        return in_keeper(typed, "dd if=/dev/zero of=/data/large bs=1M count=40 2>&1; rm /data/large")

    wait_for("the limit", lambda: "quota exceeded" in (said := written()) or "No space left" in said, 120)
    assert 15 <= int(re.search(r"(\d+)\+\d+ records out", written())[1]) <= 20


def test_a_network_policy_stops_a_pod(typed):
    """The demo's policy admits two ports from anywhere."""
    address = kubectl(
        typed, "-n demo get pods --field-selector status.phase=Running -o jsonpath={.items[0].status.podIP}"
    )
    ask = f'(printf "GET / HTTP/1.0\\r\\n\\r\\n"; sleep 3) | nc -w 10 {address} 9376; true'
    assert "demo-" in in_keeper(typed, ask)
    policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "closed"}}
    policy["spec"] = {"podSelector": {}, "policyTypes": ["Egress"]}
    kubectl(typed, f"-n shop apply -f - <<< '{json.dumps(policy)}'")
    wait_for("the policy", lambda: "demo-" not in in_keeper(typed, ask), 120)


def test_a_restore_brings_back_what_the_backup_had(typed, lab):
    kubectl(typed, "create configmap before")
    typed(f"{PLAYBOOK}backup_etcd")
    kubectl(typed, "delete configmap before && kubectl create configmap after")
    typed(f"{PLAYBOOK}restore_etcd -e confirm=production -e etcd_restore_snapshot=newest")
    names = kubectl(typed, "get configmaps -o name").split()
    assert ("configmap/before" in names, "configmap/after" in names) == (True, False)
    await_workloads(lab)


def test_maintenance_reboots_the_host(typed, lab):
    booted = lab.ssh(HOST, BOOT)
    typed(f"{PLAYBOOK}maintain_hosts -e maintain_reboot=always")
    assert lab.ssh(HOST, BOOT) != booted
    await_workloads(lab)


def write_objects(api, acknowledged):
    with suppress(HTTPError):
        for number in count():
            with suppress(ApiException):
                metadata = {"name": f"row-{number}", "labels": {"writer": "rows"}}
                api.create_namespaced_config_map("default", {"metadata": metadata}, _request_timeout=20)
                acknowledged.add(metadata["name"])


def test_a_power_cut_loses_no_acknowledged_write(typed, lab, tmp_path):
    objects, acknowledged = set(), tmp_path / "rows"
    writer = Thread(target=write_objects, args=(api_at(lab, HOST), objects))
    command = [typed.home / "bin/kubectl", f"--kubeconfig={typed.home}/.plainkube/production/admin.conf", "-n", "shop"]
    with (
        acknowledged.open("wb") as output,
        subprocess.Popen([*command, "exec", "keeper-0", "--", "sh", "-c", WRITER], stdout=output) as rows,
    ):
        try:
            writer.start()
            wait_for("writes", lambda: min(len(objects), acknowledged.read_text().count("\n")) > 100, PATIENCE, 0.1)
            assert (writer.is_alive(), rows.poll()) == (True, None)
        finally:
            lab.cut_power(HOST)
            rows.kill()
    writer.join()
    lab.lab("create")
    await_workloads(lab)
    stored = api_at(lab, HOST).list_namespaced_config_map("default", label_selector="writer=rows").items
    numbers = set(acknowledged.read_text().split("\n")[:-1])
    print(f"{len(objects)} objects and {len(numbers)} rows were acknowledged")
    assert objects - {one.metadata.name for one in stored} == set()
    assert numbers - set(in_keeper(typed, "cat /data/rows").split()) == set()


def test_the_next_run_changes_nothing(typed, lab):
    run = typed(RUN)
    assert (run.changed, "changed=0" in run.output) == (set(), True)
    assert lab.ssh(HOST, "systemctl --failed --no-legend; journalctl -k | grep 'apparmor=.DENIED'", fatal=False) == ""
