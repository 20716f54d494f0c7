# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster without the hosts that a run removes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from .facts import derived_facts
from .faults import INVENTORY, Fault, shown
from .groups import GROUP_VARIABLES, Inventory, group_faults, play_groups


def hosts_in(text: str) -> list[str]:
    """Return the names that the operator has given, with commas between them."""
    return sorted({name.strip() for name in text.split(",") if name.strip()}) or [text]


def _without(inventory: Inventory, hosts: Collection[str]) -> Inventory:
    groups = {group: [name for name in names if name not in hosts] for group, names in inventory.groups.items()}
    return Inventory(groups, {name: own for name, own in inventory.hosts.items() if name not in hosts}, {})


def leaving_faults(
    inventory: Inventory, hosts: Sequence[str], faults_of: Callable[[Inventory], list[Fault]]
) -> list[Fault]:
    """Return why a valid inventory cannot do without these hosts. faults_of: the check of the whole contract."""
    if unknown := [host for host in hosts if host not in inventory.hosts]:
        remedy = "Name one with -e host=NAME. It stays in the inventory until this playbook has removed it."
        return [Fault(INVENTORY, "host", shown(host), "is not a host of the cluster", remedy) for host in unknown]
    rest, shared = _without(inventory, hosts), inventory.hosts[hosts[0]]
    problems = [fault.problem for fault in group_faults(rest, shared)]
    problems = problems or [" ".join(filter(None, (one.variable, one.value, one.problem))) for one in faults_of(rest)]
    remedy = (
        "Add its successor to the inventory and run site.yml first. "
        "To remove the whole cluster, use plainkube.cluster.reset."
    )
    return [Fault(", ".join(hosts), "host", "", f"without this host, {problem}", remedy) for problem in problems]


def lost_in(inventory: Inventory, names: str | Sequence[str]) -> list[str]:
    """Return the hosts of the inventory that a recovery was told to do without."""
    return sorted(inventory.hosts.keys() & set(hosts_in(names) if isinstance(names, str) else names))


def lost_faults(inventory: Inventory, hosts: Sequence[str]) -> list[Fault]:
    """Return why no recovery is possible without these hosts. Unlike a removal, it can leave any service unserved."""
    rest, shared = _without(inventory, hosts), inventory.hosts[hosts[0]]
    remedy = 'See "All etcd hosts are lost" in docs/restore.md.'
    return [
        Fault(", ".join(hosts), "host", "", f"without these hosts, the group {group} is empty", remedy)
        for group in (shared[GROUP_VARIABLES[role]] for role in ("etcd", "control_plane"))
        if not rest.groups[group]
    ]


def facts_without(inventory: Inventory, hosts: Sequence[str], whole: Mapping[str, Any]) -> dict[str, Any]:
    """Return the facts of the other hosts, so that all plays and roles see only these. whole: the facts of all."""
    rest, shared = _without(inventory, hosts), inventory.hosts[hosts[0]]
    member = min(rest.groups[shared[GROUP_VARIABLES["control_plane"]]])
    facts = derived_facts(rest.hosts[member], rest.hosts, rest.groups)
    groups = {
        **play_groups(facts["topology"]["kinds"], rest.groups),
        **{host: ["_plainkube_leaving"] for host in hosts},
    }
    addresses = {host: inventory.hosts[host]["plainkube_address"] for host in hosts}
    return {**facts, "_groups": groups, "_leaving": {"names": list(hosts), "addresses": addresses, "facts": whole}}
