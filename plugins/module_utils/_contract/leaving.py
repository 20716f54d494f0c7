# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster without the host that a run removes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.facts import derived_facts
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import INVENTORY, Fault, shown
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import (
    GROUP_VARIABLES,
    Inventory,
    group_faults,
    play_groups,
)


def _without(inventory: Inventory, host: str) -> Inventory:
    groups = {group: [name for name in names if name != host] for group, names in inventory.groups.items()}
    return Inventory(groups, {name: own for name, own in inventory.hosts.items() if name != host}, {})


def leaving_faults(inventory: Inventory, host: str) -> list[Fault]:
    """Return why a valid inventory cannot do without this host."""
    if host not in inventory.hosts:
        remedy = "Name one with -e host=NAME. It stays in the inventory until this playbook has removed it."
        return [Fault(INVENTORY, "host", shown(host), "is not a host of the cluster", remedy)]
    remedy = "Add its successor to the inventory and run site.yml first. To remove the whole cluster, use reset.yml."
    return [
        Fault(host, "host", "", f"without this host, {fault.problem}", remedy)
        for fault in group_faults(_without(inventory, host), inventory.hosts[host])
    ]


def facts_without(inventory: Inventory, host: str, whole: Mapping[str, Any]) -> dict[str, Any]:
    """Return the facts of the other hosts, so that all plays and roles see only these. whole: the facts with it."""
    rest, shared = _without(inventory, host), inventory.hosts[host]
    member = min(rest.groups[shared[GROUP_VARIABLES["control_plane"]]])
    facts = derived_facts(rest.hosts[member], rest.hosts, rest.groups)
    groups = {**play_groups(facts["topology"]["kinds"], rest.groups), host: ["_plainkube_leaving"]}
    return {
        **facts,
        "_groups": groups,
        "_leaving": {"name": host, "address": shared["plainkube_address"], "facts": whole},
    }
