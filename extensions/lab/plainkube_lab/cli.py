# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command line: check, create, status, restart, save, restore, destroy."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from . import fence, forwarding, kernel, machines, podman, saved, trial
from .access import answers_ssh, lab_folder, prepare_identities, ssh_command, system_state, wait_until_ready
from .images import ensure_container_image, ensure_machine_image, remove_images
from .model import Lab, LabError, Node, parse_inventory
from .system import find_program, locked, run, say, step, warn

# Boot timeouts in seconds. Software emulation is slow on a busy machine.
DEADLINES = {"container": 120, "vm": 600}
# For each kind of node: required Debian package -> an executable that shows it is installed.
NEEDS = {
    "container": {
        "iproute2": "ip",
        "iptables": "iptables",
        "mmdebstrap": "mmdebstrap",
        "netavark": "/usr/lib/podman/netavark",
        "nftables": "nft",
        "openssh-client": "ssh-keygen",
        "podman": "podman",
        "runc": "runc",
    },
    "vm": {
        "e2fsprogs": "mke2fs",
        "iproute2": "ip",
        "mmdebstrap": "mmdebstrap",
        "openssh-client": "ssh-keygen",
        "qemu-system-x86": "qemu-system-x86_64",
        "qemu-utils": "qemu-img",
    },
}


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    for name, text in (
        ("check", "say what this machine lacks for a cluster in the lab, and what create will change on it"),
        ("create", "create and start missing nodes, and wait until all nodes are up"),
        ("status", "show the nodes; exits with 1 if a node is not up"),
        ("restart", "restart nodes"),
        ("save", "keep a copy of the running lab, in place of the last one"),
        ("restore", "replace the lab with its saved copy"),
        ("destroy", "remove the lab's containers, machines, volumes, network and firewall rules"),
    ):
        command = commands.add_parser(name, help=text, description=text)
        command.add_argument(
            "--inventory", required=True, type=Path, metavar="DIR", help="the inventory that describes the lab"
        )
        if name == "create":
            command.add_argument("--like", type=Path, metavar="DIR", help="first write it, with the hosts of this one")
        if name == "restart":
            command.add_argument("nodes", nargs="*", metavar="NODE", help="only these (default: all)")
        if name == "destroy":
            command.add_argument("--all", action="store_true", help="also remove its copy, and the images of all labs")
    options = parser.parse_args(arguments)
    try:
        if options.command == "create" and options.like:
            trial.write(listing_of(options.like), options.inventory)
        lab = read_inventory(options.inventory)
        check_needs(lab)
        if options.command == "check":
            check(lab)
        elif options.command == "create":
            create(lab)
        elif options.command == "status":
            return status(lab)
        elif options.command == "restart":
            restart(lab, options.nodes)
        elif options.command == "save":
            save(lab, "by hand")
        elif options.command == "restore":
            restore(lab)
        else:
            destroy(lab, options.all)
    except LabError as error:
        for line in str(error).splitlines():
            warn(line)
        return 1
    except KeyboardInterrupt:
        warn("interrupted; run the same command again to continue")
        return 130
    return 0


def read_inventory(folder: Path) -> Lab:
    """Return the lab that an inventory describes."""
    return parse_inventory(listing_of(folder))


def listing_of(folder: Path) -> dict[str, Any]:
    """Reads an inventory as Ansible does, with the Ansible of this virtual environment if there is one."""
    if not folder.exists():
        raise LabError(f"{folder}: this inventory does not exist")
    beside = Path(sys.executable).parent / "ansible-inventory"
    program = str(beside) if beside.exists() else shutil.which("ansible-inventory")
    if not program:
        raise LabError(
            "ansible-inventory is missing: run this with the Python of the virtual environment that has Ansible"
        )
    return dict(json.loads(run([program, "--inventory", folder, "--list"]).stdout))


def check_needs(lab: Lab) -> None:
    """Raises LabError with one line for each missing package."""
    faults = []
    packages = {package: file for node in lab.nodes for package, file in NEEDS[node.kind].items()}
    for package, file in sorted(packages.items()):
        if not find_program(file):
            faults.append(f"{file} is missing: apt-get install {package}")
    if os.geteuid() != 0:
        faults.append(
            "run this as root, which is needed to build images and to start containers with their own addresses"
        )
    if faults:
        raise LabError("\n".join(faults))


def check(lab: Lab) -> None:
    """Describe this machine without changing it. Raises LabError with one line for each obstacle."""
    found = kernel.inspect()
    for note in (*kernel.notes(found), *forwarding.notes(lab)):
        say(note)
    if faults := list(kernel.obstacles(found, lab)):
        raise LabError("\n".join(faults))


def create(lab: Lab) -> None:
    begin = time.monotonic()
    with locked(lab_folder(lab.name) / "lock"):
        kernel.load_modules(kernel.inspect())
        prepare_identities(lab)
        present = podman.containers(lab.name) if lab.of_kind("container") else {}
        to_make = [node for node in lab.of_kind("container") if node.name not in present]
        to_start = [
            node for node in lab.of_kind("container") if present.get(node.name, {}).get("State", "running") != "running"
        ]
        machines_to_start = [node for node in lab.of_kind("vm") if not machines.is_running(node)]
        images = {suite: ensure_container_image(suite) for suite in sorted({node.suite for node in to_make})}
        without_disk = [node for node in machines_to_start if not machines.has_disk(node)]
        disks = {suite: ensure_machine_image(suite) for suite in sorted({node.suite for node in without_disk})}
        podman.ensure_network(lab)
        fence.install(lab)
        for node in to_make:
            say(f"{node.name}: starting a {node.suite} container at {node.address}")
            podman.start(node, lab, images[node.suite])
        for node in to_start:
            say(f"{node.name}: starting its container again")
            podman.podman("start", node.container)
        podman.put_nodes_first()
        for node in without_disk:
            machines.make_disk(node, disks[node.suite])
        for node in machines_to_start:
            say(f"{node.name}: starting a {node.suite} virtual machine at {node.address}")
            machines.start(node)
        connect_machines(lab)
        forwarding.allow(lab)
        wait(list(lab.nodes))
    started = len(to_make) + len(to_start) + len(machines_to_start)
    what = f"{started} of {len(lab.nodes)} nodes started" if started else f"all {len(lab.nodes)} nodes were up already"
    say(f"{lab.name}: {what}, {time.monotonic() - begin:.1f} s")


def connect_machines(lab: Lab) -> None:
    """Attach VMs to the containers' bridge, which exists only while at least one container is running."""
    if lab.of_kind("vm"):
        bridge = podman.bridge(lab)
        for node in lab.of_kind("vm"):
            machines.connect(node, bridge)


def is_running(node: Node) -> bool:
    return podman.is_running(node) if node.kind == "container" else machines.is_running(node)


def journal(node: Node) -> str:
    return podman.journal(node) if node.kind == "container" else machines.journal(node)


def wait(nodes: list[Node]) -> None:
    """Waits until all nodes are up; if some do not come up, shows their journals and raises LabError."""
    late = wait_until_ready(nodes, is_running, max(DEADLINES[node.kind] for node in nodes))
    for node, state in late.items():
        warn(f"{node.name} did not start: {state}. Its last messages:\n{journal(node)}")
    if late:
        raise LabError(f"{len(late)} of {len(nodes)} nodes did not start: {', '.join(node.name for node in late)}")


def status(lab: Lab) -> int:
    def describe(node: Node) -> str:
        if not is_running(node):
            return "absent or stopped"
        return system_state(node) if answers_ssh(node) else "SSH does not answer"

    with ThreadPoolExecutor(max_workers=len(lab.nodes)) as pool:
        states = list(pool.map(describe, lab.nodes))
    for node, state in zip(lab.nodes, states, strict=True):
        print(f"{node.name:20} {node.kind:10} {node.suite:10} {node.address:15} {state}")
    return 0 if all(state in ("running", "degraded") for state in states) else 1


def restart(lab: Lab, names: list[str]) -> None:
    unknown = sorted(set(names) - {node.name for node in lab.nodes})
    if unknown:
        raise LabError(
            f"{', '.join(unknown)}: not in the inventory; its hosts are {', '.join(n.name for n in lab.nodes)}"
        )
    chosen = [node for node in lab.nodes if not names or node.name in names]
    begin = time.monotonic()

    def again(node: Node) -> None:
        if node.kind == "container":
            podman.podman("restart", node.container)
        else:
            run(ssh_command(node, "systemctl", "poweroff"), check=False, timeout=30)
            machines.wait_until_stopped(node, 120)
            machines.start(node)

    with locked(lab_folder(lab.name) / "lock"):
        # A reboot of this machine has removed the rules.
        fence.install(lab)
        say(f"restarting {', '.join(node.name for node in chosen)}")
        with ThreadPoolExecutor(max_workers=len(chosen)) as pool:
            list(pool.map(again, chosen))
        connect_machines(lab)
        wait(chosen)
    say(f"{', '.join(node.name for node in chosen)}: up again after {time.monotonic() - begin:.1f} s")


def save(lab: Lab, label: str) -> None:
    if not find_program("rsync"):
        raise LabError("rsync is missing: apt-get install rsync")
    with locked(lab_folder(lab.name) / "lock"), step(f"{lab.name}: saving"):
        saved.save(lab, label)


def restore(lab: Lab) -> None:
    if saved.label(lab) is None:
        raise LabError(f"{lab.name} has no saved copy; nothing was changed")
    destroy(lab, images=False)
    saved.restore_identities(lab)
    # At a container's first start, podman resets the owners of its volumes.
    create(lab)
    with locked(lab_folder(lab.name) / "lock"), step(f"{lab.name}: restoring"):
        saved.restore_disks(lab)
    create(lab)


def destroy(lab: Lab, images: bool) -> None:
    begin = time.monotonic()
    with locked(lab_folder(lab.name) / "lock"):
        removed = machines.remove(lab.name)
        if shutil.which("podman"):
            removed += podman.remove(lab.name)
        forwarding.remove(lab)
        fence.remove(lab)
        shutil.rmtree(lab_folder(lab.name))
    if images:
        saved.discard(lab)
        remove_images()
    say(f"{lab.name}: removed {', '.join(removed) or 'nothing'}, {time.monotonic() - begin:.1f} s")
