# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""kubeadm on a lab's hosts, with the mirror's programs. As in a good script, hosts work in parallel where they can."""

from __future__ import annotations

import re
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import NamedTuple

import faults_lab
from faults_lab import Lab
from mirror import oci

MIRROR = Path.home() / ".cache/plainkube/mirror"
# In the mirror, which the hosts have mounted.
PEER, ON_HOSTS = MIRROR / "kubeadm/cluster", "/srv/plainkube-mirror/kubeadm/cluster"
SERVERS, WORKER = ["node1", "node2", "node3"], "node4"
ETCD = "3.7.3"


def _image(path: Path, reference: str, program: bytes, others: tuple[str, ...] = ()) -> None:
    image = {"reference": f"registry.k8s.io/{reference}", "entrypoint": [f"/usr/local/bin/{path.stem}"]}
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("wb") as stream:
        oci.write_image(
            stream, image, "amd64", program, [(name[1:], Path(name).read_bytes(), 0o755) for name in others]
        )


def fill_mirror(*versions: str) -> None:
    """Get kubeadm, and pack the programs that it runs in pods into images."""
    faults_lab.fill_mirror("kubeadm")
    shutil.copytree(Path(__file__).parent / "kubeadm", PEER, dirs_exist_ok=True)
    nft = ("/usr/sbin/nft", *re.findall(r"(/\S+) \(", subprocess.check_output(["ldd", "/usr/sbin/nft"], text=True)))
    for version in versions:
        faults_lab.fetch_kubernetes(version)
        for name in ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"):
            kind, others = ("node", nft) if name == "kube-proxy" else ("server", ())
            program = (MIRROR / name / version / "linux/amd64" / name).read_bytes()
            _image(PEER / version / kind / f"{name}.tar", f"{name}:v{version}", program, others)
    with tarfile.open(MIRROR / f"etcd/{ETCD}/etcd-v{ETCD}-linux-amd64.tar.gz") as archive:
        etcd = archive.extractfile(f"etcd-v{ETCD}-linux-amd64/etcd")
        assert etcd
        _image(PEER / "etcd.tar", f"etcd:{ETCD}-0", etcd.read())


class Cluster(NamedTuple):
    """The cluster, which is installed with this version."""

    lab: Lab
    version: str

    def on(self, hosts: list[str], *steps: str, version: str = "") -> None:
        """Run steps of host.sh."""
        self.lab.each(hosts, f"bash {ON_HOSTS}/host.sh {version or self.version} {' '.join(steps)}", timeout=900)

    def kubeconfig(self) -> str:
        """Return the admin's."""
        return self.lab.ssh(SERVERS[0], "cat /etc/kubernetes/admin.conf")

    def install(self) -> None:
        """Install three hosts with all roles, and the ingress."""
        self.on(SERVERS, "prepare")
        self.on(SERVERS[:1], "init")
        self.on(SERVERS[1:], "join_server")
        self.on(SERVERS[:1], "settle")

    def add_worker(self) -> None:
        """Add the fourth host."""
        self.on([WORKER], "prepare", "join")
        self.on(SERVERS[:1], "settle")

    def upgrade(self, version: str) -> None:
        """Upgrade to a patch release: one host at a time, and without a drain, as the collection does."""
        nodes = self.lab.ssh(SERVERS[0], "kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes --output name")
        hosts = [line.removeprefix("node/") for line in nodes.split()]
        self.on(hosts, "import_images", version=version)
        for host in hosts:
            self.on([host], "upgrade_first" if host == SERVERS[0] else "upgrade", version=version)
        for host in hosts:
            self.on([host], "restart_kubelet", version=version)
        self.on(SERVERS[:1], "settle")
