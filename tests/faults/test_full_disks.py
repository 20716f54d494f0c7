# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A pod fills the disk that it shares with etcd, in each place that it can write to. The tests run in order."""

from __future__ import annotations

import re

import pytest
import yaml
from faults_lab import CHECKOUT, api_at, fill_mirror, wait_for

HOST, DISK = "alone", "/srv/disk"
SHARE = f"""set -e
mkfs.ext4 -q -N 100000 /var/disk.img 16G
mkdir {DISK} && mount -o loop /var/disk.img {DISK}
for name in etcd kubelet containerd plainkube-volumes; do
  mkdir -p {DISK}/$name /var/lib/$name && mount --bind {DISK}/$name /var/lib/$name
done
mount --make-rshared /var/lib/kubelet
"""
IN_POD = "crictl exec $(crictl ps --quiet --name filler) sh -c"
ETCDCTL = "set -a; . /etc/etcd/etcdctl.env; etcdctl"
# More than a segment of the write-ahead log, so etcd needs a new one, and a larger database.
WRITE = f"{ETCDCTL} version && for i in $(seq 70); do head -c 1000000 /dev/zero | etcdctl put /full/$i || exit; done"
ETCD = "systemctl show -P MainPID etcd"


@pytest.fixture(scope="module")
def lab(single):
    """The host, with the default thresholds and one pod of root, which the kubelet cannot evict."""
    fill_mirror("local-path-provisioner", "busybox")
    single.ssh(HOST, SHARE)
    limits = yaml.safe_load((CHECKOUT / "roles/node/defaults/main.yml").read_text())["node_eviction_hard"]
    metrics = {"plainkube_metrics": True, "kube_metrics_server": False, "kube_metrics_state": False}
    single.converge(extra={"plainkube_storage": True, "node_eviction_hard": limits, **metrics})
    core, name = api_at(single, HOST), {"metadata": {"name": "filler"}}
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
    core.create_namespaced_persistent_volume_claim("kube-system", {**name, "spec": claim})
    (image,) = re.findall(r"\S+/busybox:\S+", single.ssh(HOST, "ctr --namespace k8s.io images list --quiet"))
    mounts = [{"name": one, "mountPath": f"/{one}"} for one in ("volume", "empty")]
    container = {"name": "filler", "image": image, "command": ["sh", "-c", "sleep 3600"], "volumeMounts": mounts}
    volumes = [{"name": "volume", "persistentVolumeClaim": {"claimName": "filler"}}, {"name": "empty", "emptyDir": {}}]
    spec = {"containers": [container], "volumes": volumes, "priorityClassName": "system-node-critical"}
    core.create_namespaced_pod("kube-system", {**name, "spec": spec})
    wait_for("the pod", lambda: core.read_namespaced_pod("filler", "kube-system").status.phase == "Running", 120)
    return single


def fill(lab, file):
    assert "No space left" in lab.ssh(HOST, f"{IN_POD} 'fallocate -l 20G {file}' 2>&1", fatal=False)
    assert lab.ssh(HOST, f"df --output=avail -BM {DISK}").split()[1] in ("0M", "1M")


def test_a_claim_over_its_size_is_in_the_metrics(lab):
    lab.ssh(HOST, f"{IN_POD} 'fallocate -l 5M /volume/rows'")
    kubectl, size = "kubectl --kubeconfig /etc/kubernetes/admin.conf", '{"spec": {"capacity": {"storage": "2Mi"}}}'
    lab.ssh(HOST, f"{kubectl} patch $({kubectl} get pv --output name) --patch '{size}'")
    scrape = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:9901/metrics').read().decode())"

    def mebibytes():
        pattern = r'plainkube_volume_(\w+)_bytes{namespace="kube-system",persistentvolumeclaim="filler"} (\S+)'
        found = re.findall(pattern, lab.ssh(HOST, f'python3 -c "{scrape}"'))
        return {name: int(float(value)) >> 20 for name, value in found}

    wait_for("the metrics", lambda: mebibytes() == {"used": 5, "size": 2, "limit": 0}, 150)


@pytest.mark.parametrize("file", ["/volume/all", "/empty/all", "/all"])
def test_etcd_keeps_writing_on_a_full_disk(lab, file):
    before = lab.ssh(HOST, ETCD)
    fill(lab, file)
    lab.ssh(HOST, WRITE)
    lab.ssh(HOST, f"{IN_POD} 'rm {file}'")
    assert lab.ssh(HOST, ETCD) == before


def test_without_the_reserve_it_does_not(lab):
    before = lab.ssh(HOST, ETCD)
    lab.ssh(HOST, "systemctl stop plainkube-etcd-reserve")
    fill(lab, "/volume/all")
    lab.ssh(HOST, f"({WRITE}); ({WRITE})", fatal=False)
    assert lab.ssh(HOST, ETCD) != before
