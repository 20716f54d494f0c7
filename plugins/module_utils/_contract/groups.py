# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the inventory's groups: how many hosts each one needs, and which groups a host may share."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .booleans import is_true
from .faults import INVENTORY, Fault, Variables, nearest, shown
from .names import is_dns_name

GROUP_VARIABLES = {
    "etcd": "plainkube_etcd_group",
    "control_plane": "plainkube_control_plane_group",
    "workers": "plainkube_workers_group",
    "ingress": "plainkube_ingress_group",
    "edge": "plainkube_edge_group",
}
# Groups that may be missing or empty. Their default names are the names of the roles.
OPTIONAL_GROUPS = frozenset({"ingress", "edge"})
MONITORING, MONITORING_GROUP = "plainkube_monitoring", "plainkube_monitoring_group"
# Preflight refuses an even number for a new cluster.
MOST_ETCD_MEMBERS = 7


@dataclass(frozen=True)
class Inventory:
    """An inventory as plain data.

    groups: the host names of each group. hosts: the effective plainkube_* values of each host of the cluster, defaults
    included. set_names: the plainkube_* names that each of these hosts sets. playing: the hosts of the play, if
    every etcd and control-plane host must take part in it.
    """

    groups: Mapping[str, Sequence[str]]
    hosts: Mapping[str, Variables]
    set_names: Mapping[str, Collection[str]]
    playing: frozenset[str] | None = None


def group_variables(variables: Variables) -> dict[str, str]:
    """Return the variable that names each role's group.

    Many inventories have a group "monitoring" of other hosts, so it only counts if monitoring is turned on.
    """
    return (
        {**GROUP_VARIABLES, "monitoring": MONITORING_GROUP} if is_true(variables.get(MONITORING)) else GROUP_VARIABLES
    )


def zone_warnings(hosts: Mapping[str, Variables], etcd_members: Sequence[str]) -> list[str]:
    """Return warnings about zones that do not improve availability. An inventory may want it so."""
    zones = {name: str(variables.get("plainkube_zone") or "") for name, variables in hosts.items()}
    warnings = []
    without = sorted(name for name, zone in zones.items() if not zone)
    if without and len(without) < len(zones):
        warnings.append(
            f"plainkube_zone is set on some hosts but not on {', '.join(without)}. "
            "Pods are spread over zones only if all hosts have one."
        )
    of_members = [zones[name] for name in etcd_members if zones.get(name)]
    needed = len(etcd_members) // 2 + 1
    for zone in sorted(set(of_members)):
        if len(etcd_members) >= 3 and of_members.count(zone) >= needed and len(set(zones.values())) > 1:
            warnings.append(
                f"{of_members.count(zone)} of {len(etcd_members)} etcd members are in zone {zone}. "
                f"If it fails, etcd loses its quorum of {needed}. Spread the members over three zones."
            )
    return warnings


def members_of(inventory: Inventory, shared: Variables, *roles: str) -> list[str]:
    """Return the hosts in the groups of these roles."""
    names = {name for role in roles for name in inventory.groups.get(str(shared.get(GROUP_VARIABLES[role])), ())}
    return sorted(names)


def own_groups(host: str, names: Mapping[str, str], groups: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the groups of a host's cluster that have members, or none if the host is not in a complete cluster.

    names: the name of each role's group, according to the host's variables.
    """
    filled = {role: name for role, name in names.items() if groups.get(name)}
    complete = names.keys() - filled.keys() <= OPTIONAL_GROUPS
    return list(filled.values()) if complete and any(host in groups[name] for name in filled.values()) else []


def play_groups(kinds: Mapping[str, Sequence[str]], groups: Mapping[str, Sequence[str]]) -> dict[str, list[str]]:
    """Return the groups that each host joins for the run. kinds: those of each host, as in the topology.

    The collection's plays run on _plainkube_KIND. cluster_KIND is for the user's plays, unless the inventory has hosts
    in a group of that name.
    """
    return {
        host: [f"_plainkube_{kind}" for kind in own]
        + [f"cluster_{kind}" for kind in own if not groups.get(f"cluster_{kind}")]
        for host, own in kinds.items()
    }


def second_cluster_fault(groups: Mapping[str, Sequence[str]], hosts: Iterable[str]) -> str:
    """Return a message if an earlier import has left other hosts than these in the groups of the plays.

    Ansible cannot take a host out of a group, so the plays would run on them with this cluster's variables and keys.
    """
    others = sorted(set(groups.get("_plainkube_and_edge", ())).difference(hosts))
    if not others:
        return ""
    return (
        f"An earlier part of this playbook has run for {', '.join(others)}, which would now get the variables and keys "
        "of another cluster. Start ansible-playbook once for each cluster."
    )


def name_faults(hosts: Iterable[str]) -> Iterator[Fault]:
    """Yield the hosts whose names are not valid node names."""
    for name in hosts:
        if len(name) > 63 or not is_dns_name(name):
            yield Fault(
                name,
                "inventory_hostname",
                shown(name),
                "is not a valid node name: a DNS name in lower case of at most 63 characters",
                "Rename the host in the inventory and keep its address in ansible_host.",
            )


def group_faults(inventory: Inventory, shared: Variables) -> Iterator[Fault]:
    """Yield what is wrong with the groups and their members."""
    for role, variable in group_variables(shared).items():
        if variable not in shared:
            continue
        group = shared[variable]
        members = inventory.groups.get(group)
        if not members and role in OPTIONAL_GROUPS and (members is not None or group == role):
            continue
        if members is None:
            near = nearest(group, [name for name in inventory.groups if name not in ("all", "ungrouped")])
            hint = (
                f"Rename group {near} to {group}, or set {variable} to {near}."
                if near
                else f"Add it with the cluster's {role} hosts, or set {variable} to the name of their group."
            )
            yield Fault(INVENTORY, variable, "", f"the inventory has no group {shown(group)}", hint)
        elif not members and role == "workers":
            remedy = "Add the hosts that run workloads; control-plane hosts can be among them."
            yield Fault(INVENTORY, variable, "", f"group {shown(group)} is empty", remedy)
        elif not members:
            yield Fault(INVENTORY, variable, "", f"group {shown(group)} is empty", "Add at least one host.")
    etcd = members_of(inventory, shared, "etcd")
    if len(etcd) > MOST_ETCD_MEMBERS:
        problem = f"{len(etcd)} etcd members ({', '.join(etcd)}), but there must be 1, 3, 5 or 7"
        remedy = "Remove hosts from the group: every additional member makes writes slower."
        yield Fault(INVENTORY, "plainkube_etcd_group", "", problem, remedy)
    yield from _traffic_group_faults(inventory, shared)
    workers = members_of(inventory, shared, "workers")
    kept_free = [
        name for name in workers if _keeps_pods_away(inventory.hosts.get(name, {}).get("plainkube_node_taints"))
    ]
    if workers and kept_free == workers:
        problem = "every worker has a NoSchedule or NoExecute taint"
        remedy = "Leave at least one worker without such a taint: cluster DNS must run somewhere."
        yield Fault(", ".join(workers), "plainkube_node_taints", "", problem, remedy)
    if inventory.playing is not None:
        missing = [
            name for name in members_of(inventory, shared, "etcd", "control_plane") if name not in inventory.playing
        ]
        if missing:
            remedy = "Every etcd and control-plane host must take part. Run without --limit, or add these hosts to it."
            yield Fault(INVENTORY, "--limit", "", f"the run leaves out {', '.join(missing)}", remedy)


def _traffic_group_faults(inventory: Inventory, shared: Variables) -> Iterator[Fault]:
    members = {role: members_of(inventory, shared, role) for role in GROUP_VARIABLES if GROUP_VARIABLES[role] in shared}
    nodes = {*members.get("control_plane", ()), *members.get("workers", ())}
    for name in members.get("ingress", ()):
        if name not in nodes:
            problem = "this host is not a node, so the ingress controller cannot run on it"
            remedy = "Add it to the workers group too, or remove it from the ingress group."
            yield Fault(name, "plainkube_ingress_group", "", problem, remedy)
    for name in members.get("edge", ()):
        inside = [role for role in ("etcd", "control_plane", "workers") if name in members.get(role, ())]
        if inside:
            problem = f"this host is also in {', '.join(inside)}, but edge hosts stand outside the cluster"
            yield Fault(name, "plainkube_edge_group", "", problem, "Remove it from one of the groups.")


def _keeps_pods_away(taints: Any) -> bool:
    items = taints if isinstance(taints, (list, tuple)) else []
    return any(isinstance(taint, dict) and taint.get("effect") in ("NoSchedule", "NoExecute") for taint in items)
