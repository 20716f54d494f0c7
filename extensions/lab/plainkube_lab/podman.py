# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Nodes as containers that can run a kubelet. Comments explain why each podman option is needed."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

from .access import identity_file, lab_cache
from .model import LABEL, Lab, Node, mac_address
from .system import cache_folder, run

MIRROR_MOUNT = "/srv/plainkube-mirror"
# containerd cannot use overlayfs on top of overlayfs. The other volumes keep data out of the container's layer.
VOLUMES = {"containerd": "/var/lib/containerd", "kubelet": "/var/lib/kubelet", "etcd": "/var/lib/etcd"}
CGROUPS, PARENT = Path("/sys/fs/cgroup"), "plainkube-lab"
# When processors are short, all nodes together count as much as this many processes of the controller.
WEIGHT = 16
CONTAINERS_CONF = """\
# Made by plainkube's lab for its own calls of podman; the machine's own settings are not touched.
[containers]
default_ulimits = ["nofile=20000:20000", "nproc=32768:32768"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
"""


def podman(*arguments: str | Path, check: bool = True, timeout: float = 300) -> subprocess.CompletedProcess[str]:
    """Runs podman with the lab's own settings."""
    settings = lab_cache() / "containers.conf"
    if not settings.exists() or settings.read_text() != CONTAINERS_CONF:
        settings.write_text(CONTAINERS_CONF)
    return run(["podman", *arguments], env={"CONTAINERS_CONF": str(settings)}, check=check, timeout=timeout)


def run_arguments(node: Node, network: str, image: str, identity: Path, mirror: Path) -> list[str]:
    """Arguments of `podman run` for one node."""
    volumes: list[str] = []
    for name, path in VOLUMES.items():
        volumes += ["--volume", f"{node.container}-{name}:{path}:suid,dev"]
    return [
        "run", "--detach", "--name", node.container, "--hostname", node.name,
        "--label", f"{LABEL}={node.lab}", "--label", f"{LABEL}.node={node.name}",
        # The kubelet mounts file systems, creates cgroups and sets sysctls.
        "--privileged",
        # podman's systemd mode would make all nodes share one cgroup tree.
        "--systemd=false", "--env", "container=podman",
        "--tmpfs", "/run:rw,mode=755", "--tmpfs", "/tmp:rw,mode=1777",
        # runc in the node looks for pods' cgroups below its own root.
        "--cgroupns=private",
        # The signal that makes systemd shut down gracefully.
        "--stop-signal", "SIGRTMIN+3", "--stop-timeout", "30",
        # Limit resources as on a real host. podman's default of 2048 processes is too low for a host full of pods.
        "--memory", f"{node.memory}m", "--pids-limit", "16384",
        # Only counts while the machine is overloaded. The default of two CPUs gives podman's default.
        "--cpu-shares", str(512 * node.cpus), "--cgroup-parent", f"/{PARENT}",
        # A file mounted over /etc/hosts could not be replaced.
        "--no-hosts", "--network", network, "--ip", node.address,
        *(["--ip6", node.address_ipv6] if node.address_ipv6 else []),
        # Keep the MAC address across restarts. Otherwise, neighbours use a stale ARP entry for half a minute.
        "--mac-address", mac_address(node.address),
        "--volume", f"{identity}:/srv/plainkube-lab/identity.tar:ro",
        "--volume", f"{mirror}:{MIRROR_MOUNT}:ro",
        *volumes,
        image, "/usr/local/sbin/lab-init",
    ]  # fmt: skip


def containers(lab: str) -> dict[str, dict[str, Any]]:
    """Node name -> podman's description, of all containers of a lab, running or not."""
    answer = podman("ps", "--all", "--filter", f"label={LABEL}={lab}", "--format", "json").stdout
    return {entry["Labels"][f"{LABEL}.node"]: entry for entry in json.loads(answer or "[]")}


def ensure_network(lab: Lab) -> None:
    if podman("network", "exists", lab.network, check=False).returncode == 0:
        return
    # With --disable-dns, nodes use this machine's DNS servers instead of an extra podman service.
    subnets = ["--subnet", lab.subnet]
    if lab.subnet_ipv6:
        subnets += ["--ipv6", "--subnet", lab.subnet_ipv6]
    podman("network", "create", "--disable-dns", "--label", f"{LABEL}={lab.name}", *subnets, lab.network)


def bridge(lab: Lab) -> str:
    """Return the name of the lab's bridge, which exists only while a container is running."""
    name: str = json.loads(podman("network", "inspect", lab.network).stdout)[0]["network_interface"]
    return name


def ensure_volumes(node: Node) -> None:
    for name in VOLUMES:
        volume = f"{node.container}-{name}"
        if podman("volume", "exists", volume, check=False).returncode:
            podman("volume", "create", "--label", f"{LABEL}={node.lab}", volume)


def start(node: Node, lab: Lab, image: str) -> None:
    """Create and start the node's container."""
    mirror = cache_folder() / "mirror"
    mirror.mkdir(parents=True, exist_ok=True)
    ensure_volumes(node)
    podman(*run_arguments(node, lab.network, image, identity_file(node), mirror))


def put_nodes_first(cgroups: Path = CGROUPS) -> None:
    """Keep a busy controller from starving the running nodes, which it cannot do to real hosts.

    Each worker of Ansible calls setsid(). With the kernel's autogroups, it then weighs as much as all nodes together.
    """
    for file, default in ((cgroups / "cpu" / PARENT / "cpu.shares", 1024), (cgroups / PARENT / "cpu.weight", 100)):
        if file.exists():
            file.write_text(str(WEIGHT * default))


def count_as_node(pid: int, cgroups: Path = CGROUPS) -> None:
    """Move the process of a virtual machine next to the containers, which would starve it otherwise."""
    for parent in (cgroups / "cpu" / PARENT, cgroups / PARENT):
        if parent.exists():
            (parent / "machines").mkdir(exist_ok=True)
            (parent / "machines/cgroup.procs").write_text(str(pid))


def journal(node: Node) -> str:
    """Return the last log lines of a node that failed to start."""
    lines = podman("exec", node.container, "journalctl", "--no-pager", "--lines=40", check=False, timeout=30)
    logs = podman("logs", "--tail", "20", node.container, check=False, timeout=30)
    return (logs.stdout + logs.stderr + lines.stdout).strip()


def is_running(node: Node) -> bool:
    return podman("inspect", "--format", "{{.State.Running}}", node.container, check=False).stdout.strip() == "true"


def remove(lab: str) -> list[str]:
    """Remove all containers, volumes and networks with the lab's label, and return their names."""
    label = f"label={LABEL}={lab}"
    names = [entry["Names"][0] for entry in containers(lab).values()]
    if names:
        command = ("rm", "--force", "--ignore", "--time", "0", *names)
        # podman waits ten seconds for killed processes. A busy machine may need longer, so retry once.
        if podman(*command, check=False).returncode:
            podman(*command)
    volumes = podman("volume", "ls", "--quiet", "--filter", label).stdout.split()
    if volumes:
        podman("volume", "rm", *volumes)
    networks = podman("network", "ls", "--quiet", "--filter", label).stdout.split()
    if networks:
        podman("network", "rm", *networks)
    return [*names, *volumes, *networks]
