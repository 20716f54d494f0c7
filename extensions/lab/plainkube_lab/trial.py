# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A second inventory that puts containers in the place of a user's hosts. Ansible reads it after the user's."""

from __future__ import annotations

import json
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import GROUP_VARIABLES

from .access import lab_folder, login_key
from .model import CLUSTER_NETWORKS, USER, LabError

NAME, NETWORK, MOST_HOSTS = "trial", "10.89.60.", 20
OVERRIDES = Path(__file__).resolve().parents[1] / "overrides.yml"
# What would write to, alert, or act for the real cluster.
TURNED_OFF: Mapping[str, Any] = frozendict(
    plainkube_applications=[],
    plainkube_backup_repository="",
    etcd_backup_repository="",
    plainkube_twin_of="",
    plainkube_log_server="",
    plainkube_bgp_peers=[],
    plainkube_parent_ca=False,
    kube_monitoring_receivers=[],
    kube_monitoring_routes=[],
    kube_monitoring_heartbeat_url="",
)
# What only fits the real network or machines.
REPLACED: Mapping[str, Any] = frozendict(
    plainkube_api_address=f"{NETWORK}100",
    plainkube_ingress_address=f"{NETWORK}101",
    plainkube_edge_address=f"{NETWORK}102",
    plainkube_load_balancer_addresses=[f"{NETWORK}110-{NETWORK}119"],
    load_balancer_reserved={},
    plainkube_edge_interface="eth0",
    host_firewall_admin_networks=[f"{NETWORK}0/24"],
    host_firewall_client_networks=[f"{NETWORK}0/24"],
    etcd_backup_controller_folder="{{ plainkube_state_dir }}-backups",
)


def _members(listing: Mapping[str, Any], group: str) -> set[str]:
    entry = listing.get(group, {})
    return set(entry.get("hosts", ())).union(*(_members(listing, child) for child in entry.get("children", ())))


def cluster_hosts(listing: Mapping[str, Any]) -> list[str]:
    """Return the hosts that are in one of the groups that their variables name. Raises LabError."""

    def is_member(host: str) -> bool:
        own = listing["_meta"]["hostvars"].get(host, {})
        return any(host in _members(listing, own.get(name, role)) for role, name in GROUP_VARIABLES.items())

    hosts = sorted(filter(is_member, _members(listing, "all")))
    if not 0 < len(hosts) <= MOST_HOSTS:
        raise LabError(f"the inventory has {len(hosts)} hosts of a cluster, and a trial takes 1 to {MOST_HOSTS}")
    return hosts


def variables_of(own: Mapping[str, Any], number: int) -> dict[str, Any]:
    """Return what replaces a host's own variables."""
    address, folder = f"{NETWORK}{number}", lab_folder(NAME)
    known_hosts = f"-o UserKnownHostsFile={folder}/known_hosts -o StrictHostKeyChecking=yes -o IdentitiesOnly=yes"
    login = {"host": address, "port": 22, "user": USER, "private_key_file": str(login_key())}
    return {
        "lab_name": NAME,
        # Ansible has two names for each of them.
        **{f"{prefix}_{name}": value for name, value in login.items() for prefix in ("ansible", "ansible_ssh")},
        "ansible_connection": "ssh",
        "ansible_ssh_common_args": known_hosts,
        "ansible_ssh_extra_args": "",
        "ansible_become": True,
        "ansible_become_method": "sudo",
        "ansible_python_interpreter": "/usr/bin/python3",
        "plainkube_cluster_name": NAME,
        "plainkube_state_dir": str(folder / "state"),
        "plainkube_address": address,
        **({"plainkube_address_ipv6": f"fd89:60::{number}"} if own.get("plainkube_address_ipv6") else {}),
        # The lab keeps packets for these networks on this machine.
        **{name: own[name] for name in CLUSTER_NETWORKS if name in own},
        **yaml.safe_load(OVERRIDES.read_bytes()),
        **{name: value for name, value in {**TURNED_OFF, **REPLACED}.items() if own.get(name)},
    }


def write(listing: Mapping[str, Any], folder: Path) -> None:
    """Write the second inventory for one that ansible-inventory has listed."""
    hosts = cluster_hosts(listing)
    shutil.rmtree(folder / "host_vars", ignore_errors=True)
    (folder / "host_vars").mkdir(parents=True)
    # Only these beat the user's own host_vars.
    for number, host in enumerate(hosts, 11):
        own = listing["_meta"]["hostvars"].get(host, {})
        (folder / f"host_vars/{host}.json").write_text(json.dumps(variables_of(own, number), indent=2))
    (folder / "hosts.json").write_text(json.dumps({"all": {"hosts": dict.fromkeys(hosts)}}))
