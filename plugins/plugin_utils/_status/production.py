# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a cluster in production needs, and only the user can supply. Both status and site.yml name it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._contract.booleans import is_true

# By the names with which users decline them.
NEEDS = frozendict(
    backup_server="No backup server: set plainkube_backup_repository (docs/backups.md).",
    alerts="Nobody gets alerts: turn on plainkube_monitoring, with a receiver (docs/monitoring.md).",
    admin_networks="SSH is open to all networks: set host_firewall_admin_networks (docs/host-firewall.md).",
    scheduler="Nothing renews certificates: run plainkube.cluster.schedule_regular_run (docs/status.md).",
)
DECLINED = "plainkube_do_without"


def lacking(
    topology: Mapping[str, Any], hostvars: Mapping[str, Any], has_run: bool | None, declined: Collection[str]
) -> list[str]:
    """Return the names of what is neither there nor declined. has_run: the regular run, None if no host has told."""

    def hosts(kind: str, test: Callable[[Mapping[str, Any]], object]) -> list[bool]:
        def holds(name: str) -> bool:
            try:
                return bool(test(hostvars[name]))
            except AnsibleError:
                # It is set, to a value that only its role or another vault password can render.
                return True

        return [holds(host["name"]) for host in topology[kind]]

    def has_repository(own: Mapping[str, Any]) -> object:
        return own.get("etcd_backup_repository", own.get("plainkube_backup_repository"))

    def has_networks(own: Mapping[str, Any]) -> object:
        return "host_firewall_admin_networks" in own or not is_true(own.get("plainkube_firewall", True))

    there = {
        "backup_server": any(hosts("etcd", has_repository)),
        "alerts": any(hosts("monitoring", lambda own: own.get("kube_monitoring_receivers"))),
        "admin_networks": all(hosts("control_plane", has_networks)),
        "scheduler": has_run is not False,
    }
    return [name for name in NEEDS if not there[name] and name not in declined]


def lines(names: Collection[str]) -> list[str]:
    """Return a line for each, and one about how to decline them."""
    return [*(NEEDS[name] for name in names), f"To decline any: {DECLINED}: [{', '.join(names)}]"] if names else []
