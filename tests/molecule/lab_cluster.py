# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The running cluster under test: its inventory settings (LAB_INVENTORY), and its hosts over SSH."""

from __future__ import annotations

import json
import os
import tempfile
import time
from functools import cache
from pathlib import Path
from typing import Any

import playbook_output
import testinfra
from kubernetes import client

NETWORK = "{{ {'kind': plainkube_network, 'backend': plainkube_network_backend} | combine(cluster_facts.network) }}"
CHECKOUT = Path(__file__).resolve().parents[2]
Host = testinfra.host.Host


@cache
def inventory() -> Path:
    """Return the inventory under test."""
    return Path(os.environ["LAB_INVENTORY"]).resolve()


@cache
def description() -> dict[str, Any]:
    """Return each host's cluster settings and SSH connection details, as Ansible resolves them."""
    play = [
        {
            "hosts": "all",
            "gather_facts": False,
            "tasks": [
                {"ansible.builtin.import_role": {"name": "plainkube.cluster.cluster", "tasks_from": "contract"}},
                {
                    "ansible.builtin.debug": {
                        "msg": {
                            "topology": "{{ cluster_facts.topology }}",
                            "groups": "{{ groups | dict2items | selectattr('value') | map(attribute='key') }}",
                            "state_dir": "{{ plainkube_state_dir }}",
                            "kubeconfig": "{{ cluster_admin_kubeconfig }}",
                            "network": NETWORK,
                            "traffic": "{{ cluster_traffic }}",
                            "address": "{{ plainkube_address }}",
                            "families": "{{ cluster_facts.pod_cidrs | length }}",
                            "ndots": "{{ plainkube_dns_ndots }}",
                            "connection": "{{ ansible_host | default(inventory_hostname) }}",
                            "port": "{{ ansible_port | default(22) }}",
                            "key": "{{ ansible_ssh_private_key_file }}",
                            "arguments": "{{ ansible_ssh_common_args }}",
                            "lab": "{{ lab_kind | default('container') }}",
                        }
                    }
                },
            ],
        }
    ]
    folder = CHECKOUT / ".cache"
    folder.mkdir(exist_ok=True)
    playbook = folder / f"describe-{os.getpid()}.yml"
    playbook.write_text(json.dumps(play))
    try:
        return playbook_output.messages("-i", inventory(), playbook)
    finally:
        playbook.unlink()


def members(group: str) -> list[str]:
    """Return the host names in a group, such as etcd, control_plane, workers, nodes, all or machines (VMs)."""
    if group == "machines":
        return [name for name, facts in description().items() if facts["lab"] == "vm"]
    some = next(iter(description().values()))
    return [host["name"] for host in some["topology"][group]]


def inventory_groups() -> set[str]:
    """Return the groups of the inventory that have hosts, and those that every cluster has."""
    some = next(iter(description().values()))
    return {*some["groups"], "etcd", "control_plane", "workers", "nodes", "all"}


@cache
def _ssh_files() -> tempfile.TemporaryDirectory[str]:
    """Return the folder for this run's SSH configurations, which is deleted on exit."""
    return tempfile.TemporaryDirectory()


@cache
def connect(name: str) -> Host:
    """Return a host over SSH, one connection for all tests."""
    facts = description()[name]
    file = Path(_ssh_files().name) / name
    # The options of ansible_ssh_common_args are all of the form -o Name=value.
    options = [word for word in facts["arguments"].split() if word != "-o"]
    lines = [f"Host {name}", f"HostName {facts['connection']}", f"Port {facts['port']}", "User root"]
    lines += [f"IdentityFile {facts['key']}", *(option.replace("=", " ", 1) for option in options)]
    # testinfra sets ControlMaster and ControlPersist, which have no effect without a path.
    lines += [f"ControlPath {file}.socket"]
    file.write_text("\n".join(lines) + "\n")
    return testinfra.get_host(f"ssh://{name}?ssh_config={file}&controlpersist=60")


def install(host: Host, package: str) -> None:
    """Install a package that a test needs on a node, and the cluster does not."""
    host.check_output("dpkg --status %s || apt-get install --yes --no-install-recommends %s", package, package)


def wait_for_service_account(core: client.CoreV1Api, name: str) -> None:
    """Wait until a new namespace has its default ServiceAccount, without which pods are rejected."""
    accounts, end = "metadata.name=default", time.monotonic() + 60
    while not core.list_namespaced_service_account(name, field_selector=accounts).items:
        assert time.monotonic() < end, f"the namespace {name} has no service account"
        time.sleep(0.2)
