# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Node identity and access: machine-id, SSH keys, known hosts, and waiting until a node is up."""

from __future__ import annotations

import io
import ipaddress
import socket
import tarfile
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .model import USER, Lab, LabError, Node
from .system import cache_folder, private_folder, run, say, write_private

HOST_KEY = "etc/ssh/ssh_host_ed25519_key"


def lab_cache() -> Path:
    return private_folder(cache_folder() / "lab")


def lab_folder(lab: str) -> Path:
    """Return a lab's folder, which contains known_hosts and a subfolder for each node."""
    return lab_cache() / "labs" / lab


def identity_file(node: Node) -> Path:
    """A tar archive that is unpacked over the node's root before its services start."""
    return lab_folder(node.lab) / node.name / "identity.tar"


def login_key() -> Path:
    """Return the SSH private key for all of this user's lab nodes, generating it on first use."""
    key = lab_cache() / "id_ed25519"
    if not key.exists():
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "plainkube-lab", "-f", key])
    return key


def identity_files(
    node: Node, machine_id: str, host_key: bytes, host_key_public: bytes, login: bytes
) -> dict[str, tuple[int, bytes]]:
    """Return the node-specific files as path -> (mode, content)."""
    hosts = f"127.0.0.1 localhost\n127.0.1.1 {node.name}\n::1 localhost ip6-localhost ip6-loopback\n"
    files = {
        "etc/machine-id": (0o444, f"{machine_id}\n".encode()),
        "etc/hosts": (0o644, hosts.encode()),
        HOST_KEY: (0o600, host_key),
        f"{HOST_KEY}.pub": (0o644, host_key_public),
        "etc/ssh/authorized_keys": (0o644, login),
        "etc/sudoers.d/lab": (0o440, f"{USER} ALL=(ALL) {'' if node.sudo_asks else 'NOPASSWD: '}ALL\n".encode()),
    }
    if node.kind == "vm":  # podman gives a container its name, address and name servers
        files["etc/hostname"] = (0o644, f"{node.name}\n".encode())
        files["etc/systemd/network/10-lab.network"] = (0o644, machine_network(node).encode())
        files["etc/resolv.conf"] = (0o644, Path("/etc/resolv.conf").read_bytes())
    return files


def machine_network(node: Node) -> str:
    """Return a VM's systemd-networkd configuration. Like the containers, it uses the bridge as its gateway."""
    interface = ipaddress.IPv4Interface(f"{node.address}/24")
    return f"[Match]\nName=eth0\n\n[Network]\nAddress={interface}\nGateway={interface.network[1]}\nIPv6AcceptRA=no\n"


def pack_tree(files: dict[str, tuple[int, bytes]]) -> bytes:
    """Return a reproducible tar archive of these files, owned by root."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, (mode, content) in sorted(files.items()):
            entry = tarfile.TarInfo(name)
            entry.mode, entry.size = mode, len(content)
            archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


def prepare_identities(lab: Lab) -> None:
    """Create any missing node identities, and write the lab's known_hosts and ssh_config."""
    login = login_key().with_suffix(".pub").read_bytes()
    lines = []
    for node in lab.nodes:
        archive = identity_file(node)
        folder = private_folder(archive.parent)
        if not archive.exists():
            key = folder / "key"
            for leftover in (key, key.with_suffix(".pub")):
                leftover.unlink(missing_ok=True)
            run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", node.name, "-f", key])
            files = identity_files(
                node, uuid.uuid4().hex, key.read_bytes(), key.with_suffix(".pub").read_bytes(), login
            )
            write_private(archive, pack_tree(files))
            key.unlink()
            key.with_suffix(".pub").unlink()
        kind, key_public = read_identity(node, f"{HOST_KEY}.pub").split()[:2]
        lines.append(f"{node.address} {kind} {key_public}\n")
    known_hosts = lab_folder(lab.name) / "known_hosts"
    write_private(known_hosts, "".join(lines).encode())
    settings = ssh_config(lab.nodes, login_key(), known_hosts)
    write_private(lab_folder(lab.name) / "ssh_config", settings.encode())


def read_identity(node: Node, name: str) -> str:
    """Return the content of one file in a node's identity archive."""
    with tarfile.open(identity_file(node)) as archive:
        member = archive.extractfile(name)
        assert member is not None
        return member.read().decode()


def ssh_config(nodes: tuple[Node, ...], key: Path, known_hosts: Path) -> str:
    """Return the configuration for `ssh -F FILE NODE`. It trusts only the lab's own known_hosts."""
    lines = ["# Made by plainkube's lab."]
    for node in nodes:
        lines += [f"Host {node.name}", f"  HostName {node.address}"]
        if node.kind == "vm":
            # Emulated processors that run a cluster can be slow to answer.
            lines += ["  ConnectTimeout 60", "  ServerAliveInterval 30"]
    lines += [
        "Host *",
        "  User root",
        f'  IdentityFile "{key}"',
        "  IdentitiesOnly yes",
        f'  UserKnownHostsFile "{known_hosts}"',
        "  GlobalKnownHostsFile none",
        "  StrictHostKeyChecking yes",
        # OpenSSH's default, a post-quantum key exchange, takes most of the time of a short command.
        "  KexAlgorithms curve25519-sha256",
        "  BatchMode yes",
        "  ConnectTimeout 5",
        "  ServerAliveInterval 5",
    ]
    return "\n".join(lines) + "\n"


def ssh_command(node: Node, *command: str) -> list[str]:
    return ["ssh", "-F", str(lab_folder(node.lab) / "ssh_config"), node.name, *command]


def installing(package: str) -> str:
    """Return the command that installs a package which a test needs on a node, and the cluster does not."""
    install = f"apt-get install --yes --no-install-recommends --no-remove {package}"
    return f"dpkg --status {package} || (apt-get update && {install})"


def answers_ssh(node: Node) -> bool:
    """Return whether the node sends an SSH banner, without logging in."""
    try:
        with socket.create_connection((node.address, 22), timeout=2) as connection:
            connection.settimeout(2)
            return connection.recv(4).startswith(b"SSH")
    except OSError:
        return False


def system_state(node: Node) -> str:
    """Return the node's systemd state (running, degraded, starting, ...), or the error if the query failed."""
    try:
        result = run(ssh_command(node, "systemctl", "is-system-running"), check=False, timeout=20)
    except LabError as error:
        return str(error)
    return result.stdout.strip() or result.stderr.strip().rpartition("\n")[2] or "no answer"


def failed_units(node: Node) -> str:
    result = run(ssh_command(node, "systemctl", "--failed", "--plain", "--no-legend"), check=False, timeout=20)
    return ", ".join(line.split()[0] for line in result.stdout.splitlines() if line.strip())


def wait_until_ready(nodes: list[Node], is_alive: Callable[[Node], bool], deadline: float) -> dict[Node, str]:
    """Wait for all nodes in parallel.

    Returns the last known state of each node that died or was not ready within `deadline` seconds.
    """

    def wait(node: Node) -> str:
        end = time.monotonic() + deadline
        pause = 0.3 if node.kind == "container" else 2
        state = "SSH does not answer"
        tries = 0
        while not answers_ssh(node):
            tries += 1
            if tries % 10 == 0 and not is_alive(node):
                return "it stopped"
            if time.monotonic() > end:
                return state
            time.sleep(pause)
        while (state := system_state(node)) not in ("running", "degraded"):
            if time.monotonic() > end:
                return state
            time.sleep(pause)
        if state == "degraded":
            say(f"{node.name}: up, but these units failed: {failed_units(node)}")
        return ""

    with ThreadPoolExecutor(max_workers=max(1, len(nodes))) as pool:
        answers = dict(zip(nodes, pool.map(wait, nodes), strict=True))
    return {node: answer for node, answer in answers.items() if answer}
