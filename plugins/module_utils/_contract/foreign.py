# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warnings about variables that may belong to other software, in an inventory that other roles use too."""

from __future__ import annotations

import difflib
import re
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Any

from .faults import INVENTORY, PREFIX, Variables, together

KUBESPRAY = {
    "kube_version": "plainkube_kubernetes_version",
    "cluster_name": "plainkube_cluster_name",
    "dns_domain": "plainkube_cluster_domain",
    "ip": "plainkube_address",
    "access_ip": "plainkube_address",
    "ip6": "plainkube_address_ipv6",
    "access_ip6": "plainkube_address_ipv6",
    "kube_pods_subnet": "plainkube_pod_cidr",
    "kube_pods_subnet_ipv6": "plainkube_pod_cidr_ipv6",
    "kube_service_addresses": "plainkube_service_cidr",
    "kube_service_addresses_ipv6": "plainkube_service_cidr_ipv6",
    "kube_network_node_prefix": "plainkube_node_cidr_size",
    "kube_network_node_prefix_ipv6": "plainkube_node_cidr_size_ipv6",
    "kube_network_plugin": "plainkube_network",
    "kube_apiserver_port": "plainkube_api_port",
    "supplementary_addresses_in_ssl_keys": "plainkube_api_names",
    "upstream_dns_servers": "plainkube_dns_servers",
    "enable_nodelocaldns": "plainkube_node_dns",
    "nodelocaldns_ip": "plainkube_node_dns_address",
    "https_proxy": "plainkube_http_proxy",
}
# How the variables of Kubespray, and of the roles for kubeadm, k0s, k3s and RKE2, begin.
INSTALLERS = re.compile(
    r"(kube|kubeadm|kubelet|kubernetes|k0s|k3s|rke2|containerd|crio|container_manager|calico|cilium|flannel|coredns"
    r"|nodelocaldns|metallb|metrics_server|cert_manager|local_path_provisioner|loadbalancer_apiserver)(_|$)"
)
# Inputs whose default follows from a variable of the contract in several steps.
DERIVED = {
    "control_plane_version": "plainkube_kubernetes_version",
    "dns_service_ip": "plainkube_service_cidr",
    "edge_services": "plainkube_edge_services",
    "etcd_members": "plainkube_etcd_group",
    "etcd_version": "plainkube_versions",
    "network_policy_enabled": "plainkube_network_policy",
}
COPY = re.compile(rf"\{{\{{ ({PREFIX}\w+) \}}\}}")
# The manual asks for other values in these than in the variables that they copy.
MEANT_TO_DIFFER = ("local_volumes_twin_repository", "local_volumes_twin_environment")
# Inputs that allow a run to destroy something. Nobody should set one because its name is similar.
DESTRUCTIVE = re.compile(r"confirm|delete|downgrade|force|lost|member|remove|undo|unverified")
SIMILARITY = 0.75


def mirrors(defaults: Mapping[str, Any]) -> dict[str, str]:
    """Return the role inputs whose default only passes on a variable of the contract, each with that variable."""
    copies = {name: found[1] for name, default in defaults.items() if (found := COPY.fullmatch(str(default)))}
    return {**copies, **{name: source for name, source in DERIVED.items() if name in defaults}}


def mirror_warnings(
    defaults: Mapping[str, Any], inputs: Mapping[str, Variables], contract: Mapping[str, Variables]
) -> Iterator[str]:
    """Yield a warning for each role input that is set and differs from the contract's variable that it mirrors.

    defaults: those of all roles, not rendered. inputs, contract: the values of each host. They may be secret.
    """
    for name, source in sorted(mirrors(defaults).items()):
        hosts = [
            host
            for host, given in inputs.items()
            if name in given and (name in DERIVED or given[name] != contract[host].get(source))
        ]
        if hosts and name not in MEANT_TO_DIFFER:
            yield (
                f"{name} is set{_on(hosts, inputs)}. It replaces {source}, but only for one role of plainkube.cluster. "
                "Ignore this if you intend it. If the variable belongs to other software, hide it from the run with "
                f"""-e '{{"{name}": "{defaults[name]}"}}'. See docs/inventory.md."""
            )


def kubespray_warnings(
    theirs: Mapping[str, Variables], contract: Mapping[str, Variables], set_names: Mapping[str, Container[str]]
) -> Iterator[str]:
    """Yield a warning for each variable of Kubespray that differs from a default that the cluster uses instead."""
    for name, ours in KUBESPRAY.items():
        hosts = [
            host
            for host, given in theirs.items()
            if name in given and ours not in set_names[host] and str(given[name]) != str(contract[host].get(ours))
        ]
        if hosts:
            yield (
                f"Kubespray's {name} is ignored{_on(hosts, theirs)}: plainkube.cluster reads {ours}, which is not set. "
                "Set it before the first run. If plainkube.cluster already runs here, set it to the value in use."
            )


def installer_warnings(names: Iterable[str], reported: Container[str]) -> Iterator[str]:
    """Yield one warning about all other settings of Kubernetes installers. reported: those that other checks know."""
    if found := sorted(name for name in set(names) - set(KUBESPRAY) if INSTALLERS.match(name) and name not in reported):
        yield (
            f"plainkube.cluster ignores these variables, which seem to be for another installer: {', '.join(found)}. "
            "Look their settings up in docs/reference/variables.md, and remove them unless other software reads them."
        )


def capital_warnings(names: Iterable[str], contract: Container[str]) -> Iterator[str]:
    """Yield a warning for each variable that would have the prefix of the contract if it were in lower case."""
    for name in sorted(set(names)):
        meant = name.lower().replace("-", "_")
        if meant.startswith(PREFIX) and not name.startswith(PREFIX):
            advice = f"Rename it to {meant}." if meant in contract else f"Its variables begin with {PREFIX}."
            yield f"plainkube.cluster does not read {name}. {advice}"


def group_warnings(wanted: Mapping[str, Any], groups: Mapping[str, Iterable[str]]) -> Iterator[str]:
    """Yield a warning for each group that would be one of the cluster if it had other capitals.

    wanted: the name of each group of the cluster, by the variable that sets it.
    """
    for variable, name in wanted.items():
        for other in groups:
            if name not in groups and groups[other] and other.lower() == str(name).lower():
                yield (
                    f"plainkube.cluster does not use the group {other}. Rename it to {name}, or set {variable} to "
                    f"{other}. If its hosts do not belong to the cluster, add an empty group {name}."
                )


def unread_warnings(
    unread: Mapping[str, str], inputs: Mapping[str, Iterable[str]], mirrored: Container[str], contract: Container[str]
) -> Iterator[str]:
    """Yield one warning about all variables that begin with the name of a role but are not its inputs.

    unread: the role of each such variable. inputs: those of each role. contract: the names of its variables.
    """
    names = []
    for name, role in sorted(unread.items()):
        harmless = [other for other in inputs[role] if other not in mirrored and not DESTRUCTIVE.search(other)]
        endings = [other.removeprefix(role) for other in harmless]
        near = [role + end for end in difflib.get_close_matches(name.removeprefix(role), endings, 1, SIMILARITY)]
        similar = [PREFIX + name] if PREFIX + name in contract else near
        names.append(f"{name} (similar: {similar[0]})" if similar else name)
    if names:
        yield f"No role of plainkube.cluster reads {', '.join(names)}. Ignore this if other software does."


def _on(hosts: list[str], every: Iterable[str]) -> str:
    where = together(hosts, every)
    return "" if where == INVENTORY else f" on {where}"
