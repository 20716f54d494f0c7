# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three simulated hosts for the etcd_restore role, with real members and their clients running as services.

On each host, Ansible sees a fake systemctl instead of the machine's. Its kube-apiserver.service is a client that
writes continuously and records the acknowledged writes.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import host_services
from etcd_servers import EtcdServers, wait_until
from host_services import Services
from quick_python import quick_python

WRITERS = ["kube-apiserver.service", "kube-controller-manager.service", "kube-scheduler.service"]
PLAYBOOK = """
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore etcd
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_restore}
"""


# --- Hosts ------------------------------------------------------------------------------------------------------------


class RestoreHosts:
    """Hosts that each run a member and its clients, and their Ansible variables."""

    def __init__(self, servers: EtcdServers, etcd: Path) -> None:
        self.servers = servers
        self.etcd = etcd
        self.folder: Path = servers.folder
        self.services: dict[str, Services] = {}
        self.notes = self.folder / "acknowledged"
        # Hosts that exist only in the inventory.
        self.extra_hosts: list[str] = []
        for member in servers.members:
            member.folder.mkdir(parents=True, exist_ok=True)
            services = self.services[member.name] = Services(member.folder / "services")
            services.add("etcd.service", member.command())
            client = [sys.executable, host_services.__file__, "write", ",".join(servers.endpoints), str(self.notes)]
            services.add(WRITERS[0], client)
            for unit in WRITERS[1:]:
                services.add(unit, ["sleep", "3600"])
            self._python(member.name, services.folder)
        (self.folder / "play.yml").write_text(PLAYBOOK)
        (self.folder / "variables.json").write_text(json.dumps(self.variables()))

    def _python(self, name: str, services: Path) -> None:
        """Write a host's interpreter: a wrapper that runs Python with the fake systemctl."""
        shim = self.folder / "systemctl"
        shim.write_text(f'#!/bin/sh\nexec {sys.executable} -S {host_services.__file__} systemctl "$@"\n')
        shim.chmod(0o755)
        interpreter = self.folder / f"python-{name}"
        mount = f'mount --bind {shim} "$(command -v systemctl)" && exec {quick_python()} "$@"'
        inside = f"exec unshare --map-root-user --mount sh -c '{mount}' sh \"$@\""
        interpreter.write_text(f"#!/bin/sh\nexport RESTORE_HOST={services}\n{inside}\n")
        interpreter.chmod(0o755)

    def variables(self) -> dict[str, Any]:
        """Return the variables that the contract and the etcd role would set, and overrides for the test's paths."""
        members = self.servers.members
        hosts = [{"name": member.name, "address": "127.0.0.1"} for member in members]
        programs = {name: str(self.etcd / name) for name in ("etcdctl", "etcdutl")}
        return {
            "places": {
                member.name: {"data": str(member.data_dir), "endpoint": member.endpoint, "folder": str(member.folder)}
                for member in members
            },
            "ansible_python_interpreter": f"{self.folder}/python-{{{{ inventory_hostname }}}}",
            "ansible_connection": "local",
            "plainkube_cluster_name": "tests",
            "plainkube_state_dir": str(self.folder / "state"),
            "cluster_is_etcd": True,
            "cluster_is_control_plane": True,
            "cluster_facts": {
                "topology": {"etcd": hosts, "control_plane": hosts, "nodes": hosts},
                "ingress_instances": [],
            },
            "cluster_checks": {
                name: {"type": "unit", "name": f"{name}.service"} for name in (unit[:-8] for unit in WRITERS)
            },
            "etcd_restore_deadline": 60,
            "etcd_restore_data_dir": "{{ places[inventory_hostname].data }}",
            "etcd_restore_folder": "{{ places[inventory_hostname].folder }}/restore",
            "__etcd_restore_own_endpoint": "{{ places[inventory_hostname].endpoint }}",
            "__etcd_restore_connection": {"endpoints": self.servers.endpoints, **programs},
            "__etcd_restore_member_data": {
                "data_dir": "{{ etcd_restore_data_dir }}",
                "name": "{{ inventory_hostname }}",
                "members": {member.name: member.peer_url for member in members},
                "etcd": str(self.etcd / "etcd"),
                "deadline": "{{ etcd_restore_deadline }}",
            },
        }

    def command(self, *words: str, **extra: Any) -> list[str]:
        """Return the command line of a restore."""
        inventory = "".join(f"{name}," for name in [*self.services, *self.extra_hosts])
        # The tests' files are from etcdctl.
        given = {"confirm": "tests", "plainkube_accept_risks": ["no_manifest"]}
        variables = [f"@{self.folder / 'variables.json'}", json.dumps({**given, **extra})]
        return [
            str(Path(sys.executable).with_name("ansible-playbook")),
            *("-i", inventory, *words),
            *(word for text in variables for word in ("-e", text)),
            str(self.folder / "play.yml"),
        ]

    def begin(self, *words: str, **extra: Any) -> subprocess.Popen[str]:
        """Start a restore in the background."""
        checkout = Path(__file__).resolve().parents[3]
        return subprocess.Popen(
            self.command(*words, **extra),
            cwd=checkout,
            env={
                **os.environ,
                "ANSIBLE_CONFIG": str(checkout / "ansible.cfg"),
                "ANSIBLE_NOCOLOR": "1",
                "ANSIBLE_COLLECTIONS_PATH": str(checkout / "collections"),
            },
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def restore(self, *words: str, **extra: Any) -> tuple[int, str]:
        """Run a restore and return its exit code and its output as a single line."""
        process = self.begin(*words, **extra)
        output, _errors = process.communicate(timeout=600)
        return process.returncode, " ".join(output.split())

    def start(self) -> None:
        """Start and enable all services, as on a freshly booted host."""
        for unit in ("etcd.service", *WRITERS):
            for services in self.services.values():
                services.start(unit)
                services.enable(unit)
        self.wait_healthy()

    def wait_healthy(self) -> None:
        for member in self.servers.members:
            wait_until(member.healthy, f"{member.name} is healthy")

    def stop(self) -> None:
        for services in self.services.values():
            for unit in (*WRITERS, "etcd.service"):
                services.stop(unit, signal.SIGKILL)

    def acknowledged(self) -> set[str]:
        return set(self.notes.read_text().split()) if self.notes.exists() else set()
