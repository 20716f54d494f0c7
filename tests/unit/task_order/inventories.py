# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inventories in which a host's name decides on its groups, and what the first plays would find out about them."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.facts import derived_facts
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory, play_groups
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.leaving import facts_without
from simulation.lifecycle_world import OLD
from sound_inventory import SOUND

GROUPS = {"etcd": "abc", "control_plane": "abc", "workers": "ijwxy", "ingress": "ij", "monitoring": "m", "edge": "ef"}
VARIABLES = {
    "plainkube_cluster_name": "lab",
    "plainkube_monitoring": True,
    # What the procedures read of the results of preflight, which is a stand-in.
    "__preflight_facts": {
        "facts": {"kubernetes_version": OLD, "architecture": "x86_64"},
        "inspected": {"etcd_inspected_folder": ""},
    },
    "cluster_preflight": {"_active": []},
}


def groups_of(hosts: str) -> dict[str, list[str]]:
    return {group: [name for name in names if name in hosts] for group, names in GROUPS.items()}


def variables_of(host: str) -> dict[str, Any]:
    return {**VARIABLES, "plainkube_address": f"192.0.2.{ord(host)}"}


def inventory(hosts: str) -> dict[str, Any]:
    return {group: {"hosts": {name: variables_of(name) for name in names}} for group, names in groups_of(hosts).items()}


def validation(hosts: str, leaving: str = "") -> dict[str, Any]:
    """Return the result of validate_contract, without the second that its checks take."""
    groups, values = groups_of(hosts), {name: {**SOUND, **variables_of(name)} for name in hosts}
    facts = derived_facts(values["a"], values, groups)
    if leaving:
        return facts_without(Inventory(groups, values, {}), leaving.split(","), facts)
    return {**facts, "_groups": play_groups(facts["topology"]["kinds"], groups)}
