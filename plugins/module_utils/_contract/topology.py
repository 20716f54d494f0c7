# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts of a cluster by role, and the labels of its nodes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .faults import Variables

Hosts = Sequence[Mapping[str, str]]


def topology(
    hostvars: Mapping[str, Variables],
    groups: Mapping[str, Sequence[str]],
    etcd_group: str,
    control_plane_group: str,
    workers_group: str,
    ingress_group: str = "ingress",
    edge_group: str = "edge",
    monitoring_group: str = "",
) -> dict[str, Any]:
    """Return the cluster's hosts by role, with name, address, address_ipv6 and zone, and the kinds of each host.

    nodes are all hosts with a kubelet; all are the hosts of the cluster, without edge hosts. An address is
    plainkube_address, else ansible_host, else the name: hostvars do not contain the role's defaults, so that rule is
    repeated here.
    """

    def described(names: Iterable[str]) -> list[dict[str, str]]:
        described_hosts = []
        for name in sorted(set(names)):
            variables = hostvars[name]
            address = variables.get("plainkube_address") or variables.get("ansible_host") or name
            described_hosts.append(
                {
                    "name": name,
                    "address": str(address),
                    "address_ipv6": str(variables.get("plainkube_address_ipv6") or ""),
                    "zone": str(variables.get("plainkube_zone") or ""),
                }
            )
        return described_hosts

    etcd = list(groups.get(etcd_group, ()))
    control_plane = list(groups.get(control_plane_group, ()))
    workers = list(groups.get(workers_group, ()))
    every = {host["name"]: host for host in described(etcd + control_plane + workers)}
    ingress = [name for name in groups.get(ingress_group, ()) if name in every]

    def chosen(names: Iterable[str]) -> list[dict[str, str]]:
        return [every[name] for name in sorted(set(names))]

    found = {
        "etcd": chosen(etcd),
        "control_plane": chosen(control_plane),
        "workers": chosen(workers),
        "nodes": chosen(control_plane + workers),
        "ingress": chosen(ingress),
        "edge": described(groups.get(edge_group, ())),
        "monitoring": described(groups.get(monitoring_group, ())),
        "all": chosen(every),
    }
    return {**found, "kinds": host_kinds(found)}


def with_hosts(hosts: Mapping[str, Any], more: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return a topology with more hosts. Each has the keys of a host in it, and the names of its groups as roles."""
    groups = ("etcd", "control_plane", "workers", "ingress", "edge", "monitoring")
    known = [host for group in groups for host in hosts[group]]
    keys = ("address", "address_ipv6", "zone")
    variables = {host["name"]: {f"plainkube_{key}": host[key] for key in keys} for host in (*known, *more)}
    members = {
        group: [host["name"] for host in (*hosts[group], *(one for one in more if group in one["roles"]))]
        for group in groups
    }
    return topology(variables, members, *groups)


def https_urls(hosts: Hosts, port: int, path: str = "") -> dict[str, str]:
    """Return the URL of a port on each host, by the host's name."""
    return {host["name"]: f"https://{host['address']}:{port}{path}" for host in hosts}


def host_kinds(hosts: Mapping[str, Hosts]) -> dict[str, list[str]]:
    """Return the kinds of each host by its name: the groups that plays name, without their prefix.

    An edge host is not one of the cluster's hosts, and a monitoring host need not be; and_edge has them all.
    """
    members = {
        "hosts": hosts["all"],
        "and_edge": [*hosts["all"], *hosts["edge"], *hosts["monitoring"]],
        "etcd": hosts["etcd"],
        "control_plane": hosts["control_plane"],
        "workers": hosts["workers"],
        "nodes": hosts["nodes"],
        "ingress": hosts["ingress"],
        "edge": hosts["edge"],
        "monitoring": hosts["monitoring"],
        "first_control_plane": hosts["control_plane"][:1],
    }
    kinds: dict[str, list[str]] = {host["name"]: [] for host in members["and_edge"]}
    for kind, described in members.items():
        for name in {host["name"] for host in described}:
            kinds[name].append(kind)
    return kinds


def node_labels(hostvars: Mapping[str, Variables], topology_of_hosts: Mapping[str, Hosts]) -> dict[str, dict[str, str]]:
    """Return the labels of every node by name: those of the inventory, the zone, and the roles that kubectl shows."""
    roles = {
        "node-role.kubernetes.io/control-plane": {host["name"] for host in topology_of_hosts["control_plane"]},
        "node-role.kubernetes.io/worker": {host["name"] for host in topology_of_hosts["workers"]},
        "node-role.kubernetes.io/ingress": {host["name"] for host in topology_of_hosts["ingress"]},
    }
    labels: dict[str, dict[str, str]] = {}
    for host in topology_of_hosts["nodes"]:
        own = hostvars[host["name"]].get("plainkube_node_labels") or {}
        labels[host["name"]] = {
            **{key: str(value) for key, value in own.items()},
            **({"topology.kubernetes.io/zone": host["zone"]} if host["zone"] else {}),
            **{label: "" for label, names in roles.items() if host["name"] in names},
        }
    return labels
