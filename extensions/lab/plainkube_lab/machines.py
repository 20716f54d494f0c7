# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Nodes as virtual machines under QEMU's emulation, each with its own kernel, modules, sysctls, cgroups and reboots."""

from __future__ import annotations

import ipaddress
import os
import signal
import time
from pathlib import Path

from .access import identity_file, lab_folder, read_identity
from .model import LabError, Node, mac_address
from .podman import count_as_node
from .system import run


def machine_folder(node: Node) -> Path:
    return identity_file(node).parent


def qemu_arguments(node: Node, image: Path, folder: Path, machine_id: str) -> list[str]:
    """Return a node's QEMU command line. QEMU daemonizes once the VM starts, and keeps running across reboots."""
    kernel = [
        "root=/dev/vda rw console=ttyS0 net.ifnames=0",
        # Emulated CPUs can stall for a long time on a busy machine, so suppress the warnings.
        "rcupdate.rcu_cpu_stall_suppress=1 nowatchdog",
        # Emulated CPUs do not speculate, so these mitigations would only cost time.
        "mitigations=off",
        # systemd reads these before any service runs.
        f"systemd.hostname={node.name} systemd.machine_id={machine_id}",
    ]
    return [
        "qemu-system-x86_64", "-name", f"plainkube-{node.lab}-{node.name}",
        # Programs use the vector instructions of newer CPUs if they find them, and those are slow to emulate.
        "-nodefaults", "-accel", "tcg,thread=multi", "-cpu", "Nehalem", "-smp", str(node.cpus), "-m", str(node.memory),
        "-kernel", str(image / "vmlinuz"), "-initrd", str(image / "initrd.img"), "-append", " ".join(kernel),
        # A lab's disk need not survive a crash of this machine.
        "-drive", f"file={folder / 'disk.qcow2'},if=virtio,format=qcow2,cache=unsafe",
        "-drive", f"file={folder / 'identity.tar'},if=virtio,format=raw,readonly=on",
        "-netdev", f"tap,id=net0,ifname={interface(node)},script=no,downscript=no",
        "-device", f"virtio-net-pci,netdev=net0,mac={mac_address(node.address)}",
        "-object", "rng-random,id=rng0,filename=/dev/urandom", "-device", "virtio-rng-pci,rng=rng0",
        "-display", "none", "-monitor", "none", "-serial", f"file:{folder / 'console.log'}",
        "-pidfile", str(folder / "qemu.pid"), "-daemonize",
    ]  # fmt: skip


def interface(node: Node) -> str:
    """Return the name of the VM's tap interface on the host. It exists only while QEMU runs."""
    return f"vm{int(ipaddress.IPv4Address(node.address)):08x}"


def connect(node: Node, bridge: str) -> None:
    """Attach a running VM to the containers' bridge. Idempotent."""
    run(["ip", "link", "set", interface(node), "master", bridge, "up"])


def running_pid(folder: Path) -> int | None:
    """Return the PID of this folder's VM if it is running. Its command line must contain the folder's pid file."""
    pid_file = folder / "qemu.pid"
    try:
        pid = int(pid_file.read_text())
        command = Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")
    except OSError, ValueError:
        return None
    return pid if os.fsencode(pid_file) in command else None


def is_running(node: Node) -> bool:
    return running_pid(machine_folder(node)) is not None


def has_disk(node: Node) -> bool:
    return (machine_folder(node) / "disk.qcow2").exists()


def make_disk(node: Node, image: Path) -> None:
    """Create the VM's copy-on-write disk, and link to the base image, which also provides the matching kernel."""
    folder = machine_folder(node)
    (folder / "image").unlink(missing_ok=True)
    (folder / "image").symlink_to(image)
    disk = folder / "disk.qcow2"
    run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", image / "disk.img", disk])


def start(node: Node) -> None:
    """Starts the machine on its own disk."""
    folder = machine_folder(node)
    run(qemu_arguments(node, folder / "image", folder, read_identity(node, "etc/machine-id").strip()))
    if pid := running_pid(folder):
        count_as_node(pid)


def wait_until_stopped(node: Node, deadline: float) -> None:
    end = time.monotonic() + deadline
    while is_running(node):
        if time.monotonic() > end:
            console = machine_folder(node) / "console.log"
            raise LabError(f"{node.name}: did not power off within {deadline:.0f} s; its console is {console}")
        time.sleep(0.5)


def journal(node: Node) -> str:
    """The last lines of the machine's console."""
    try:
        return "\n".join((machine_folder(node) / "console.log").read_text(errors="replace").splitlines()[-40:])
    except FileNotFoundError:
        return "(no console output)"


def remove(lab: str) -> list[str]:
    """Stop all VMs of a lab and return their names. Their files are deleted with the lab's folder."""
    names = []
    for pid_file in sorted(lab_folder(lab).glob("*/qemu.pid")):
        pid = running_pid(pid_file.parent)
        if pid is None:
            continue
        os.kill(pid, signal.SIGTERM)
        while running_pid(pid_file.parent) is not None:
            time.sleep(0.1)
        names.append(pid_file.parent.name)
    return names
